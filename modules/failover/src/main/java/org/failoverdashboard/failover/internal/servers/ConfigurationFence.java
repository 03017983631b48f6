package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.common.postgres.AlterSystem.RELOAD;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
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
final class ConfigurationFence {
  /** The levels at which a commit waits for standbys (PostgreSQL manual, 19.5.1). */
  private static final Set<String> WAITS = Set.of("on", "remote_apply", "remote_write");

  /** insufficient_privilege. */
  private static final String FORBIDDEN = "42501";

  private static final String UNSET = "unset";

  /**
   * Matches client sessions other than ours. Sessions that are still authenticating are skipped:
   * only a superuser can terminate them (PostgreSQL's signalfuncs.c), and they load the fence
   * before their first command.
   */
  static final String CLIENTS =
      """
      backend_type = 'client backend' and pid <> pg_backend_pid() and usesysid is not null
        and not (usename = session_user and application_name = 'failover-dashboard')\
      """;

  /** Matches the apply workers of logical replication, pglogical and spock. */
  static final String APPLY_WORKERS =
      """
      (backend_type like 'logical replication%worker'
        or backend_type ~ '^(pglogical|spock) (apply|sync) ')\
      """;

  /** Only a superuser can terminate a superuser's session. */
  static final String MAY_BE_ENDED =
      """
      (current_setting('is_superuser')::bool
        or not exists (select from pg_roles where oid = usesysid and rolsuper))\
      """;

  private static final String END_SESSIONS =
      "select count(pg_terminate_backend(pid)) from pg_stat_activity where ((%s) or %s) and %s"
          .formatted(CLIENTS, APPLY_WORKERS, MAY_BE_ENDED);

  /**
   * Whether this session has reloaded the configuration since its transaction began. The postmaster
   * reloads first (postmaster.c, {@code process_pm_reload_request}), and a failed reload does not
   * update the time (guc.c, {@code ProcessConfigFileInternal}).
   */
  private static final String TAKEN_UP = "pg_conf_load_time() > now()";

  /** Waits for up to a second in total. A reload usually takes 1 to 2 ms. */
  private static final List<String> AWAIT_TAKEN_UP =
      Stream.of(1, 1, 1, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512)
          .map(pause -> "select pg_sleep(0.001 * %d) where not %s".formatted(pause, TAKEN_UP))
          .toList();

  private static final String WHY =
      """
      format('cannot reload the configuration because of an error in %s (%s): fix it and reload',
        {place}, concat_ws(' ', error, name))\
      """
          .replace("{place}", FileSettingsSql.LOCATION);

  private static final String WHY_NOT_TAKEN_UP =
      """
      select coalesce((
        select {why} from pg_file_settings where {mistake} order by seqno limit 1),
        'the configuration was not reloaded within one second')
      """
          .replace("{why}", WHY)
          .replace("{mistake}", FileSettingsSql.BLOCKS_RELOAD);

  /** Reads the {@code ALTER SYSTEM} values. Values from other files apply again after a reset. */
  private static final String SETTINGS =
      """
      select max(setting) filter (where ours and name = 'synchronous_standby_names'),
             max(setting) filter (where ours and name = 'synchronous_commit'),
             {commit}, max({why}) filter (where {unread})
      from (select *, sourcefile like '%/postgresql.auto.conf' as ours from pg_file_settings
            where name in ('synchronous_standby_names', 'synchronous_commit') or {unread}) files
      """
          .replace("{commit}", ServerSettingsSql.COMMIT)
          .replace("{why}", WHY)
          .replace("{unread}", FileSettingsSql.PARSE_ERROR);

  private static final String UNREAD =
      "select exists (select from pg_file_settings where %s)"
          .formatted(FileSettingsSql.PARSE_ERROR);

  /**
   * The synchronous replication settings of a server.
   *
   * @param names {@code synchronous_standby_names} from {@code ALTER SYSTEM}, or null
   * @param commit {@code synchronous_commit} from {@code ALTER SYSTEM}, or null
   * @param level the server-wide {@code synchronous_commit}
   */
  record Settings(@Nullable String names, @Nullable String commit, String level) {}

  static final String READ_ONLY = AlterSystem.statement("default_transaction_read_only", "on");

  private static final String IN_FORCE =
      "select %s or current_setting('default_transaction_read_only')::bool"
          .formatted(ServerSettingsSql.FENCED);

  private static final String AWAITED = "select current_setting('synchronous_standby_names')";

  private final NodeSql sql;

  ConfigurationFence(NodeSql sql) {
    this.sql = sql;
  }

  /** Returns how many sessions were ended, once the fence is in force. Safe to repeat. */
  int apply(Node node) throws NodeOperationException {
    sql.on(node, ConfigurationFence::settings);
    try {
      return sql.on(
          node,
          connection -> {
            write(connection, OptionalLong.empty());
            return putInForce(connection, END_SESSIONS, READ_ONLY, RELOAD);
          });
    } catch (NodeOperationException between) {
      // The fence may be partly applied, so a rollback must remove it.
      throw new NodeOperationException(false, between.reason(), between);
    }
  }

  /**
   * Waits for the reload, and returns the result of the last statement.
   *
   * @param first statements that end with {@link AlterSystem#RELOAD}
   */
  private static int putInForce(Connection connection, String last, String... first)
      throws SQLException {
    List<String> statements = new ArrayList<>(List.of(first));
    statements.addAll(AWAIT_TAKEN_UP);
    statements.add("select (%s), %s".formatted(last, TAKEN_UP));
    OptionalInt answer =
        NodeSql.roundTrip(
            connection,
            row -> row.getBoolean(2) ? OptionalInt.of(row.getInt(1)) : OptionalInt.empty(),
            statements.toArray(String[]::new));
    if (answer.isEmpty()) {
      throw new SQLException(text(connection, WHY_NOT_TAKEN_UP));
    }
    return answer.getAsInt();
  }

  /** Fails if the configuration files cannot be read. */
  static Settings settings(Connection connection) throws SQLException {
    return NodeSql.roundTrip(
        connection,
        row -> {
          if (row.getString(4) != null) {
            throw new SQLException(row.getString(4));
          }
          return new Settings(row.getString(1), row.getString(2), row.getString(3));
        },
        SETTINGS);
  }

  /**
   * Writes the synchronous settings. The caller then runs {@link #READ_ONLY} and {@link
   * AlterSystem#RELOAD}.
   *
   * @param term the term of a switchover, which requires every setting; empty for a best-effort
   *     fence
   */
  static boolean write(Connection connection, OptionalLong term) throws SQLException {
    Settings before = settings(connection);
    boolean waits = WAITS.contains(before.level());
    String commit = before.commit() == null ? UNSET : before.commit();
    // Save the previous value first, because the connection may fail in between.
    names(connection, before, waits ? null : commit, term);
    if (!waits && !waits(connection, term.isEmpty())) {
      names(connection, before, null, term);
    }
    return true;
  }

  private static void names(
      Connection connection, Settings before, @Nullable String commit, OptionalLong term)
      throws SQLException {
    String names = FencingStandbyNames.encode(before.names(), commit, term);
    if (!names.equals(before.names())) {
      AlterSystem.write(connection, "synchronous_standby_names", names);
    }
  }

  private static boolean waits(Connection connection, boolean lenient) throws SQLException {
    try {
      AlterSystem.write(connection, "synchronous_commit", "on");
      return true;
    } catch (SQLException refused) {
      if (lenient && FORBIDDEN.equals(refused.getSQLState())) {
        return false;
      }
      throw refused;
    }
  }

  static int endSessions(Connection connection) throws SQLException {
    return NodeSql.roundTrip(connection, row -> row.getInt(1), END_SESSIONS);
  }

  /**
   * Removes the fence; idempotent. If the fence never took effect, does not wait for the reload,
   * which a configuration error may prevent.
   */
  void remove(Node node) throws NodeOperationException {
    sql.on(
        node,
        connection -> {
          if (text(connection, IN_FORCE).equals("t")) {
            return makeWritable(connection) && putInForce(connection, "1", RELOAD) == 1;
          }
          return text(connection, UNREAD).equals("t") || makeWritable(connection);
        });
  }

  /** Restores the settings from before any fence or switchover. */
  private static boolean restoreSettings(Connection connection) throws SQLException {
    String names = settings(connection).names();
    if (names != null && FencingStandbyNames.isFencingValue(names)) {
      String commit = FencingStandbyNames.replacedCommit(names);
      if (commit != null) {
        AlterSystem.write(connection, "synchronous_commit", commit.equals(UNSET) ? null : commit);
      }
      AlterSystem.write(
          connection, "synchronous_standby_names", FencingStandbyNames.replaced(names));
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
    String closed = "select %s and not %s";
    if (text(
            connection,
            closed.formatted(
                ServerSettingsSql.READ_ONLY, ServerSettingsSql.HAS_READ_WRITE_OVERRIDE))
        .equals("t")) {
      AlterSystem.writeAndReload(connection, "default_transaction_read_only", "off");
    }
    return true;
  }

  /** Changes {@code synchronous_standby_names} unless it was changed concurrently. */
  void setSynchronousStandbys(Node node, String before, String names)
      throws NodeOperationException {
    sql.on(
        node,
        connection -> {
          String now = text(connection, AWAITED);
          if (!now.equals(before) && !now.equals(names)) {
            throw new SQLException(
                "synchronous_standby_names was changed to " + now + " in the meantime");
          }
          AlterSystem.write(connection, "synchronous_standby_names", names);
          return putInForce(connection, "1", RELOAD);
        });
  }
}
