-- The slot names that a cluster's nodes have used. A name outlives its node here until its slots are dropped.
create table cluster_slot (
    cluster_id uuid not null references cluster (id) on delete cascade,
    slot_name  text not null,
    primary key (cluster_id, slot_name)
);

insert into cluster_slot
select distinct cluster_id, slot_name from node_slot join node on node.id = node_id;
