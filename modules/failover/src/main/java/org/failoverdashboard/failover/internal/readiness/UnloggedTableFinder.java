package org.failoverdashboard.failover.internal.readiness;

import static org.failoverdashboard.failover.internal.servers.NodeSql.text;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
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
  private static final Logger LOG = System.getLogger(UnloggedTableFinder.class.getName());
  private static final Duration REFRESH_INTERVAL = Duration.ofHours(1);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  /** One sign-in each. */
  private static final int MAX_DATABASES = 20;

  private static final String DATABASES_SQL =
      """
      select coalesce(string_agg(datname, '/'), '') from (
        select datname::text as datname from pg_database where datallowconn and not datistemplate
          and has_database_privilege(oid, 'connect') order by datname limit %d) them\
      """
          .formatted(MAX_DATABASES);

  private static final String COUNT_SQL =
      "select count(*)::text from pg_class where relpersistence = 'u' and relkind in ('r', 'm')";

  private record Asked(List<Fact> found, long nanos) {}

  private final NodeConnections connections;
  private final ThreadFactory threads;
  private final Time time;
  private final Map<NodeId, Asked> lastScans = new ConcurrentHashMap<>();

  UnloggedTableFinder(NodeConnections connections, ThreadFactory threads, Time time) {
    this.connections = connections;
    this.threads = threads;
    this.time = time;
  }

  /** What was found last; begins to ask again when that is long ago. */
  List<Fact> cachedFacts(Node primary) {
    long now = time.nanoTime();
    Asked lastScan = lastScans.get(primary.id());
    List<Fact> cachedFacts = lastScan == null ? List.of() : lastScan.found();
    if (lastScan == null || now - lastScan.nanos() > REFRESH_INTERVAL.toNanos()) {
      lastScans.put(primary.id(), new Asked(cachedFacts, now));
      threads
          .newThread(() -> lastScans.put(primary.id(), new Asked(queryDatabases(primary), now)))
          .start();
    }
    return cachedFacts;
  }

  private List<Fact> queryDatabases(Node primary) {
    List<Fact> facts = new ArrayList<>();
    try {
      String databaseNames =
          connections.withNewConnection(primary, QUERY_TIMEOUT, it -> text(it, DATABASES_SQL));
      for (String database : databaseNames.split("/")) {
        String tableCount = countUnloggedTables(database, primary);
        if (!tableCount.equals("0")) {
          facts.add(new Fact(Kind.UNLOGGED, database, tableCount, ""));
        }
      }
    } catch (SQLException failure) {
      LOG.log(Level.DEBUG, "databases of {0}: {1}", primary.name(), failure.getMessage());
    }
    return List.copyOf(facts);
  }

  /** pg_hba.conf may allow access to only some databases. */
  private String countUnloggedTables(String database, Node primary) {
    try {
      return connections.inDatabase(database, primary, QUERY_TIMEOUT, it -> text(it, COUNT_SQL));
    } catch (SQLException failure) {
      LOG.log(Level.DEBUG, "{0} of {1}: {2}", database, primary.name(), failure.getMessage());
      return "0";
    }
  }
}
