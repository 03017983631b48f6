-- The standbys that have everything that the consumers of a primary's failover slots have received.
create table consumer_protection (
    cluster_id   uuid primary key references cluster (id) on delete cascade,
    primary_node uuid not null,
    standbys     uuid[] not null
);
