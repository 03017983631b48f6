package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.AlterSystem.RELOAD_SQL;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.FileSettingsSql;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.monitoring.api.sql.ServerSettingsSql;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Fences and unfences a server through its configuration, so that it acknowledges no commits.
 *
 * <p>Read-only mode gives clients an immediate error. However, sessions can turn it off, and it
 * allows {@code COMMIT PREPARED} and, before version 16, large object writes (PostgreSQL's
 * utility.c and be-fsstubs.c). Commits therefore also wait for a nonexistent synchronous standby,
 * and existing sessions are terminated.
 *
 * <p>{@link CatalogFence} removes role and database settings that bypass both measures. {@link
 * FencedWriteDetector} detects sessions that bypass them or write only to unlogged tables; only
 * stopping the server prevents that. New connections stay allowed, because libpq would not try the
 * next host after a rejection (fe-connect.c, {@code PQconnectPoll}).
 */
record ConfigurationFence(NodeSql sql) {
  /** The levels at which a commit waits for standbys (PostgreSQL manual, 19.5.1). */
  private static final Set<String> SYNCHRONOUS_LEVELS =
      Set.of("on", "remote_apply", "remote_write");

  /** insufficient_privilege. */
  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  private static final String UNSET_LEVEL = "unset";

  /** Matches the sessions of Failover Dashboard's instances. */
  static final String INSTANCES_CONDITION =
      "usename = session_user and application_name = 'failover-dashboard'";

  /**
   * Matches client sessions other than ours and the guard's. Sessions that are still authenticating
   * are skipped: only a superuser can terminate them (PostgreSQL's signalfuncs.c), and they load
   * the fence before their first command.
   */
  static final String CLIENTS_CONDITION =
      """
      backend_type = 'client backend' and pid <> pg_backend_pid() and usesysid is not null
        and not (%s)
        and not (application_name = 'failover-guard' and client_addr is null)\
      """
          .formatted(INSTANCES_CONDITION);

  /** Matches the apply workers of logical replication, pglogical and spock. */
  static final String APPLY_WORKERS_CONDITION =
      """
      (backend_type like 'logical replication%worker'
        or backend_type ~ '^(pglogical|spock) (apply|sync) ')\
      """;

  /** Only a superuser can terminate a superuser's session. */
  static final String TERMINABLE_CONDITION =
      """
      (current_setting('is_superuser')::bool
        or not exists (select from pg_roles where oid = usesysid and rolsuper))\
      """;

  private static final String TERMINATE_SESSIONS_SQL =
      "select count(pg_terminate_backend(pid)) from pg_stat_activity where ((%s) or %s) and %s"
          .formatted(CLIENTS_CONDITION, APPLY_WORKERS_CONDITION, TERMINABLE_CONDITION);

  /**
   * Whether this session has reloaded the configuration since its transaction began. The postmaster
   * reloads first (postmaster.c, {@code process_pm_reload_request}), and a failed reload does not
   * update the time (guc.c, {@code ProcessConfigFileInternal}).
   */
  private static final String RELOADED_CONDITION = "pg_conf_load_time() > now()";

  /** Waits on a primary for up to a second in total. A reload usually takes 1 to 2 ms. */
  private static final List<String> AWAIT_RELOAD_STATEMENTS =
      Stream.of(1, 1, 1, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512)
          .map(delayMillis ->
              "select pg_sleep(0.001 * %d) where not %s and not pg_is_in_recovery()"
                  .formatted(delayMillis, RELOADED_CONDITION))
          .toList();

  private static final String RELOAD_ERROR_SQL =
      """
      format('cannot reload the configuration because of an error in %s (%s): fix it and reload',
        {place}, concat_ws(' ', error, name))\
      """
          .replace("{place}", FileSettingsSql.LOCATION_SQL);

  private static final String RELOAD_FAILURE_REASON_SQL =
      """
      select coalesce((
        select {why} from pg_file_settings where {mistake} order by seqno limit 1),
        'the configuration was not reloaded within one second')
      """
          .replace("{why}", RELOAD_ERROR_SQL)
          .replace("{mistake}", FileSettingsSql.BLOCKS_RELOAD_CONDITION);

  /** Reads the {@code ALTER SYSTEM} values. Values from other files apply again after a reset. */
  private static final String SETTINGS_SQL =
      """
      select max(setting) filter (where ours and name = 'synchronous_standby_names'),
             max(setting) filter (where ours and name = 'synchronous_commit'),
             {commit}, max({why}) filter (where {unread})
      from (select *, sourcefile like '%/postgresql.auto.conf' as ours from pg_file_settings
            where name in ('synchronous_standby_names', 'synchronous_commit') or {unread}) files
      """
          .replace("{commit}", ServerSettingsSql.SYNCHRONOUS_COMMIT_SQL)
          .replace("{why}", RELOAD_ERROR_SQL)
          .replace("{unread}", FileSettingsSql.PARSE_ERROR_CONDITION);

  private static final String HAS_FILE_ERRORS_SQL =
      "select exists (select from pg_file_settings where %s)"
          .formatted(FileSettingsSql.PARSE_ERROR_CONDITION);

  /**
   * The synchronous replication settings of a server.
   *
   * @param names {@code synchronous_standby_names} from {@code ALTER SYSTEM}, or null
   * @param commit {@code synchronous_commit} from {@code ALTER SYSTEM}, or null
   * @param level the server-wide {@code synchronous_commit}
   */
  record Settings(@Nullable String names, @Nullable String commit, String level) {}

  static final String SET_READ_ONLY_SQL =
      AlterSystem.statement("default_transaction_read_only", "on");

  private static final String FENCE_ACTIVE_SQL =
      "select %s or current_setting('default_transaction_read_only')::bool"
          .formatted(ServerSettingsSql.IS_FENCED_SQL);

  private static final String STANDBY_NAMES_SQL =
      "select current_setting('synchronous_standby_names')";

  /** Returns how many sessions were ended, once the fence is in force. Safe to repeat. */
  int apply(Node node) throws NodeOperationException {
    sql.run(node, ConfigurationFence::readSettings);
    try {
      return sql.run(
          node,
          connection -> {
            writeSyncSettings(connection, OptionalLong.empty());
            return awaitReload(connection, TERMINATE_SESSIONS_SQL, SET_READ_ONLY_SQL, RELOAD_SQL);
          });
    } catch (NodeOperationException failure) {
      // The fence may be partly applied, so a rollback must remove it.
      throw new NodeOperationException(false, failure.reason(), failure);
    }
  }

  /**
   * Waits for the reload, and returns the result of the last statement.
   *
   * @param first statements that end with {@link AlterSystem#RELOAD}
   */
  private static int awaitReload(Connection connection, String last, String... first)
      throws SQLException {
    List<String> statements = new ArrayList<>(List.of(first));
    statements.addAll(AWAIT_RELOAD_STATEMENTS);
    statements.add(
        "select (%s), %s, pg_is_in_recovery(), now()::text".formatted(last, RELOADED_CONDITION));
    record Reload(int result, boolean done, boolean standby, String requestedAt) {}
    Reload reload =
        NodeSql.roundTrip(
            connection,
            row ->
                new Reload(row.getInt(1), row.getBoolean(2), row.getBoolean(3), row.getString(4)),
            statements.toArray(String[]::new));
    if (reload.done()) {
      return reload.result();
    }
    if (reload.standby()
        && Poller.await(
            Duration.ofSeconds(1),
            () ->
                NodeSql.returnsRow(
                    connection,
                    "select where pg_conf_load_time() > ?::timestamptz",
                    reload.requestedAt()))) {
      return reload.result()
          + NodeSql.roundTrip(connection, row -> row.getInt(1), "select (" + last + ")");
    }
    throw new SQLException(text(connection, RELOAD_FAILURE_REASON_SQL));
  }

  /** Fails if the configuration files cannot be read. */
  static Settings readSettings(Connection connection) throws SQLException {
    return NodeSql.roundTrip(
        connection,
        row -> {
          if (row.getString(4) != null) {
            throw new SQLException(row.getString(4));
          }
          return new Settings(row.getString(1), row.getString(2), row.getString(3));
        },
        SETTINGS_SQL);
  }

  /**
   * Writes the synchronous settings. The caller then runs {@link #SET_READ_ONLY_SQL} and {@link
   * AlterSystem#RELOAD}.
   *
   * @param term the term of a switchover, which requires every setting; empty for a best-effort
   *     fence
   */
  static boolean writeSyncSettings(Connection connection, OptionalLong term) throws SQLException {
    Settings oldSettings = readSettings(connection);
    boolean synchronous = SYNCHRONOUS_LEVELS.contains(oldSettings.level());
    String commitLevel = oldSettings.commit() == null ? UNSET_LEVEL : oldSettings.commit();
    // Save the previous value first, because the connection may fail in between.
    writeStandbyNames(connection, oldSettings, synchronous ? null : commitLevel, term);
    if (!synchronous && !enableSynchronousCommit(connection, term.isEmpty())) {
      writeStandbyNames(connection, oldSettings, null, term);
    }
    return true;
  }

  private static void writeStandbyNames(
      Connection connection, Settings oldSettings, @Nullable String commitLevel, OptionalLong term)
      throws SQLException {
    String fencingNames = FencingStandbyNames.encode(oldSettings.names(), commitLevel, term);
    if (!fencingNames.equals(oldSettings.names())) {
      AlterSystem.write(connection, "synchronous_standby_names", fencingNames);
    }
  }

  private static boolean enableSynchronousCommit(Connection connection, boolean lenient)
      throws SQLException {
    try {
      AlterSystem.write(connection, "synchronous_commit", "on");
      return true;
    } catch (SQLException failure) {
      if (lenient && INSUFFICIENT_PRIVILEGE.equals(failure.getSQLState())) {
        return false;
      }
      throw failure;
    }
  }

  static int terminateSessions(Connection connection) throws SQLException {
    return NodeSql.roundTrip(connection, row -> row.getInt(1), TERMINATE_SESSIONS_SQL);
  }

  /**
   * Removes the fence; idempotent. If the fence never took effect, does not wait for the reload,
   * which a configuration error may prevent.
   */
  void remove(Node node) throws NodeOperationException {
    sql.run(
        node,
        connection -> {
          if (text(connection, FENCE_ACTIVE_SQL).equals("t")) {
            return makeWritable(connection) && awaitReload(connection, "1", RELOAD_SQL) > 0;
          }
          return text(connection, HAS_FILE_ERRORS_SQL).equals("t") || makeWritable(connection);
        });
  }

  /** Restores the settings from before any fence or switchover. */
  private static boolean restoreSettings(Connection connection) throws SQLException {
    String standbyNames = readSettings(connection).names();
    if (standbyNames != null && FencingStandbyNames.isFencingValue(standbyNames)) {
      String commitLevel = FencingStandbyNames.replacedCommit(standbyNames);
      if (commitLevel != null) {
        AlterSystem.write(
            connection, "synchronous_commit", commitLevel.equals(UNSET_LEVEL) ? null : commitLevel);
      }
      AlterSystem.write(
          connection, "synchronous_standby_names", FencingStandbyNames.replaced(standbyNames));
    }
    AlterSystem.writeAndReload(connection, "default_transaction_read_only", null);
    return true;
  }

  /**
   * Removes the fence, and overrides a read-only default in the configuration files, because
   * fencing may have replaced such an override.
   */
  static boolean makeWritable(Connection connection) throws SQLException {
    restoreSettings(connection);
    String readOnlySql = "select %s and not %s";
    if (text(
            connection,
            readOnlySql.formatted(
                ServerSettingsSql.READ_ONLY_SQL, ServerSettingsSql.HAS_READ_WRITE_OVERRIDE))
        .equals("t")) {
      AlterSystem.writeAndReload(connection, "default_transaction_read_only", "off");
    }
    return true;
  }

  /** Changes {@code synchronous_standby_names} unless it was changed concurrently. */
  void setSynchronousStandbys(Node node, String before, String names)
      throws NodeOperationException {
    sql.run(
        node,
        connection -> {
          String now = text(connection, STANDBY_NAMES_SQL);
          if (!now.equals(before) && !now.equals(names)) {
            throw new SQLException(
                "synchronous_standby_names was changed to " + now + " in the meantime");
          }
          AlterSystem.write(connection, "synchronous_standby_names", names);
          return awaitReload(connection, "1", RELOAD_SQL);
        });
  }
}
