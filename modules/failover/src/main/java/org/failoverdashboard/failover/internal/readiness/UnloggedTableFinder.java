package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Condition.Input;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Finds unlogged tables with data, which a promotion empties. It connects only to the databases
 * that roles.sql finds such files in, or else to all. It runs in the background and before a
 * switchover.
 */
final class UnloggedTableFinder {

  private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(10);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

  /** Leaves a requested switchover time to start before it expires. */
  private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(20);

  /** One sign-in each. */
  private static final int MAX_DATABASES = 200;

  private static final int MAX_REPORTED_FAILURES = 5;
  private static final int MAX_NAMED_TABLES = 10;

  private static final String DATABASES_SQL =
      """
      select datname, case when has_database_privilege(oid, 'connect') then ''
        else format('GRANT CONNECT ON DATABASE %I TO %I', datname, current_user) end
      from pg_database where datallowconn and not datistemplate and datconnlimit <> -2 {filter}
      order by datname
      """;

  private static final String TABLES_SQL =
      """
      select oid::regclass::text from pg_class
      where case when relpersistence = 'u' and relkind in ('r', 'm') then pg_relation_size(oid) > 0 end
      order by 1
      """;

  /**
   * @param hasData whether its files show that an unlogged table has data
   */
  private record Database(String name, String missingGrant, boolean hasData) {}

  private record Scan(List<Fact> found, String access, long nanos) {}

  private final NodeConnections connections;
  private final ThreadFactory threads;
  private final Time time;
  private final Map<NodeId, Scan> lastScans = new ConcurrentHashMap<>();
  private final Set<NodeId> runningScans = ConcurrentHashMap.newKeySet();

  UnloggedTableFinder(NodeConnections connections, ThreadFactory threads, Time time) {
    this.connections = connections;
    this.threads = threads;
    this.time = time;
  }

  /** Returns whether the fact comes from a scan. */
  static boolean isResult(Fact fact) {
    return fact.kind() == Kind.UNLOGGED
        || (fact.kind() == Kind.UNVERIFIED && fact.input() == Input.UNLOGGED_TABLES);
  }

  /**
   * Returns the result of the last scan, and starts another if it is outdated.
   *
   * @param access changes after a reload or a grant, which may admit the role to other databases
   */
  List<Fact> cachedFacts(Node primary, String access) {
    Scan last = lastScans.get(primary.id());
    boolean current =
        last != null
            && last.access().equals(access)
            && time.nanoTime() - last.nanos() <= REFRESH_INTERVAL.toNanos();
    if (!current && runningScans.add(primary.id())) {
      threads
          .newThread(() -> {
            try {
              scan(primary, access, () -> false);
            } finally {
              runningScans.remove(primary.id());
            }
          })
          .start();
    }
    return last == null ? List.of() : last.found();
  }

  /**
   * Scans at once.
   *
   * @param primaryFailed ends the scan, because the supervisor cannot fail over while it waits
   */
  List<Fact> currentFacts(Node primary, BooleanSupplier primaryFailed) {
    Scan last = lastScans.get(primary.id());
    long startNanos = time.nanoTime();
    return scan(
        primary,
        last == null ? "" : last.access(),
        () ->
            primaryFailed.getAsBoolean() || time.nanoTime() - startNanos > SCAN_TIMEOUT.toNanos());
  }

  private List<Fact> scan(Node primary, String access, BooleanSupplier stop) {
    long startNanos = time.nanoTime();
    Scan scan = new Scan(queryDatabases(primary, stop), access, startNanos);
    lastScans.merge(
        primary.id(), scan, (stored, _) -> stored.nanos() - startNanos > 0 ? stored : scan);
    return scan.found();
  }

  private List<Fact> queryDatabases(Node primary, BooleanSupplier stop) {
    List<Database> databases;
    try {
      databases =
          retryOnce(
              () ->
                  connections.withNewConnection(
                      primary, QUERY_TIMEOUT, UnloggedTableFinder::listDatabases),
              stop);
    } catch (SQLException failure) {
      return List.of(Fact.unverified(Input.UNLOGGED_TABLES, Sql.errorSummary(failure), ""));
    }
    List<Fact> facts = new ArrayList<>();
    List<Fact> failures = new ArrayList<>();
    for (int i = 0; i < databases.size(); i++) {
      Database database = databases.get(i);
      Optional<Fact> result =
          i < MAX_DATABASES && !stop.getAsBoolean()
              ? inspect(database, primary, stop)
              : Optional.of(
                  Fact.unverified(
                      Input.UNLOGGED_TABLES,
                      "the scan ended at its limit of time or databases",
                      ""));
      if (result.filter(it -> it.kind() == Kind.UNVERIFIED).isEmpty()) {
        result.ifPresent(facts::add);
      } else if (database.hasData()) {
        facts.add(new Fact(Kind.UNLOGGED, database.name(), "", ""));
      } else {
        result.ifPresent(failures::add);
      }
    }
    failures.stream().distinct().limit(MAX_REPORTED_FAILURES).forEach(facts::add);
    if (failures.size() > MAX_REPORTED_FAILURES) {
      facts.add(
          Fact.unverified(
              Input.UNLOGGED_TABLES, failures.size() + " databases failed in total", ""));
    }
    return List.copyOf(facts);
  }

  private static List<Database> listDatabases(Connection connection) throws SQLException {
    String filter =
        RolesFunctions.callOrBody(connection, "unlogged_databases")
            .map(query -> "and oid in (" + query + ")")
            .orElse("");
    return Sql.list(
        connection,
        DATABASES_SQL.replace("{filter}", filter),
        row -> new Database(row.getString(1), row.getString(2), !filter.isEmpty()));
  }

  private Optional<Fact> inspect(Database database, Node primary, BooleanSupplier stop) {
    if (!database.missingGrant().isEmpty()) {
      return Optional.of(
          Fact.unverified(
              Input.UNLOGGED_TABLES,
              "the role may not connect to every database",
              database.missingGrant()));
    }
    List<String> tables;
    try {
      tables =
          retryOnce(
              () ->
                  connections.inDatabase(
                      database.name(),
                      primary,
                      QUERY_TIMEOUT,
                      it -> Sql.list(it, TABLES_SQL, row -> row.getString(1))),
              stop);
    } catch (SQLException failure) {
      return Optional.of(
          Fact.unverified(
              Input.UNLOGGED_TABLES,
              "database " + database.name() + ": " + Sql.errorSummary(failure),
              ""));
    }
    String names =
        String.join(", ", tables.stream().limit(MAX_NAMED_TABLES).toList())
            + (tables.size() > MAX_NAMED_TABLES
                ? " and " + (tables.size() - MAX_NAMED_TABLES) + " more"
                : "");
    return tables.isEmpty()
        ? Optional.empty()
        : Optional.of(new Fact(Kind.UNLOGGED, database.name(), names, ""));
  }

  /** A link that loses packets is a reason to switch over. */
  private static <T> T retryOnce(SqlErrors.Query<T> query, BooleanSupplier stop)
      throws SQLException {
    try {
      return query.run();
    } catch (SQLException failure) {
      if (!AlterSystemCheck.isInterrupted(failure) || stop.getAsBoolean()) {
        throw failure;
      }
      return query.run();
    }
  }
}
