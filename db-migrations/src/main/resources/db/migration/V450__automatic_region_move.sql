-- An automatic evacuation is a move whose opened_at is set from the start, so no release closes its region.
alter table region_move
  -- The degradation that started it. That row is deleted when the degradation ends.
  add column degradation_id uuid unique,
  -- How long each of its switchovers may pause writes.
  add column max_pause_ms   bigint;

alter table region_move_cluster
  add column by_policy boolean not null default false,
  -- Why the policy does not start the cluster's switchover.
  add column obstacle  text;

-- Release 0.2.0 adds every primary of the region to a running evacuation. If it leads during a rolling upgrade, it must
-- not add clusters whose policy is off to an automatic one.
create function admit_move_cluster() returns trigger language plpgsql as $$
begin
  if exists (select from region_move where id = new.move_id and degradation_id is not null) then
    return null;
  end if;
  return new;
end $$;

create trigger admit_move_cluster before insert on region_move_cluster
  for each row when (not new.by_policy) execute function admit_move_cluster();
