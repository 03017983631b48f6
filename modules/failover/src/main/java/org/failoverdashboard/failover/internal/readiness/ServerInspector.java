package org.failoverdashboard.failover.internal.readiness;

import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.ServerInspection.Fact;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.failover.internal.servers.DataSize;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Collects the facts for the readiness checks from one server, with timeouts. */
final class ServerInspector {
  private static final Duration ONE_HOUR = Duration.ofHours(1);
  private static final Duration SIZE_MAX_AGE = Duration.ofMinutes(10);
  private static final Duration ENDS_SOON = Duration.ofDays(30);
  private static final Duration ANSWER = Duration.ofSeconds(3);

  /** The timeout while a failover or switchover may be waiting. */
  private static final Duration QUICK_ANSWER = Duration.ofMillis(500);

  /** What certificate a server showed, and when it was asked. */
  private record Certificate(Optional<ServerCertificate> shown, long askedNanos) {}

  private record Size(Optional<Long> bytes, long readNanos) {}

  private final Map<NodeId, Size> sizes = new ConcurrentHashMap<>();
  private final NodeConnections connections;
  private final MonitoringService monitors;
  private final UnloggedTableFinder unlogged;
  private final AlterSystemCheck settings;
  private final Time time;
  private final Map<NodeId, Certificate> certificates = new ConcurrentHashMap<>();

  ServerInspector(
      NodeConnections connections, MonitoringService monitors, ThreadFactory threads, Time time) {
    this.connections = connections;
    this.monitors = monitors;
    this.unlogged = new UnloggedTableFinder(connections, threads, time);
    this.settings = new AlterSystemCheck(connections, time);
    this.time = time;
  }

  /**
   * Inspects a node. Retries once if it responds to monitoring; otherwise uses the short timeout.
   */
  ServerInspection inspect(Node node, ClusterObserved seen) {
    if (isUnavailable(node, seen)) {
      return inspect(node, QUICK_ANSWER);
    }
    ServerInspection found = inspect(node, ANSWER);
    if (found.unanswered() && !isUnavailable(node, seen)) {
      found = inspect(node, ANSWER);
    }
    boolean mayBeCopied =
        node.id().equals(seen.observations().cluster().primary())
            && !seen.observations().others().isEmpty();
    return mayBeCopied && found.refusal() == null ? found.and(dataSize(node)) : found;
  }

  /** Cached, because the server reads the size of every file. */
  private List<Fact> dataSize(Node primary) {
    long now = time.nanoTime();
    sizes.values().removeIf(size -> now - size.readNanos() > SIZE_MAX_AGE.toNanos());
    Size size = sizes.get(primary.id());
    if (size == null) {
      size = new Size(DataSize.read(connections, primary), now);
      sizes.put(primary.id(), size);
    }
    return size.bytes().stream()
        .map(bytes -> new Fact(Kind.DATA_SIZE, bytes.toString(), "", ""))
        .toList();
  }

  /** Inspects with the short timeout, and skips a node that is known to have failed. */
  ServerInspection inspectQuickly(Node node, ClusterObserved seen) {
    return seen.observations()
        .node(node.id())
        .flatMap(NodeObservations::failure)
        .map(failed -> refused(node, "", failed.detail()))
        .orElseGet(() -> inspect(node, QUICK_ANSWER));
  }

  /** Tests ALTER SYSTEM on these servers; returns whether any result changed. */
  boolean testAlterSystem(List<ServerInspection> servers, Duration maxAge) {
    boolean changed = false;
    for (ServerInspection server : servers) {
      changed |= settings.runIfDue(server, maxAge);
    }
    return changed;
  }

  /** Returns the nodes that do not respond to monitoring. */
  static Set<NodeId> unavailableNodes(ClusterObserved seen) {
    return seen.observations().nodes().stream()
        .filter(node -> node.current().isEmpty())
        .map(node -> node.node().id())
        .collect(Collectors.toSet());
  }

  /** Uses the latest state, because the node may have failed during the inspection. */
  private boolean isUnavailable(Node node, ClusterObserved seen) {
    return unavailableNodes(monitors.cluster(seen.observations().cluster().id()).orElse(seen))
        .contains(node.id());
  }

  private ServerInspection inspect(Node node, Duration timeout) {
    try {
      ServerInspection found =
          connections.withNewConnection(
              node, timeout, session -> ReadinessQueries.ask(session, node));
      List<Fact> onlyThere = found.inRecovery() ? List.of() : unlogged.of(node);
      return found.and(certificate(node)).and(onlyThere).and(settings.of(node));
    } catch (SQLException refused) {
      String state = String.valueOf(refused.getSQLState());
      String message = String.valueOf(refused.getMessage()).lines().findFirst().orElse("");
      return refused(node, state, message);
    }
  }

  private static ServerInspection refused(Node node, String sqlState, String message) {
    return new ServerInspection(
        node, new ServerInspection.Refusal(sqlState, message), List.of(), List.of());
  }

  /** Asked now and then: certificates last for months. */
  private List<Fact> certificate(Node node) {
    long now = time.nanoTime();
    certificates.values().removeIf(asked -> now - asked.askedNanos() > ONE_HOUR.toNanos());
    Certificate asked = certificates.get(node.id());
    if (asked == null) {
      asked = new Certificate(ServerCertificate.of(node, ANSWER), now);
      certificates.put(node.id(), asked);
    }
    return asked.shown().stream().flatMap(shown -> facts(node, shown)).toList();
  }

  private Stream<Fact> facts(Node node, ServerCertificate shown) {
    String day = shown.end().truncatedTo(ChronoUnit.DAYS).toString();
    return Stream.concat(
        shown.end().isBefore(time.now().plus(ENDS_SOON))
            ? Stream.of(new Fact(Kind.CERTIFICATE, day, "", ""))
            : Stream.empty(),
        shown.named()
            ? Stream.empty()
            : Stream.of(new Fact(Kind.OTHER_HOST, node.replicationAddress().host(), "", "")));
  }
}
