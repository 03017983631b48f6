-- Leaves correct privileges alone. GRANT and REVOKE rewrite a table's catalog row without locking the table, so they fail
-- with "tuple concurrently updated" while a running instance adds a partition to it.
create or replace function grant_daily_work(daily name) returns void
  language plpgsql security invoker set search_path = public, pg_temp as $$
declare
  appended constant text[] := array['event'];
  read     constant text[] := array['flyway_schema_history', 'event_anchor', 'event_keeping'];
  kind     "char";
  item     text;
  acl      aclitem[];
  wanted   text;
  has_column_privileges boolean;
begin
  if daily = current_user then
    return;
  end if;
  perform pg_advisory_xact_lock(hashtext('grants of daily work'));
  execute format('grant usage on schema public to %I', daily);
  for kind, item, acl, has_column_privileges in
    select relkind, relname, relacl,
           exists (select from pg_attribute where attrelid = pg_class.oid and attacl is not null)
      from pg_class
     where relnamespace = 'public'::regnamespace and relkind in ('r', 'p', 'S')
       and pg_get_userbyid(relowner) = current_user
     order by relname
  loop
    if kind = 'S' then
      execute format('grant usage, select on sequence %I to %I', item, daily);
      continue;
    end if;
    wanted := case when item = any (read) then 'SELECT'
                   when item = any (appended) then 'INSERT, SELECT'
                   else 'DELETE, INSERT, SELECT, UPDATE' end;
    continue when not has_column_privileges and wanted = (
      select string_agg(privilege_type, ', ' order by privilege_type) from aclexplode(acl)
       where pg_get_userbyid(grantee) = daily having not bool_or(is_grantable));
    execute format('revoke all on table %I from %I', item, daily);
    execute format('grant %s on table %I to %I', wanted, item, daily);
  end loop;
end
$$;
