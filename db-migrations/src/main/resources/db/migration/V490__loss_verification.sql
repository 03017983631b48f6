-- The list that the primary has applied during a change, and the WAL position of that change. They count only for their
-- revision, because an instance of an earlier version leaves them in place.
alter table cluster
  add column quorum_applied_revision bigint not null default 0,
  add column quorum_applied_standbys text[] not null default '{}',
  add column quorum_applied_position bigint not null default 0;
