package org.failoverdashboard.failover.internal.clients;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.ClientRouting.Endpoint;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Finds out which server answers at the address that applications use. */
record AddressProbe(
    ClusterId cluster, Endpoint endpoint, CancelProbe cancels, RoutingContext context) {
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration DIAGNOSIS_TIMEOUT = Duration.ofMillis(500);

  /**
   * Returns whether this many new connections in a row reach the node.
   *
   * @throws SQLException if the test is impossible, which says nothing about the route
   */
  boolean reaches(Node node, int connections, Duration timeout) throws SQLException {
    Credentials login = login();
    if (login != null) {
      return IntStream.range(0, connections).allMatch(_ -> loginProblem(node, login).isEmpty());
    }
    return context
        .connections()
        .withNewConnection(
            node, SESSION_TIMEOUT, session -> cancelsReach(session, connections, timeout));
  }

  private boolean cancelsReach(Connection session, int connections, Duration timeout)
      throws SQLException {
    try {
      for (int i = 0; i < connections; i++) {
        if (!cancels.reaches(session, timeout)) {
          return false;
        }
      }
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new SQLException("the instance is stopping", interrupted);
    }
  }

  /** Describes where connections go instead of to the primary. */
  String explain(Node primary) throws SQLException {
    Credentials login = login();
    if (login != null) {
      return loginProblem(primary, login).orElse(describe(primary, primary));
    }
    return cancels
        .connectionFailure()
        .or(() ->
            context.nodes(cluster).stream()
                .filter(it -> it.current().isPresent())
                .map(NodeObservations::node)
                .filter(this::isReached)
                .findFirst()
                .map(node -> describe(node, primary)))
        .orElse(
            "connections reach another server. If the address belongs to a pooler, give the check a login");
  }

  private boolean isReached(Node node) {
    try {
      return reaches(node, 1, DIAGNOSIS_TIMEOUT);
    } catch (SQLException unavailable) {
      return false;
    }
  }

  private Optional<String> loginProblem(Node primary, Credentials login) {
    try {
      Optional<Node> reached = context.identifyServer(cluster, endpoint.address(), login);
      return reached.isEmpty()
          ? Optional.of("connections reach a server outside this cluster")
          : reached
              .filter(node -> !node.id().equals(primary.id()))
              .map(node -> describe(node, primary));
    } catch (SQLException failure) {
      return Optional.of("the login fails (" + RoutingContext.describe(failure) + ")");
    }
  }

  private static String describe(Node reached, Node primary) {
    return reached.id().equals(primary.id())
        ? "only some connections reach " + primary.name()
        : "connections reach " + reached.name() + " instead of " + primary.name();
  }

  private @Nullable Credentials login() throws SQLException {
    String user = endpoint.user();
    try {
      return user == null
          ? null
          : new Credentials(
              user,
              context.inventory().clientSecret(cluster, endpoint.secretId()),
              endpoint.database());
    } catch (MissingSecretException missing) {
      throw new SQLException(missing.getMessage(), missing);
    }
  }
}
