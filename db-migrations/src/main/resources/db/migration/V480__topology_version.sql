-- The cluster's version from the last edit that changed its nodes. A failover or switchover cannot start from an earlier
-- version. Other edits leave it unchanged, so that they delay no failover.
alter table cluster add column topology_version bigint not null default 0;
