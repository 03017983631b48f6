-- How far each primary has archived its timeline. It cannot be asked once it has failed.
create table archive_position (
    cluster_id        uuid primary key references cluster (id) on delete cascade,
    node              text not null,
    system_identifier text not null,
    timeline          integer not null,
    segment           bigint not null,
    history_pending   boolean not null
);

-- WAL that a promotion may have left unarchived, until it is archived or a user dismisses it.
create table archive_gap (
    cluster_id        uuid not null references cluster (id) on delete cascade,
    node              text not null,
    system_identifier text not null,
    timeline          integer not null,
    segment           bigint not null,
    history_pending   boolean not null,
    end_segment       bigint not null,
    segment_bytes     bigint not null,
    oldest_retained   bigint not null,
    method            text not null,
    ordinal           integer not null,
    primary key (cluster_id, ordinal)
);
