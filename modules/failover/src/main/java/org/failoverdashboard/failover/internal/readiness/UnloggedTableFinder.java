package org.failoverdashboard.failover.internal.readiness;

import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Finds databases with unlogged tables, which are not replicated. This needs one connection per
 * database, so it runs hourly in the background.
 */
final class UnloggedTableFinder {
  private static final String CHECK = "unlogged-tables";
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(10);
  private static final Duration REFRESH_INTERVAL = Duration.ofHours(1);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  /** One sign-in each. */
  private static final int MAX_DATABASES = 200;

  private static final int MAX_REPORTED_FAILURES = 5;

  private static final String DATABASES_SQL =
      """
      select datname, case when has_database_privilege(oid, 'connect') then ''
        else format('GRANT CONNECT ON DATABASE %I TO %I', datname, current_user) end
      from pg_database where datallowconn and not datistemplate and datconnlimit <> -2 order by datname
      """;

  private static final String COUNT_SQL =
      "select count(*)::text from pg_class where relpersistence = 'u' and relkind in ('r', 'm')";

  private record Database(String name, String missingGrant) {}

  private record Asked(List<Fact> found, String access, long nanos) {
    boolean isCurrent(String currentAccess, long now) {
      boolean complete = found.stream().noneMatch(it -> it.kind() == Kind.UNVERIFIED);
      return access.equals(currentAccess)
          && now - nanos <= (complete ? REFRESH_INTERVAL : RETRY_INTERVAL).toNanos();
    }
  }

  private final NodeConnections connections;
  private final ThreadFactory threads;
  private final Time time;
  private final Map<NodeId, Asked> lastScans = new ConcurrentHashMap<>();
  private final Set<NodeId> runningScans = ConcurrentHashMap.newKeySet();

  UnloggedTableFinder(NodeConnections connections, ThreadFactory threads, Time time) {
    this.connections = connections;
    this.threads = threads;
    this.time = time;
  }

  /**
   * Returns the result of the last scan, and starts another if it is outdated.
   *
   * @param access changes after a reload or a grant, which may admit the role to other databases
   */
  List<Fact> cachedFacts(Node primary, String access) {
    long now = time.nanoTime();
    Asked lastScan = lastScans.get(primary.id());
    if ((lastScan == null || !lastScan.isCurrent(access, now)) && runningScans.add(primary.id())) {
      threads
          .newThread(() -> {
            try {
              lastScans.put(primary.id(), new Asked(queryDatabases(primary), access, now));
            } finally {
              runningScans.remove(primary.id());
            }
          })
          .start();
    }
    return lastScan == null ? List.of() : lastScan.found();
  }

  private List<Fact> queryDatabases(Node primary) {
    List<Database> databases;
    try {
      databases =
          connections.withNewConnection(
              primary,
              QUERY_TIMEOUT,
              it ->
                  Sql.list(
                      it, DATABASES_SQL, row -> new Database(row.getString(1), row.getString(2))));
    } catch (SQLException failure) {
      return List.of(Fact.unverified(CHECK, Sql.errorSummary(failure), ""));
    }
    List<Fact> facts = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (Database database : databases.stream().limit(MAX_DATABASES).toList()) {
      try {
        inspect(database, primary).ifPresent(facts::add);
      } catch (SQLException failure) {
        failures.add("database " + database.name() + ": " + Sql.errorSummary(failure));
      }
    }
    failures.stream()
        .limit(MAX_REPORTED_FAILURES)
        .forEach(reason -> facts.add(Fact.unverified(CHECK, reason, "")));
    if (failures.size() > MAX_REPORTED_FAILURES) {
      facts.add(Fact.unverified(CHECK, failures.size() + " databases failed in total", ""));
    }
    if (databases.size() > MAX_DATABASES) {
      facts.add(
          Fact.unverified(
              CHECK, "only the first " + MAX_DATABASES + " databases are searched", ""));
    }
    return List.copyOf(facts);
  }

  private Optional<Fact> inspect(Database database, Node primary) throws SQLException {
    if (!database.missingGrant().isEmpty()) {
      return Optional.of(
          Fact.unverified(
              CHECK, "the role may not connect to every database", database.missingGrant()));
    }
    String count =
        connections.inDatabase(database.name(), primary, QUERY_TIMEOUT, it -> text(it, COUNT_SQL));
    return count.equals("0")
        ? Optional.empty()
        : Optional.of(new Fact(Kind.UNLOGGED, database.name(), count, ""));
  }
}
