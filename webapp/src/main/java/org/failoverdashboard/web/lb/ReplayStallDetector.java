package org.failoverdashboard.web.lb;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LagAnalysis;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Detects nodes that have stopped replaying the WAL of a writable primary. It compares successive
 * agent checks, so only time that this instance has observed counts.
 */
@SingletonBean
final class ReplayStallDetector {
  /** A nearly idle primary can leave a record partly written for 15 s. */
  private static final Duration LIMIT = Duration.ofSeconds(25);

  /** By default, PostgreSQL resolves a recovery conflict after 30 s, and spares other sessions. */
  private static final Duration CONFLICT_LIMIT = Duration.ofSeconds(35);

  /**
   * @param replayed null for a node that is no responding standby
   */
  private record Stall(long term, @Nullable Lsn replayed, long sinceNanos, long checkedNanos) {
    boolean continues(Stall earlier) {
      return term == earlier.term
          && Objects.equals(replayed, earlier.replayed)
          && checkedNanos - earlier.checkedNanos < LIMIT.toNanos();
    }

    Stall since(Stall earlier) {
      return new Stall(term, replayed, earlier.sinceNanos, checkedNanos);
    }
  }

  private final Map<NodeId, Stall> stalls = new ConcurrentHashMap<>();
  private final Time time;

  @Inject
  ReplayStallDetector(Time time) {
    this.time = time;
  }

  /** Records the node's replay position, and returns whether it has stood still for too long. */
  boolean check(ClusterView cluster, NodeView node) {
    if (cluster.nodes().stream().noneMatch(it -> RoutingDecision.serves(it) && trails(node, it))) {
      stalls.remove(node.id());
      return false;
    }
    long now = time.nanoTime();
    Stall stall =
        stalls.merge(
            node.id(),
            new Stall(cluster.term(), node.lagBytes() == null ? null : node.replayed(), now, now),
            (earlier, latest) -> latest.continues(earlier) ? latest.since(earlier) : latest);
    LagAnalysis analysis = node.lagAnalysis();
    boolean conflict = analysis != null && analysis.cause() == LagCause.BLOCKING_SESSION;
    return now - stall.sinceNanos() >= (conflict ? CONFLICT_LIMIT : LIMIT).toNanos();
  }

  /** A standby that only this instance cannot reach still has a WAL sender on the primary. */
  private static boolean trails(NodeView node, NodeView primary) {
    Long lagBytes = node.lagBytes();
    if (lagBytes != null) {
      return lagBytes > 0 || !Objects.equals(node.timeline(), primary.timeline());
    }
    return switch (node.state()) {
      case FENCED, STRAY -> true;
      case DOWN -> node.sender() == null;
      default -> false;
    };
  }
}
