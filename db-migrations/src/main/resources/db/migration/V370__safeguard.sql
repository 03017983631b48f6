-- The safeguards that a cluster has had, so that losing one raises an alert, also after a restart.
create table safeguard (
    cluster_id uuid not null references cluster (id) on delete cascade,
    kind       text not null,
    primary key (cluster_id, kind)
);
