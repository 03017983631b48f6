-- The load balancers, applications and replication consumers that use each cluster.
-- The version lets instances read only changed rows, and keeps a periodic write from undoing a dismissal.
create table cluster_dependents (
    cluster_id uuid primary key references cluster (id) on delete cascade,
    version    bigint not null,
    state      jsonb not null
);
