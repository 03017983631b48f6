-- An operation names the workflow that submitted it. An idempotency key no longer has any meaning.
alter table operation
  add column parent_type text check (parent_type in ('MOVE', 'JOB', 'SCHEDULE', 'DRILL')),
  -- A row of region_move, maintenance_job, appointment or operation.
  add column parent_id   uuid,
  add column attempt     bigint,
  -- Earlier releases omit this column, which is how the trigger below recognizes their rows.
  add column needs_link  boolean not null default true,
  add constraint operation_parent check (num_nulls(parent_type, parent_id, attempt) in (0, 3));

create unique index operation_by_parent on operation (parent_id, cluster_id, attempt) where parent_id is not null;

-- The attempt of the latest operation.
alter table appointment add column attempt bigint not null default 0;

-- A user, an API key and a rule can have the same name, but must not share keys.
alter table operation drop constraint operation_once,
  add constraint operation_once unique (ordered_by, idempotency_key, ordered_kind);
alter table appointment drop constraint appointment_once,
  add constraint appointment_once unique (ordered_by, idempotency_key, ordered_kind);
alter table region_move drop constraint region_move_once,
  add constraint region_move_once unique (ordered_by, idempotency_key, ordered_kind);
alter table maintenance_job drop constraint maintenance_job_once,
  add constraint maintenance_job_once unique (ordered_by, idempotency_key, ordered_kind);

-- Derives the parent from the key that an earlier release wrote. A client could send any key, so the operation must
-- also be exactly what that workflow submits. The key stays, because an earlier release may still be the leader.
create function link_operation() returns trigger language plpgsql as $$
declare
  candidate    uuid := substring(new.idempotency_key from '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}');
  link_type    text;
  link_id      uuid;
  link_attempt bigint;
begin
  if new.request_digest like 'back-of-%' then
    -- No client could choose the digest.
    select 'DRILL', id, 1 into link_type, link_id, link_attempt
    from operation where cluster_id = new.cluster_id and 'back-of-' || id = new.request_digest;
  elsif new.idempotency_key like 'move %' then
    select 'MOVE', move.id, n into link_type, link_id, link_attempt
    from region_move move
      join region_move_cluster member on member.move_id = move.id and member.cluster_id = new.cluster_id
      cross join generate_series(1, member.attempt) n
    where move.id = candidate and new.idempotency_key = concat_ws(' ', 'move', move.id, new.cluster_id, n)
      and (move.ordered_kind, move.ordered_by) = (new.ordered_kind, new.ordered_by)
      and (new.kind = 'SWITCHOVER' or new.kind = 'DRILL' and move.drill) and new.lifts = '{}' and new.successor is null
      and new.target is not distinct from case move.kind when 'RETURN' then member.home end
      -- A long reason was truncated.
      and left(new.reason, 900) = left(
        case move.kind when 'RETURN' then 'failing back ' else 'evacuating ' end || move.place || ': ' || move.reason, 900);
  elsif new.idempotency_key like 'appointment %' then
    update appointment set attempt = attempt + 1
    where id = candidate and new.idempotency_key = 'appointment ' || id and ended_at is not null
      and (cluster_id, ordered_kind, ordered_by, reason) = (new.cluster_id, new.ordered_kind, new.ordered_by, new.reason)
      and target is not distinct from new.target and begins_at <= new.ordered_at
      and new.kind = 'SWITCHOVER' and new.lifts = '{}' and new.successor is null
    returning 'SCHEDULE', id, attempt into link_type, link_id, link_attempt;
  elsif candidate is not null then
    -- The attempt is the start of the step in milliseconds, truncated rather than rounded.
    select 'JOB', job.id,
           1000 * extract(epoch from regexp_replace(item ->> 'startedAt', '(\.\d{3})\d+', '\1')::timestamptz)
    into link_type, link_id, link_attempt
    from maintenance_job job cross join jsonb_array_elements(job.progress -> 'steps') item
      join node on node.id = new.target and node.name = item ->> 'node'
    where job.id = candidate and new.idempotency_key = job.id || '/' || (item ->> 'startedAt')
      and (job.cluster_id, job.ordered_kind, job.ordered_by) = (new.cluster_id, new.ordered_kind, new.ordered_by)
      and new.kind = 'SWITCHOVER' and item ->> 'action' = 'SWITCHOVER'
      and new.reason = job.request ->> 'reason' and to_jsonb(new.lifts) = job.request -> 'overrides';
  end if;
  if exists (select from operation
             where (parent_id, cluster_id, attempt) = (link_id, new.cluster_id, link_attempt)) then
    update operation set needs_link = false where id = new.id;
  else
    update operation set needs_link = false, parent_type = link_type, parent_id = link_id, attempt = link_attempt
    where id = new.id;
  end if;
  return null;
end $$;

-- During a rolling upgrade, an earlier release keeps inserting operations. The trigger is deferred, because that
-- release ends an appointment after it has inserted the operation.
create constraint trigger link_operation after insert or update of needs_link on operation
  deferrable initially deferred for each row when (new.needs_link) execute function link_operation();

-- Fires the trigger for the existing rows.
update operation set needs_link = true;
