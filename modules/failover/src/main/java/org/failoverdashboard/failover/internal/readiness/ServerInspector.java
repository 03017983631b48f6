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
import org.failoverdashboard.core.readiness.Inspection;
import org.failoverdashboard.core.readiness.Inspection.Fact;
import org.failoverdashboard.core.readiness.Inspection.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.time.Time;

/** Collects the facts for the readiness checks from one server, with timeouts. */
final class ServerInspector {
  private static final Duration ONE_HOUR = Duration.ofHours(1);
  private static final Duration ENDS_SOON = Duration.ofDays(30);
  private static final Duration ANSWER = Duration.ofSeconds(3);

  /** The timeout while a failover or switchover may be waiting. */
  private static final Duration QUICK_ANSWER = Duration.ofMillis(500);

  /** What certificate a server showed, and when it was asked. */
  private record Certificate(Optional<ServerCertificate> shown, long askedNanos) {}

  private final NodeConnections connections;
  private final ClusterWatches watches;
  private final UnloggedTables unlogged;
  private final SettingTrials settings;
  private final Time time;
  private final Map<NodeId, Certificate> certificates = new ConcurrentHashMap<>();

  ServerInspector(
      NodeConnections connections, ClusterWatches watches, ThreadFactory threads, Time time) {
    this.connections = connections;
    this.watches = watches;
    this.unlogged = new UnloggedTables(connections, threads, time);
    this.settings = new SettingTrials(connections, time);
    this.time = time;
  }

  /**
   * Inspects a node. Retries once if it responds to monitoring; otherwise uses the short timeout.
   */
  Inspection inspect(Node node, ClusterObserved seen) {
    if (isAway(node, seen)) {
      return inspect(node, QUICK_ANSWER);
    }
    Inspection found = inspect(node, ANSWER);
    return found.unanswered() && !isAway(node, seen) ? inspect(node, ANSWER) : found;
  }

  /** Inspects with the short timeout, and skips a node that is known to have failed. */
  Inspection inspectQuickly(Node node, ClusterObserved seen) {
    return seen.observations()
        .node(node.id())
        .flatMap(NodeObservations::failure)
        .map(failed -> refused(node, "", failed.detail()))
        .orElseGet(() -> inspect(node, QUICK_ANSWER));
  }

  /** Tests ALTER SYSTEM on these servers; returns whether any result changed. */
  boolean trySettings(List<Inspection> servers, Duration maxAge) {
    boolean changed = false;
    for (Inspection server : servers) {
      changed |= settings.tend(server, maxAge);
    }
    return changed;
  }

  /** Returns the nodes that do not respond to monitoring. */
  static Set<NodeId> away(ClusterObserved seen) {
    return seen.observations().nodes().stream()
        .filter(node -> node.current().isEmpty())
        .map(node -> node.node().id())
        .collect(Collectors.toSet());
  }

  /** Uses the latest state, because the node may have failed during the inspection. */
  private boolean isAway(Node node, ClusterObserved seen) {
    return away(watches.cluster(seen.observations().cluster().id()).orElse(seen))
        .contains(node.id());
  }

  private Inspection inspect(Node node, Duration patience) {
    try {
      Inspection found =
          connections.afresh(node, patience, session -> ReadinessQuestions.ask(session, node));
      List<Fact> onlyThere = found.inRecovery() ? List.of() : unlogged.of(node);
      return found.and(certificate(node)).and(onlyThere).and(settings.of(node));
    } catch (SQLException refused) {
      String state = String.valueOf(refused.getSQLState());
      String message = String.valueOf(refused.getMessage()).lines().findFirst().orElse("");
      return refused(node, state, message);
    }
  }

  private static Inspection refused(Node node, String sqlState, String message) {
    return new Inspection(node, new Inspection.Refusal(sqlState, message), List.of(), List.of());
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
