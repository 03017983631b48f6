-- The list that the primary has applied during a change, and the WAL position of that change. They count only for their
-- revision, because an instance of an earlier version leaves them in place.
alter table cluster
  add column quorum_applied_revision bigint not null default 0,
  add column quorum_applied_standbys text[] not null default '{}',
  add column quorum_applied_position bigint not null default 0;

-- A report of lost transactions needs a review, also after an earlier one and after the wait for protection.
create or replace function incident_awaits_closure(of_incident uuid) returns boolean
  language sql stable set search_path = public, pg_temp as $$
  select coalesce(
           bool_or(payload @> '{"awaits_protection": true}') and not bool_or(type = 'cluster.protection_wait_ended')
           or bool_or(payload @> '{"loss_unreviewed": true}') and not bool_or(type = 'cluster.loss_reviewed')
           or max(position) filter (where type = 'node.diverged_wal_saved' and payload @> '{"loss_unreviewed": true}')
              > max(position) filter (where type = 'cluster.loss_reviewed'),
           false)
    from event
   where incident = of_incident
     and type in ('incident.promoted', 'cluster.primary_adopted', 'cluster.protection_wait_ended', 'cluster.loss_reviewed',
                  'node.diverged_wal_saved')
$$;
