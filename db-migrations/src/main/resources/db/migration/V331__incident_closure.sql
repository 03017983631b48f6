-- Whether an incident awaits protection or a loss review. The event that ends the wait for protection records whether a
-- review was still due.
create function incident_awaits_closure(of_incident uuid) returns boolean
  language sql stable set search_path = public, pg_temp as $$
  select coalesce(
           bool_or(payload @> '{"awaits_protection": true}') and not bool_or(type = 'cluster.protection_wait_ended')
           or bool_or(payload @> '{"loss_unreviewed": true}') and not bool_or(type = 'cluster.loss_reviewed'),
           false)
    from event
   where incident = of_incident
     and type in ('incident.promoted', 'cluster.primary_adopted', 'cluster.protection_wait_ended', 'cluster.loss_reviewed')
$$;

-- Retention must not close such an incident by deleting it.
create or replace function oldest_open_incident(before timestamptz) returns timestamptz
  language sql stable set search_path = public, pg_temp as $$
  select min(least(begun.at, earliest.at))
    from (select incident, min(at) as at, min(stream) as stream from event
           where type in ('incident.suspected', 'incident.ordered') and at < before
           group by incident) begun
   cross join lateral (select min(at) as at from event where incident = begun.incident) earliest
   where exists (select from cluster where 'cluster:' || cluster.name = begun.stream)
     and (incident_is_open(begun.incident) or incident_awaits_closure(begun.incident))
$$;
