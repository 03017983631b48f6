-- Shows whether another instance was the leader while an isolated one recorded an incident. A trigger sets it, because
-- earlier releases also acquire the lease during a rolling upgrade.
alter table lease add column held_since timestamptz not null default now();

create function note_new_leader() returns trigger language plpgsql set search_path = public, pg_temp as $$
begin
  new.held_since := clock_timestamp();
  return new;
end
$$;

create trigger note_new_leader before update of token on lease
  for each row when (old.token <> new.token) execute function note_new_leader();

-- The same rules as in MergeEvents. A merge no longer applies once a leader instance has continued the incident.
create function incident_leader_steps(of_incident uuid) returns bigint
  language sql stable set search_path = public, pg_temp as $$
  select count(*) from event
   where incident = of_incident and not payload @> '{"isolated": true}'
     and type in ('incident.relapsed', 'incident.confirmed', 'incident.blocked', 'incident.promoted')
$$;

create function incident_is_merged(of_incident uuid) returns boolean
  language sql stable set search_path = public, pg_temp as $$
  select exists (
    select from event
     where incident = of_incident and type = 'cluster.incident_merged'
       and payload -> 'leader_steps' >= to_jsonb(incident_leader_steps(of_incident)))
$$;
