package org.failoverdashboard.core.supervise.rejoin;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Keeps connections free for a rejoin that commits are waiting for. A blocked commit keeps its
 * connection even after its client has given up. Without this, those commits take every connection,
 * pg_rewind cannot log in, and they wait forever.
 *
 * <p>Only the supervisor thread calls it.
 */
public final class RewindConnections {
  /** The applications compete for the connections that become free. */
  private static final int FREE_CONNECTIONS = 10;

  private static final Duration INTERVAL = Duration.ofMillis(500);

  private final SupervisorContext context;
  private long nextAttemptNanos;
  private @Nullable Long reportedStall;

  public RewindConnections(SupervisorContext context) {
    this.context = context;
    this.nextAttemptNanos = context.nanoTime();
  }

  /**
   * @param rejoining the nodes whose rejoin command this instance runs
   */
  public void reconcile(DecisionSnapshot snapshot, Set<NodeId> rejoining) {
    NodeObservations primary = snapshot.primary().orElse(null);
    if (primary == null || primary.writes().waitingSinceNanos() == null) {
      return;
    }
    if (snapshot.diagnosis().kind() != Diagnosis.Kind.COMMITS_STALLED
        || snapshot.cluster().paused()
        || !context.leadership().leading()
        || context.nanoTime() - nextAttemptNanos < 0
        || snapshot.observations().others().stream()
            .noneMatch(
                it -> rejoining.contains(it.node().id()) && RejoinSchedule.isReachable(it))) {
      return;
    }
    try {
      if (context.servers().freeConnections(primary.node(), FREE_CONNECTIONS) > 0
          && !Objects.equals(reportedStall, primary.writes().waitingSinceNanos())) {
        reportedStall = primary.writes().waitingSinceNanos();
        context
            .emitter()
            .write(
                snapshot.cluster().name(),
                "cluster.waiting_commits_terminated",
                context.instance(),
                null,
                "%s is running out of connections, so its oldest waiting commits are terminated until the rejoin ends"
                    .formatted(primary.node().name()),
                Map.of("node", primary.node().name()));
      }
    } catch (NodeOperationException error) {
      context.errors().failed("free connections for a rejoin", error);
    }
    nextAttemptNanos = context.nanoTime() + INTERVAL.toNanos();
  }
}
