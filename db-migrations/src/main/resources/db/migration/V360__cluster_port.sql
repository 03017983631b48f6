-- The HAProxy ports of each cluster. A row outlives its cluster, whose applications may still use them.
create table cluster_port (
    cluster      text primary key,
    port         integer not null,
    read_port    integer not null,
    deleted      boolean not null,
    last_primary text
);

-- Where the instance answers agent checks, as host:port.
alter table observer add column agent_address text;
