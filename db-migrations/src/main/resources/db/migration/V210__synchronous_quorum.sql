-- The standbys that hold every acknowledged commit while synchronous_standby_names is managed.
-- Revision 0 means that nothing was recorded.
alter table cluster
  add column quorum_revision bigint not null default 0,
  add column quorum_primary uuid,
  add column quorum_timeline integer not null default 0,
  add column quorum_standbys text[] not null default '{}',
  add column quorum_settled boolean not null default false;
