package org.failoverdashboard.failover.internal.clients;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClientProblem.Cause;
import org.failoverdashboard.failover.api.ClientPaths.PoolerStatus;
import org.failoverdashboard.failover.internal.clients.PgBouncerConsole.Database;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.ClientRouting.Pooler;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Connects to one pooler and observes its state and route. Not thread-safe, unless a method says
 * otherwise.
 */
final class PoolerProbe {
  static final String GLOBAL_PAUSE = "all its databases are paused or suspended";

  private static final Duration ROUTE_INTERVAL = Duration.ofSeconds(30);
  private static final Duration ROUTE_RETRY = Duration.ofSeconds(3);

  private final ClusterId cluster;
  private final Pooler pooler;
  private final RoutingContext context;
  private volatile String password = "";
  private @Nullable PgBouncerConsole console;
  private @Nullable Node routedTo;
  private @Nullable String routeError;
  private long routeTestedNanos;

  PoolerProbe(ClusterId cluster, Pooler pooler, RoutingContext context) {
    this.cluster = cluster;
    this.pooler = pooler;
    this.context = context;
    this.routeTestedNanos = context.after(ROUTE_INTERVAL.negated());
  }

  /** Returns a connection that stays open, because PgBouncer logs every login. */
  PgBouncerConsole console() throws SQLException {
    if (console == null) {
      console = connect();
    }
    return console;
  }

  /** Opens another connection. Any thread may call this. */
  PgBouncerConsole connect() throws SQLException {
    try {
      // A pooler that is removed while paused still needs its last password.
      if (context.inventory().clientRouting(cluster).poolers().contains(pooler)) {
        password = context.inventory().clientSecret(cluster, pooler.secretId());
      }
    } catch (MissingSecretException missing) {
      throw new SQLException(missing.getMessage(), missing);
    }
    return new PgBouncerConsole(pooler, password, context.inventory().tls());
  }

  void disconnect() {
    if (console != null) {
      console.close();
      console = null;
    }
  }

  List<ClientProblem> configurationProblems(List<Database> databases) throws SQLException {
    return PoolerRules.problems(pooler, databases, console().settings(), nodes());
  }

  PoolerStatus inspect() {
    String address = pooler.address().toString();
    try {
      List<Database> databases = console().databases();
      List<ClientProblem> problems = new ArrayList<>(configurationProblems(databases));
      boolean paused = databases.stream().anyMatch(Database::paused);
      PgBouncerConsole.Clients clients = console().clients();
      boolean stalled =
          !paused
              && clients.waiting() > 0
              && databases.stream().allMatch(it -> it.connections() == 0);
      if ((stalled || console().reportsState()) && console().isGloballyPaused()) {
        paused = true;
        problems.add(new ClientProblem(Cause.POOLER_PAUSED, address, GLOBAL_PAUSE));
      }
      Node primary = context.primary(cluster).orElse(null);
      if (primary != null
          && !paused
          && !databases.isEmpty()
          && context.acceptsWrites(cluster, primary)) {
        routeProblem(primary, databases).ifPresent(problems::add);
      }
      return new PoolerStatus(
          address,
          pooler.databases(),
          paused,
          clients.active(),
          clients.waiting(),
          routedTo == null ? null : routedTo.name(),
          problems);
    } catch (SQLException error) {
      disconnect();
      return new PoolerStatus(
          address,
          pooler.databases(),
          false,
          null,
          null,
          null,
          List.of(
              new ClientProblem(
                  Cause.POOLER_UNAVAILABLE, address, RoutingContext.describe(error))));
    }
  }

  private Optional<ClientProblem> routeProblem(Node primary, List<Database> databases) {
    Duration interval = primary.equals(routedTo) ? ROUTE_INTERVAL : ROUTE_RETRY;
    boolean due =
        pooler.configFile() != null || context.passed(routeTestedNanos + interval.toNanos());
    if (due ? leadsTo(primary, databases) : primary.equals(routedTo)) {
      return Optional.empty();
    }
    String address = pooler.address().toString();
    return Optional.of(
        routeError != null
            ? new ClientProblem(Cause.POOLER_UNVERIFIED, address, routeError)
            : new ClientProblem(
                Cause.POOLER_MISROUTED,
                address,
                "it leads to "
                    + (routedTo == null
                        ? "a server that is not in the inventory"
                        : routedTo.name())));
  }

  /** Whether the last test identified a node. */
  boolean isRouteKnown() {
    return routedTo != null;
  }

  /** Tests whether new server connections of all these databases reach the node. */
  boolean leadsTo(Node node, List<Database> databases) {
    routeTestedNanos = context.time().nanoTime();
    routeError = null;
    routedTo = null;
    Set<String> tested = new HashSet<>();
    try {
      for (Database database : databases) {
        if (tested.add(database.host() + ":" + database.port())) {
          routedTo = destination(database).orElse(null);
          if (!node.equals(routedTo)) {
            return false;
          }
        }
      }
      return true;
    } catch (SQLException error) {
      routedTo = null;
      routeError = RoutingContext.describe(error);
      return false;
    }
  }

  /**
   * Behind a proxy, the start time identifies a server. It needs no privilege and is independent of
   * address translation.
   */
  private Optional<Node> destination(Database database) throws SQLException {
    Optional<Node> direct = nodes().stream().filter(database::pointsAt).findFirst();
    if (direct.isPresent() || pooler.configFile() != null) {
      return direct;
    }
    HostPort proxy =
        PoolerRules.proxy(pooler, database)
            .orElseThrow(() ->
                new SQLException(
                    "it connects to %s:%d; declare that address as its proxy"
                        .formatted(database.host(), database.port())));
    try (Connection server =
        PgBouncerConsole.connect(
            proxy,
            new Credentials(pooler.user(), password, database.target()),
            context.inventory().tls(),
            Map.of())) {
      Instant started =
          Sql.one(
              server,
              "select pg_catalog.pg_postmaster_start_time()",
              row -> row.getObject(1, OffsetDateTime.class).toInstant());
      return context.nodes(cluster).stream()
          .filter(node ->
              node.lastKnown().filter(state -> state.startedAt().equals(started)).isPresent())
          .map(NodeObservations::node)
          .findFirst();
    }
  }

  private List<Node> nodes() {
    return context.inventory().cluster(cluster).map(Cluster::nodes).orElse(List.of());
  }
}
