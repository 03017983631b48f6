package org.failoverdashboard.failover.internal.readiness;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.MutedReload;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.readiness.HostCheck;
import org.failoverdashboard.core.readiness.HostCheck.Status;
import org.failoverdashboard.core.readiness.HostCheck.Subject;
import org.failoverdashboard.core.readiness.HostFacts;
import org.failoverdashboard.core.readiness.LoginChecks;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Tests over SQL whether the standbys can log in to each other, where no host check does. The
 * standby opens a second connection with its own {@code primary_conninfo}, so its stream and the
 * primary's commits are not affected.
 */
final class ReplicationLoginCheck {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(20);
  private static final Duration MAX_AGE = Duration.ofMinutes(15);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(8);
  private static final String PROGRAM_FAILED_SQLSTATE = "38000";

  /** As a WAL receiver connects, but under a name that cannot confirm commits. */
  private static final Map<String, String> TEST_OPTIONS =
      Map.of(
          "dbname", "replication",
          "application_name", "failover-dashboard",
          "connect_timeout", "4");

  private record Login(NodeId standby, NodeId source, HostPort address) {
    Login(Node standby, Node source) {
      this(standby.id(), source.id(), source.replicationAddress());
    }
  }

  /**
   * @param servers changes when either server restarts or reloads
   */
  private record Result(Status status, List<Fact> servers, long nanos) {}

  private final NodeConnections connections;
  private final ParallelExecutor executor;
  private final Time time;
  private final Map<Login, Result> results = new ConcurrentHashMap<>();

  ReplicationLoginCheck(NodeConnections connections, ParallelExecutor executor, Time time) {
    this.connections = connections;
    this.executor = executor;
    this.time = time;
  }

  /** Adds the results for the running standbys whose login the host checks have not tested. */
  HostFacts addTo(HostFacts hosts, ClusterObservations cluster) {
    List<Node> standbys =
        cluster.others().stream()
            .filter(it -> it.current().isPresent())
            .map(NodeObservations::node)
            .toList();
    List<HostCheck> checks = new ArrayList<>(hosts.checks());
    for (Node standby : standbys) {
      for (Node source : standbys) {
        Result result = results.get(new Login(standby, source));
        if (result != null
            && result.status() != Status.UNVERIFIED
            && !isOlderThan(result, MAX_AGE)
            && HostCheck.streamingLogin(hosts.checks(), standby, source).isEmpty()) {
          String detail =
              result.status() == Status.FAILED ? "its PostgreSQL log has the error" : "";
          checks.add(
              new HostCheck(
                  standby.name(), Subject.STREAMING_LOGIN, source.name(), result.status(), detail));
        }
      }
    }
    return new HostFacts(hosts.managed(), checks);
  }

  /** Runs the tests that are older than {@code maxAge}, and returns whether a result changed. */
  boolean runIfDue(
      Cluster cluster, List<ServerInspection> servers, HostFacts hosts, Duration maxAge)
      throws InterruptedException {
    results.values().removeIf(result -> isOlderThan(result, MAX_AGE));
    Map<Node, ServerInspection> standbys =
        servers.stream()
            .filter(it -> it.inRecovery() && it.all(Kind.RECEIVER).findAny().isPresent())
            .collect(Collectors.toMap(ServerInspection::node, it -> it));
    List<ServerInspection> sources =
        standbys.values().stream().filter(it -> LoginChecks.needsLogins(cluster, it)).toList();
    if (standbys.size() < 2 || sources.isEmpty()) {
      return false;
    }
    ParallelExecutor.Task<Boolean> testSources =
        node -> {
          boolean changed = false;
          for (ServerInspection source : sources) {
            if (HostCheck.streamingLogin(hosts.checks(), node, source.node()).isPresent()) {
              results.remove(new Login(node, source.node()));
            } else if (!source.node().equals(node)) {
              changed |= runIfDue(Objects.requireNonNull(standbys.get(node)), source, maxAge);
            }
          }
          return changed;
        };
    return executor.begin(standbys.keySet(), testSources).await().containsValue(true);
  }

  private boolean runIfDue(ServerInspection standby, ServerInspection source, Duration maxAge) {
    Login login = new Login(standby.node(), source.node());
    List<Fact> servers =
        Stream.concat(standby.all(Kind.DATABASE), source.all(Kind.DATABASE)).toList();
    Result last = results.get(login);
    if (last != null
        && last.servers().equals(servers)
        && !isOlderThan(last, maxAge)
        && !(last.status() == Status.FAILED && isOlderThan(last, RETRY_INTERVAL))) {
      return false;
    }
    try {
      Status status =
          connections.withNewConnection(
              standby.node(), QUERY_TIMEOUT, session -> test(session, login.address()));
      results.put(login, new Result(status, servers, time.nanoTime()));
      return status != (last == null ? Status.UNVERIFIED : last.status());
    } catch (SQLException _) {
      // The next readiness check retries. The last result holds until it expires.
      return false;
    }
  }

  private boolean isOlderThan(Result result, Duration age) {
    return time.nanoTime() - result.nanos() > age.toNanos();
  }

  /** Lets the connected standby log in to the source. */
  private static Status test(Connection standby, HostPort source) throws SQLException {
    Optional<String> testSql = RolesFunctions.callOrBody(standby, "test_login");
    if (testSql.isEmpty()) {
      return Status.UNVERIFIED;
    }
    ConnectionString upstream =
        ConnectionString.parse(NodeSql.text(standby, "show primary_conninfo"));
    // One service file cannot refer to another.
    if (upstream.addresses().isEmpty() || upstream.value("service").isPresent()) {
      return Status.UNVERIFIED;
    }
    if (upstream.hasPassword()) {
      Sql.execute(standby, MutedReload.MUTE_SESSION_SQL);
    }
    Sql.call(
        standby,
        "select set_config('failover_dashboard.login', ?, false)",
        upstream.withStandby(source).formatAsService("test", TEST_OPTIONS));
    try {
      Sql.execute(standby, testSql.get());
    } catch (SQLException failure) {
      if (!PROGRAM_FAILED_SQLSTATE.equals(failure.getSQLState())) {
        throw failure;
      }
      return Status.FAILED;
    }
    return NodeSql.text(standby, "show failover_dashboard.login").equals("passed")
        ? Status.PASSED
        : Status.UNVERIFIED;
  }
}
