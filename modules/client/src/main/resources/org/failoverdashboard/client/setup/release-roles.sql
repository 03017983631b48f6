-- Drops the roles that setup created, unless they are in use, and prints the outcome for each. psql input:
-- :streaming has the roles of the standbys, one on each line, and :end is COMMIT or ROLLBACK.
BEGIN READ WRITE;
SET LOCAL failover.streaming = :'streaming';
DO $$
DECLARE
  candidate record;
  reason text;
  report text[] := '{}';
BEGIN
  FOR candidate IN
    SELECT r.oid, rolname FROM pg_db_role_setting s JOIN pg_roles r ON r.oid = setrole JOIN pg_database d ON d.oid = setdatabase
     WHERE datname = 'template0' AND setconfig::text LIKE '%application_name=held by failover-dashboard %'
  LOOP
    EXECUTE format('ALTER ROLE %I IN DATABASE template0 RESET application_name', candidate.rolname);
    report := report || format('change: Remove the ownership marker of %I', candidate.rolname);
  END LOOP;

  -- Members come before their groups.
  FOR candidate IN
    SELECT oid, rolname FROM pg_roles
     WHERE shobj_description(oid, 'pg_authid') = 'Created by failover setup'
        OR rolname IN ('failover_act', 'failover_watch') AND NOT rolcanlogin
     ORDER BY rolname IN ('failover_act', 'failover_watch'), rolname
  LOOP
    SELECT 'it is granted to ' || string_agg(DISTINCT member::regrole::text, ', ') INTO reason
      FROM pg_auth_members WHERE roleid = candidate.oid;
    IF candidate.rolname = ANY (string_to_array(current_setting('failover.streaming'), E'\n')) THEN
      reason := 'a standby streams with it';
    ELSIF EXISTS (
      -- DROP OWNED must only revoke privileges, and it cannot reach other databases.
      SELECT FROM pg_shdepend WHERE refclassid = 'pg_authid'::regclass AND refobjid = candidate.oid
         AND (deptype <> 'a' OR dbid NOT IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())))
    ) THEN
      reason := 'it owns objects, or has privileges that setup did not grant';
    END IF;
    IF reason IS NULL THEN
      EXECUTE format('DROP OWNED BY %1$I; DROP ROLE %1$I', candidate.rolname);
      report := report || format('change: Drop the role %I', candidate.rolname);
    ELSE
      report := report || format('stays: The role %I, because %s', candidate.rolname, reason);
    END IF;
  END LOOP;

  IF to_regrole('failover_act') IS NULL AND to_regprocedure('failover_act.unblock_replay()') IS NOT NULL THEN
    BEGIN
      DROP FUNCTION IF EXISTS failover_act.unblock_replay(), failover_act.unlogged_databases(), failover_act.test_login(),
        failover_act.archive_wal(text[], boolean), failover_act.require_wal_space(bigint);
      DROP SCHEMA failover_act;
      report := report || 'change: Drop the schema failover_act'::text;
    EXCEPTION WHEN dependent_objects_still_exist THEN
      report := report || 'stays: The schema failover_act, because other objects depend on it'::text;
    END;
  END IF;

  report := report || ARRAY(
    SELECT format('stays: The privileges of your role %I, which setup may have extended', rolname) FROM pg_roles
     WHERE shobj_description(oid, 'pg_authid') IS DISTINCT FROM 'Created by failover setup'
       AND (rolname = 'failover_rewind' OR oid IN (SELECT member FROM pg_auth_members WHERE roleid = to_regrole('failover_act'))));
  PERFORM set_config('failover.report', report::text, true);
END $$;
SELECT regexp_replace(unnest(current_setting('failover.report')::text[]), E'[\r\n]', ' ', 'g');
:end;
