package org.failoverdashboard.monitoring.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState.Receiver;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.monitoring.api.sql.StandbyTimelineSql;

/**
 * The SQL statements of the probe. All return the same columns.
 *
 * <p>A primary's timeline comes from its current WAL file name, because the control file has the
 * old one until the first checkpoint after a promotion (PostgreSQL manual, 9.28.3 and 28.5). A
 * connecting WAL receiver is found by its process. Version 19 also lists it in {@code
 * pg_stat_wal_receiver}, but that row is ignored: it gives the start time as the last message.
 *
 * <p>Senders are read from the functions behind {@code pg_stat_replication}: the view builds a row
 * for every session, which dominates the cost on a busy server. The system identifier and the
 * search for a receiver process make up over a third of the remaining cost. They and the startup
 * process are queried only when needed.
 *
 * <p>Invariant: the probe of a standby reads only functions, never tables or views. A standby keeps
 * the exclusive locks of a failed primary, and they can block a catalog or fill the lock table.
 */
final class ProbeStatement {
  private static final String PRIMARY_TIMELINE_SQL =
      "('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int";

  private static final String READ_ONLY_SQL =
      "current_setting('default_transaction_read_only')::bool";
  private static final String SYNCHRONOUS_COMMIT_SQL = "current_setting('synchronous_commit')";

  private static final String SENDERS_SQL =
      """
      (select array_agg(array[a.application_name, w.state, w.sync_state, w.sent_lsn::text,
             w.write_lsn::text, w.flush_lsn::text, w.replay_lsn::text,
             (extract(epoch from w.write_lag) * 1000000)::bigint::text])
       from pg_stat_get_wal_senders() w, lateral pg_stat_get_activity(w.pid) a
       where w.state in ('streaming', 'catchup'))\
      """;

  /** A backlog, in bytes, that a healthy standby replays almost immediately. */
  private static final int SMALL_BACKLOG_BYTES = 1 << 20;

  private static final String ANY_ROLE_TEMPLATE =
      """
      select s.recovering,
             case when s.recovering then null else pg_current_wal_lsn()::text end,
             pg_last_wal_receive_lsn()::text,
             pg_last_wal_replay_lsn()::text,
             case when s.recovering
               then greatest(s.recorded_timeline, r.received_tli, {received})
               else {timeline} end,
             r.status, r.sender_host, r.sender_port, r.received_tli,
             (extract(epoch from clock_timestamp() - r.last_msg_receipt_time) * 1000)::bigint,
             {senders},
             current_setting('default_transaction_read_only')::bool,
             current_setting('synchronous_standby_names'),
             case when s.recovering then pg_is_wal_replay_paused() else false end,
             {identifier},
             current_setting('server_version_num')::int,
             clock_timestamp(),
             pg_postmaster_start_time(),
             current_setting('synchronous_commit'),
             case when s.recovering and pg_has_role('pg_read_all_settings', 'usage')
               then current_setting('primary_conninfo') <> '' else true end,
             r.last_msg_receipt_time,
             case when s.recovering and r.pid is null
               then exists (select from pg_stat_get_activity(null) where backend_type = 'walreceiver')
               else false end,
             coalesce({resolved},
               case when pg_has_role('pg_read_all_settings', 'usage') then {name} end),
             case when s.recovering and (r.pid is null or pg_last_wal_receive_lsn() is null
                 or pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn() > {backlog})
               then {startup} end,
             current_setting('recovery_min_apply_delay'), null, {checkpoint},
             pg_last_xact_replay_timestamp() as last_commit_at,
             s.recorded_timeline, r.receive_start_lsn::text as stream_start
      from (select pg_is_in_recovery() as recovering, {recorded} as recorded_timeline) s
        left join pg_stat_get_wal_receiver() r
          on r.pid is not null and r.status is distinct from 'connecting'
      """;

  private static final String PRIMARY_TEMPLATE =
      """
      select false, pg_current_wal_lsn()::text, null, null, {timeline},
             null, null, null, null, null,
             {senders},
             current_setting('default_transaction_read_only')::bool,
             current_setting('synchronous_standby_names'),
             false, null,
             current_setting('server_version_num')::int,
             clock_timestamp(),
             pg_postmaster_start_time(),
             current_setting('synchronous_commit'),
             true, null, false, null, null, null, {exempt}, null, null, null, null
      """
          .replace("{timeline}", PRIMARY_TIMELINE_SQL)
          .replace("{senders}", SENDERS_SQL);

  /** Fails in recovery. Omits the synchronous commit exemptions, which rarely change. */
  static final String PRIMARY_SQL = primarySql("null");

  static final String FIRST_SQL = anyRoleSql(true, true);
  static final String FIRST_WITHOUT_FILES_SQL = anyRoleSql(false, true);

  /** Omits the values that cannot change after the first probe. */
  static final String REPEAT_SQL = anyRoleSql(true, false);

  static final String REPEAT_WITHOUT_FILES_SQL = anyRoleSql(false, false);

  private ProbeStatement() {}

  /** Returns the statement for a primary, including the synchronous commit exemptions. */
  static String primarySqlWithExemptions(int versionNumber, boolean superuser) {
    return primarySql(ServerSettingsSql.exempt(versionNumber, superuser));
  }

  private static String primarySql(String exemptionsSql) {
    return PRIMARY_TEMPLATE.replace("{exempt}", exemptionsSql);
  }

  /**
   * Where a session can read the server-wide settings.
   *
   * @param readOnly the value of {@link ServerSettingsSql#READ_ONLY_SOURCE_SQL}
   * @param commit the value of {@link ServerSettingsSql#COMMIT_SOURCE_SQL}
   */
  record Sources(String readOnly, String commit) {
    /** Caches the few dozen variants, because building one costs a third of executing it. */
    private static final Map<Sources, Map<String, String>> STATEMENT_CACHE =
        new ConcurrentHashMap<>();

    String applyTo(String statement) {
      return STATEMENT_CACHE
          .computeIfAbsent(this, _ -> new ConcurrentHashMap<>())
          .computeIfAbsent(statement, this::substituteSettings);
    }

    private String substituteSettings(String statement) {
      return statement
          .replace(
              READ_ONLY_SQL,
              chooseExpression(
                  readOnly,
                  READ_ONLY_SQL,
                  ServerSettingsSql.READ_ONLY_IN_FILES_SQL,
                  ServerSettingsSql.IS_FENCED_SQL))
          .replace(
              SYNCHRONOUS_COMMIT_SQL,
              chooseExpression(
                  commit,
                  SYNCHRONOUS_COMMIT_SQL,
                  ServerSettingsSql.COMMIT_IN_FILES_SQL,
                  "'" + ServerSettingsSql.UNREADABLE_VALUE + "'"));
    }

    private static String chooseExpression(
        String source, String session, String files, String fallback) {
      return switch (source) {
        case "session" -> session;
        case "files" -> files;
        default -> fallback;
      };
    }
  }

  private static String anyRoleSql(boolean files, boolean withIdentifier) {
    return ANY_ROLE_TEMPLATE
        .replace("{recorded}", StandbyTimelineSql.CONTROL_FILE_TIMELINE_SQL)
        .replace(
            "{received}",
            files
                ? "case when r.pid is null then "
                    + StandbyTimelineSql.WAL_FILE_TIMELINE_SQL
                    + " end"
                : "null")
        .replace("{timeline}", PRIMARY_TIMELINE_SQL)
        .replace("{senders}", SENDERS_SQL)
        .replace("{resolved}", Receiver.NAME)
        .replace("{name}", Receiver.nameBy("current_setting('primary_conninfo')"))
        .replace("{startup}", ReplayProgress.STARTUP_WAIT_SQL)
        .replace("{backlog}", Integer.toString(SMALL_BACKLOG_BYTES))
        .replace(
            "{checkpoint}",
            withIdentifier ? "(select checkpoint_lsn::text from pg_control_checkpoint())" : "null")
        .replace(
            "{identifier}",
            withIdentifier ? "(select system_identifier::text from pg_control_system())" : "null");
  }
}
