package org.failoverdashboard.failover.internal.servers;

import static org.failoverdashboard.failover.internal.servers.NodeSql.execute;
import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.core.domain.WaitForNobody;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.monitoring.api.sql.ServerSettings;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.postgres.SettingsFiles;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server from acknowledging anything, and lets it again.
 *
 * <p>Read-only by default tells clients at once that they are wrong here, but roles, databases and
 * sessions may turn it off, and it lets {@code COMMIT PREPARED} and, before 16, large objects pass
 * (PostgreSQL's utility.c, PreventCommandIfReadOnly, and be-fsstubs.c). So commits also wait for a
 * synchronous standby that does not exist, which holds whatever writes. Sessions that began before
 * are ended. Only who turns off both is still answered, or whose timeout ends the wait of {@code
 * COMMIT PREPARED}: {@link CatalogFence} takes that from roles and databases. A session that does
 * it itself, or commits to unlogged tables alone (xact.c, {@code RecordTransactionCommit}), is held
 * by nothing but a stopped server, and {@link FencedWriters} finds it out. To close its database to
 * new sessions would keep others from the new primary: libpq goes on to the next host only from a
 * server that says it is not ready (fe-connect.c, {@code PQconnectPoll}).
 */
final class Fence {
  /** The levels at which a commit waits for standbys (PostgreSQL manual, 19.5.1). */
  private static final Set<String> WAITS = Set.of("on", "remote_apply", "remote_write");

  /** insufficient_privilege. */
  private static final String FORBIDDEN = "42501";

  private static final String UNSET = "unset";

  /**
   * Observers' own sessions write nothing that counts. Whoever is still signing in has no role yet:
   * only a superuser could end that session (PostgreSQL's signalfuncs.c, {@code
   * pg_signal_backend}), and it reads the fence before its first command.
   */
  static final String CLIENTS =
      """
      backend_type = 'client backend' and pid <> pg_backend_pid() and usesysid is not null
        and not (usename = session_user and application_name = 'failover-dashboard')\
      """;

  /**
   * Logical replication's, which are named by their kind since 17, and those of the extensions that
   * {@link WaitForNobody#EVERY_SUBSCRIPTION} is about.
   */
  static final String APPLY_WORKERS =
      """
      (backend_type like 'logical replication%worker'
        or backend_type ~ '^(pglogical|spock) (apply|sync) ')\
      """;

  /** Those of superusers are ended by superusers only. */
  static final String MAY_BE_ENDED =
      """
      (current_setting('is_superuser')::bool
        or not exists (select from pg_roles where oid = usesysid and rolsuper))\
      """;

  private static final String END_SESSIONS =
      "select count(pg_terminate_backend(pid)) from pg_stat_activity where ((%s) or %s) and %s"
          .formatted(CLIENTS, APPLY_WORKERS, MAY_BE_ENDED);

  /**
   * Whether this session has taken up the settings since its transaction began, which it does
   * between two statements. A server does it before its sessions, from the same files (PostgreSQL's
   * postmaster.c, {@code process_pm_reload_request}), and no time is noted where a mistake in them
   * keeps every change from being made (guc.c, {@code ProcessConfigFileInternal}).
   */
  private static final String TAKEN_UP = "pg_conf_load_time() > now()";

  /** Milliseconds: most servers take one or two, and all together are a second. */
  private static final List<String> AWAIT_TAKEN_UP =
      Stream.of(1, 1, 1, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512)
          .map(pause -> "select pg_sleep(0.001 * %d) where not %s".formatted(pause, TAKEN_UP))
          .toList();

  private static final String WHY =
      """
      format('it takes up no changed setting, since it cannot read %s (%s): correct that, and reload',
        {place}, concat_ws(' ', error, name))\
      """
          .replace("{place}", SettingsFiles.PLACE);

  private static final String WHY_NOT_TAKEN_UP =
      """
      select coalesce((
        select {why} from pg_file_settings where {mistake} order by seqno limit 1),
        'it has not taken up its changed settings within a second')
      """
          .replace("{why}", WHY)
          .replace("{mistake}", SettingsFiles.HOLDS_ALL_UP);

  /** As {@code ALTER SYSTEM} wrote them: values from elsewhere come back once those are gone. */
  private static final String SETTINGS =
      """
      select max(setting) filter (where ours and name = 'synchronous_standby_names'),
             max(setting) filter (where ours and name = 'synchronous_commit'),
             {commit}, max({why}) filter (where {unread})
      from (select *, sourcefile like '%/postgresql.auto.conf' as ours from pg_file_settings
            where name in ('synchronous_standby_names', 'synchronous_commit') or {unread}) files
      """
          .replace("{commit}", ServerSettings.COMMIT)
          .replace("{why}", WHY)
          .replace("{unread}", SettingsFiles.UNREAD);

  private static final String UNREAD =
      "select exists (select from pg_file_settings where %s)".formatted(SettingsFiles.UNREAD);

  /**
   * What a server says of waiting for standbys.
   *
   * @param names {@code synchronous_standby_names} as stored by {@code ALTER SYSTEM}; null where it
   *     is not
   * @param commit {@code synchronous_commit} as stored by {@code ALTER SYSTEM}; null where it is
   *     not
   * @param level {@code synchronous_commit} of the server, whatever roles say
   */
  record Settings(@Nullable String names, @Nullable String commit, String level) {}

  static final String READ_ONLY = "alter system set default_transaction_read_only = on";
  static final String RELOAD = "select pg_reload_conf()";

  private static final String IN_FORCE =
      "select %s or current_setting('default_transaction_read_only')::bool"
          .formatted(ServerSettings.FENCED);

  private static final String AWAITED = "select current_setting('synchronous_standby_names')";

  private final NodeSql sql;

  Fence(NodeSql sql) {
    this.sql = sql;
  }

  /** Returns how many sessions were ended, once the fence is in force. Safe to repeat. */
  int raise(Node node) throws ServerException {
    sql.on(node, Fence::settings);
    try {
      return sql.on(
          node,
          connection -> {
            write(connection, OptionalLong.empty());
            return putInForce(connection, END_SESSIONS, READ_ONLY, RELOAD);
          });
    } catch (ServerException between) {
      // One that answered a moment before may have a half of it, which has to be lifted.
      throw new ServerException(false, between.reason(), between);
    }
  }

  /**
   * Returns the number that the last statement answers, once what was written counts.
   *
   * @param first which end with {@link #RELOAD}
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

  /** Fails where nobody can know what {@code ALTER SYSTEM} wrote. */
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
   * Writes what commits wait for. {@link #READ_ONLY} and {@link #RELOAD} come after it, so that all
   * is put in force together.
   *
   * @param term of a switchover, which needs all of it; empty for a fence, which takes what it can
   *     get
   */
  static boolean write(Connection connection, OptionalLong term) throws SQLException {
    Settings before = settings(connection);
    boolean waits = WAITS.contains(before.level());
    String commit = before.commit() == null ? UNSET : before.commit();
    // What is replaced is remembered before it is: the connection may end in between.
    names(connection, before, waits ? null : commit, term);
    if (!waits && !waits(connection, term.isEmpty())) {
      names(connection, before, null, term);
    }
    return true;
  }

  private static void names(
      Connection connection, Settings before, @Nullable String commit, OptionalLong term)
      throws SQLException {
    String names = WaitForNobody.insteadOf(before.names(), commit, term);
    if (!names.equals(before.names())) {
      put(connection, "synchronous_standby_names", names);
    }
  }

  private static boolean waits(Connection connection, boolean lenient) throws SQLException {
    try {
      execute(connection, "alter system set synchronous_commit = on");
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
   * Lets it take writes again. Safe to repeat. One that never came into force is only taken out of
   * the file: where that has a mistake, no reload takes effect until somebody mends it. And none
   * was written where the files cannot be read.
   */
  void lift(Node node) throws ServerException {
    sql.on(
        node,
        connection -> {
          if (text(connection, IN_FORCE).equals("t")) {
            return open(connection) && putInForce(connection, "1", RELOAD) == 1;
          }
          return text(connection, UNREAD).equals("t") || open(connection);
        });
  }

  /** Whatever fenced or quiesced it, in an earlier life too: it may take writes, once it can. */
  private static boolean lower(Connection connection) throws SQLException {
    String names = settings(connection).names();
    if (names != null && WaitForNobody.isIn(names)) {
      String commit = WaitForNobody.replacedCommit(names);
      if (commit != null) {
        put(connection, "synchronous_commit", commit.equals(UNSET) ? null : commit);
      }
      put(connection, "synchronous_standby_names", WaitForNobody.replaced(names));
    }
    execute(connection, "alter system reset default_transaction_read_only");
    execute(connection, RELOAD);
    return true;
  }

  /**
   * Lowers the fence of one that is to take writes, and may be read-only by its own file: a fence
   * writes over what said otherwise.
   */
  static boolean open(Connection connection) throws SQLException {
    lower(connection);
    String closed = "select %s and not %s";
    if (text(connection, closed.formatted(ServerSettings.READ_ONLY, ServerSettings.SOMEBODY_WRITES))
        .equals("t")) {
      execute(connection, "alter system set default_transaction_read_only = off");
      execute(connection, RELOAD);
    }
    return true;
  }

  /** Has commits wait for others than before, unless somebody else has changed that since. */
  void await(Node node, String before, String names) throws ServerException {
    sql.on(
        node,
        connection -> {
          String now = text(connection, AWAITED);
          if (!now.equals(before) && !now.equals(names)) {
            throw new SQLException("its commits wait for " + now + " by now");
          }
          put(connection, "synchronous_standby_names", names);
          return putInForce(connection, "1", RELOAD);
        });
  }

  private static void put(Connection connection, String name, @Nullable String value)
      throws SQLException {
    execute(
        connection,
        value == null
            ? "alter system reset " + name
            : "alter system set " + name + " = '" + NodeSql.escaped(connection, value) + "'");
  }
}
