-- Creates the roles that Failover Dashboard needs: failover_watch for monitoring and failover_act for failover. Before
-- PostgreSQL 15 only a superuser can run ALTER SYSTEM, so only failover_watch is useful there.
--
-- Run it once as a superuser on each cluster's primary, in the database that Failover Dashboard connects to:
--   psql -X -v ON_ERROR_STOP=1 -f roles.sql postgres
-- Then grant a role to the Failover Dashboard user, which needs neither SUPERUSER nor its own database:
--
--   SET password_encryption = 'scram-sha-256';       -- before version 14 MD5 is the default
--   CREATE ROLE failover LOGIN PASSWORD '...' CONNECTION LIMIT 20;
--   GRANT failover_act TO failover;       -- or failover_watch, for monitoring only
--   ALTER ROLE failover REPLICATION;      -- to manage slots, read timeline histories and block streaming from a former primary
--
-- Blocking needs a connection limit of at least twice max_wal_senders, because half of it is kept for monitoring.

-- Monitoring: WAL positions, lag, WAL receivers, settings and wait events.
CREATE ROLE failover_watch NOLOGIN;
GRANT pg_monitor TO failover_watch;
GRANT SELECT ON pg_file_settings TO failover_watch;
GRANT EXECUTE ON FUNCTION pg_show_all_file_settings() TO failover_watch;
GRANT SELECT ON pg_hba_file_rules TO failover_watch;
GRANT EXECUTE ON FUNCTION pg_hba_file_rules() TO failover_watch;

-- PostgreSQL 16 and later: connect through reserved_connections when clients use all other connections.
DO $$ BEGIN
  IF to_regrole('pg_use_reserved_connections') IS NOT NULL THEN
    GRANT pg_use_reserved_connections TO failover_watch;
  END IF;
END $$;

-- Failover: detach and repoint standbys, promote, fence a former primary, and request keepalives. Only the listed
-- parameters can be changed.
CREATE ROLE failover_act NOLOGIN;
GRANT failover_watch TO failover_act;
GRANT pg_signal_backend TO failover_act;
GRANT EXECUTE ON FUNCTION pg_promote(boolean, integer) TO failover_act;
GRANT EXECUTE ON FUNCTION pg_reload_conf() TO failover_act;
-- Used when a standby cannot be detached.
GRANT EXECUTE ON FUNCTION pg_wal_replay_pause(), pg_wal_replay_resume() TO failover_act;

-- PostgreSQL 15 and later. A checkpoint shortens a switchover that has to stop the primary. PostgreSQL logs each new
-- primary_conninfo, so log_min_messages is raised during the reload if that contains a password.
DO $$ BEGIN
  IF current_setting('server_version_num')::int >= 150000 THEN
    GRANT pg_checkpoint TO failover_act;
    EXECUTE 'GRANT ALTER SYSTEM ON PARAMETER
      primary_conninfo, primary_slot_name, synchronous_standby_names, synchronous_commit,
      default_transaction_read_only, wal_receiver_timeout, wal_keep_size, max_slot_wal_keep_size
      TO failover_act';
    EXECUTE 'GRANT SET, ALTER SYSTEM ON PARAMETER log_min_messages TO failover_act';
  END IF;
END $$;

-- PostgreSQL 16 and later: keep logical slots on the standbys. This also needs REPLICATION, and CONNECT on their databases.
DO $$ BEGIN
  IF current_setting('server_version_num')::int >= 160000 THEN
    GRANT EXECUTE ON FUNCTION pg_log_standby_snapshot() TO failover_act;
    EXECUTE 'GRANT ALTER SYSTEM ON PARAMETER hot_standby_feedback TO failover_act';
  END IF;
  IF current_setting('server_version_num')::int >= 170000 THEN
    EXECUTE 'GRANT ALTER SYSTEM ON PARAMETER sync_replication_slots, synchronized_standby_slots TO failover_act';
  END IF;
END $$;

-- Functions for the few steps that need a superuser.
DO $do$ BEGIN
  IF to_regnamespace('failover_act') IS NULL THEN
    CREATE SCHEMA failover_act;
  END IF;
  IF NOT (SELECT rolsuper FROM pg_namespace JOIN pg_roles r ON r.oid = nspowner WHERE nspname = 'failover_act') THEN
    RAISE 'The schema failover_act is not owned by a superuser. Rename or drop it.';
  END IF;

  -- A standby whose replay is blocked by a session, such as pg_dump, can neither be promoted nor confirm the commits of a
  -- new primary. This function terminates client sessions with an open transaction, including those of superusers. It
  -- does nothing unless the server is a standby in a recovery conflict.
  CREATE OR REPLACE FUNCTION failover_act.unblock_replay() RETURNS bigint
  LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT pg_stat_clear_snapshot();
    SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND usesysid IS NOT NULL AND pid <> pg_backend_pid()
      AND (xact_start IS NOT NULL OR state = 'disabled')
      AND NOT (application_name = 'failover-dashboard' AND usename = session_user)
      AND EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
        AND wait_event_type || '/' || wait_event ~ '^(IPC/RecoveryConflict|Lock/|BufferPin/|Buffer/BufferCleanup)')
  $$;

  -- A promoted standby does not archive the WAL that it received. This function queues such files for the archiver, or
  -- runs the server's archive_command unless its restore_command delivers the same content. It ignores any name that is
  -- not a file of an earlier timeline in pg_wal.
  CREATE OR REPLACE FUNCTION failover_act.archive_wal(files text[], queue boolean) RETURNS void
  LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  DECLARE
    file text;
    script text := CASE WHEN queue THEN 'cd pg_wal/archive_status && rm -f %f.done && echo backfill >%f.ready' ELSE concat(
      'trap "rm -f pg_wal/xlogtemp.backfill" EXIT; ( (',
      replace(replace(coalesce(nullif(current_setting('restore_command'), ''), 'false'), '%%', chr(1)), '%p', 'pg_wal/xlogtemp.backfill'),
      chr(10), ') && cmp -s pg_wal/%f pg_wal/xlogtemp.backfill || (',
      replace(replace(current_setting('archive_command'), '%%', chr(1)), '%p', 'pg_wal/%f'),
      chr(10), ') ) && echo backfill >pg_wal/archive_status/%f.done') END;
  BEGIN
    FOR file IN SELECT name FROM pg_ls_waldir()
      WHERE name = ANY (files) AND name ~ '^[0-9A-F]{8}([0-9A-F]{16}|[.]history)$' AND current_setting('archive_mode') <> 'off'
        AND name COLLATE "C" < left(pg_walfile_name(pg_current_wal_lsn()), 8) ORDER BY name COLLATE "C"
    LOOP
      BEGIN
        EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L', replace(replace(script, '%f', file), chr(1), '%'));
      EXCEPTION WHEN external_routine_exception THEN
        RAISE WARNING 'Archiving % failed. Check whether the archive already has it.', file;
      END;
    END LOOP;
    IF queue THEN PERFORM pg_switch_wal(); END IF;
  END $$;

  -- Fails unless the WAL disk has this much free space. Standbys retain unarchived WAL only while it does.
  CREATE OR REPLACE FUNCTION failover_act.require_wal_space(kilobytes bigint) RETURNS void
  LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$ BEGIN
    EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L',
      'test $(df -Pk pg_wal/ | awk ''NR == 2 { print $4 }'') -gt ' || kilobytes);
  END $$;

  REVOKE ALL ON FUNCTION failover_act.unblock_replay(), failover_act.archive_wal(text[], boolean),
    failover_act.require_wal_space(bigint) FROM PUBLIC;
  GRANT USAGE ON SCHEMA failover_act TO failover_act;
  GRANT EXECUTE ON FUNCTION failover_act.unblock_replay(), failover_act.archive_wal(text[], boolean),
    failover_act.require_wal_space(bigint) TO failover_act;
  -- Archives the start of a new timeline, so that a restore does not follow the former primary.
  GRANT EXECUTE ON FUNCTION pg_switch_wal() TO failover_act;
END $do$;

-- Lists the databases in which an unlogged table has data, so that the others need no login before a switchover. Such a
-- table has an empty initialization fork, unlike an index or a sequence.
CREATE OR REPLACE FUNCTION failover_act.unlogged_databases() RETURNS SETOF oid
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $unlogged_databases$
  SELECT DISTINCT d.oid
  FROM pg_database d, pg_tablespace t, pg_control_system(),
    format('%s/%s/', CASE spcname WHEN 'pg_default' THEN 'base' ELSE format('pg_tblspc/%s/PG_%s_%s',
      t.oid, current_setting('server_version_num')::int / 10000, catalog_version_no) END, d.oid) directory,
    pg_ls_dir(directory, true, false) file
  WHERE CASE WHEN right(file, 5) = '_init' THEN (pg_stat_file(directory || file, true)).size = 0
    AND (pg_stat_file(directory || left(file, -5), true)).size > 0 END
$unlogged_databases$;

-- Tests a standby's replication login to another node without interrupting its stream. It runs the server's psql, which
-- only connects. The setting failover_dashboard.login holds a connection service file, and afterward the result. The file
-- reaches psql as input, never a command line. A failed login raises an error.
CREATE OR REPLACE FUNCTION failover_act.test_login() RETURNS text
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $test_login$
  COPY (
    SELECT unnest((setting || '/psql') || string_to_array(current_setting('failover_dashboard.login'), chr(10)))
    FROM pg_config WHERE name = 'BINDIR' AND pg_is_in_recovery()
  ) TO PROGRAM 'read -r psql; [ -e "$psql" ] || exec cat >/dev/null
    PGSERVICEFILE=/dev/stdin "$psql" -Xw -f /dev/null "service=test replication=true"'
  (FORMAT csv, DELIMITER E'\001', QUOTE E'\002');
  SELECT set_config('failover_dashboard.login', CASE WHEN pg_is_in_recovery()
    AND (pg_stat_file(setting || '/psql', true)).size IS NOT NULL THEN 'passed' ELSE 'untested' END, false)
  FROM pg_config WHERE name = 'BINDIR'
$test_login$;
REVOKE ALL ON FUNCTION failover_act.unlogged_databases(), failover_act.test_login() FROM PUBLIC;
GRANT EXECUTE ON FUNCTION failover_act.unlogged_databases(), failover_act.test_login() TO failover_act;

-- Privileges that are not granted, and the consequences:
-- * Superuser sessions on a primary cannot be terminated. A switchover is refused while one is open. On a fenced primary
--   the session stays open, and its commits are not acknowledged unless it lowers its own synchronous_commit.
-- * On a fenced primary, roles and databases that turn off default_transaction_read_only and synchronous_commit keep
--   those overrides, and subscriptions keep running: only a superuser can change them. Their sessions are terminated
--   repeatedly, and the event lists the statements to run.
-- * Managing slots needs the REPLICATION attribute. It cannot be inherited, and it allows copying the whole server if
--   pg_hba.conf permits a replication connection. Without it, slots are not changed. A repointed standby whose slot is
--   missing streams without one and relies on wal_keep_size until you set primary_slot_name again. A standby can also
--   stream from a restarted former primary, and then needs pg_rewind or a base backup.
-- * Without REPLICATION, detecting diverged timelines needs pg_read_file for pg_wal/*.history. That function can read
--   every file in the data directory, including password hashes. To allow it:
--     GRANT EXECUTE ON FUNCTION pg_read_file(text, bigint, bigint, boolean) TO failover_watch;
