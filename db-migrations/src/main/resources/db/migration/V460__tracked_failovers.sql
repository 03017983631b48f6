-- Instances read the tracked failovers every second. A periodic task clears the flag once a failover affects neither a
-- rejoin nor the cool-down. The index includes running failovers, so make_room reserves its pages too.
alter table failover add column tracked boolean not null default true;

create index failover_tracked on failover (cluster_id) where tracked;
