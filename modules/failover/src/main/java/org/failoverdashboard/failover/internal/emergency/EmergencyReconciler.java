package org.failoverdashboard.failover.internal.emergency;

import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Upholds emergency failovers during the outage, also after a restart, and hands them to the
 * control database when it returns.
 */
@SingletonBean
final class EmergencyReconciler {
  private static final Duration STATUS_DELAY = Duration.ofSeconds(30);

  private final EmergencyContext context;
  private final EmergencyStore store;
  private volatile long availableNanos;
  private volatile long renewedNanos;

  @Inject
  EmergencyReconciler(EmergencyContext context, EmergencyStore store) {
    this.context = context;
    this.store = store;
    this.availableNanos = context.time().nanoTime();
    this.renewedNanos = availableNanos - STATUS_DELAY.toNanos();
  }

  @Produces
  PeriodicTask task() {
    return new PeriodicTask(
            "reconcile-emergency-failovers", Duration.ofMillis(250), this::reconcile)
        .atStartup()
        .triggeredBy(PeriodicTask.Trigger.VIRTUAL_THREAD);
  }

  Duration outageDuration() {
    return Duration.ofNanos(context.time().nanoTime() - availableNanos);
  }

  /**
   * The status of a silent database changes only when a statement times out, so an outage counts
   * from the last lease renewal. An instance that stays out of the election has only the status.
   */
  private void recordAvailability() {
    long now = context.time().nanoTime();
    if (context.leadership().reachesDatabase()) {
      renewedNanos = now;
      availableNanos = now;
    } else if (context.isDatabaseAvailable() && now - renewedNanos >= STATUS_DELAY.toNanos()) {
      availableNanos = now;
    }
  }

  private void reconcile() throws IOException, SQLException {
    recordAvailability();
    for (ClusterId cluster :
        context.journal().all().stream().map(EmergencyRecord::cluster).distinct().toList()) {
      ClusterObserved observed = context.monitoring().cluster(cluster).orElse(null);
      Lock lock = context.journal().lockOf(cluster);
      if (observed != null && observed.observations().complete() && lock.tryLock()) {
        try {
          if (context.isDatabaseAvailable() && !context.inventory().isLocalCopy()) {
            handOver(observed.observations());
          } else {
            uphold(observed.observations());
          }
        } finally {
          lock.unlock();
        }
      }
    }
  }

  /** A pending promotion can complete at any time, so its candidate counts as the primary too. */
  private void uphold(ClusterObservations observations) throws IOException {
    ClusterId cluster = observations.cluster().id();
    for (EmergencyRecord entry : context.journal().of(cluster)) {
      if (entry.isPromotionPending()
          && candidate(entry, observations)
              .filter(EmergencyFailoverService::streamsAgain)
              .isPresent()) {
        context.journal().save(entry.with(EmergencyRecord.Stage.CANCELED));
      }
    }
    EmergencyRecord entry =
        context.journal().of(cluster).reversed().stream()
            .filter(it -> it.isPublished() || it.isPromotionPending())
            .findFirst()
            .orElse(null);
    context
        .monitoring()
        .setEmergencyPrimary(cluster, entry == null ? null : entry.steps().candidate());
    if (entry == null) {
      return;
    }
    if (entry.isPromotionPending()
        || candidate(entry, observations).filter(NodeObservations::acceptsWrites).isPresent()) {
      writableFormerPrimary(entry, observations)
          .filter(node -> isReplaced(node, entry, observations) && !node.node().maintenance())
          .ifPresent(node -> fence(observations.cluster(), node.node()));
    }
  }

  private void fence(Cluster cluster, Node node) {
    try {
      NodeOperations.PermanentFenceResult result =
          context.servers(cluster.id()).fencePermanently(node);
      context
          .emitter()
          .write(
              cluster.name(),
              "cluster.stray_primary_fenced",
              Actor.rule("stray-primary"),
              null,
              node.name() + " returned as a primary: fenced, " + result.describe(),
              Map.of(
                  "node",
                  node.name(),
                  "rule",
                  "stray-primary",
                  "sessions",
                  result.sessions(),
                  "closed",
                  result.closed(),
                  "open",
                  result.open()));
      context.freshSnapshot(cluster);
    } catch (NodeOperationException failure) {
      context.snapshots().notFenced(node.id(), failure.reason());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The leader's rules deal with the standbys of an attempt that chose no candidate. */
  private void handOver(ClusterObservations observations) throws IOException, SQLException {
    Cluster cluster = observations.cluster();
    List<EmergencyRecord> entries = context.journal().of(cluster.id());
    for (EmergencyRecord entry : entries) {
      NodeObservations candidate = candidate(entry, observations).orElse(null);
      if (candidate != null && (entry.isPublished() || candidate.acceptsWrites())) {
        boolean contested =
            writableFormerPrimary(entry, observations)
                .filter(node -> !isReplaced(node, entry, observations))
                .isPresent();
        store.adopt(entry, cluster, candidate.node(), age(entry), contested);
      } else if (candidate != null) {
        store.recordUnfinished(entry, cluster, candidate.node(), age(entry));
      }
    }
    // The leader resumes a failover once its entry is gone, and must then see the recorded primary.
    context.monitoring().setEmergencyPrimary(cluster.id(), null);
    for (EmergencyRecord entry : entries) {
      context.journal().remove(entry);
    }
  }

  private static Optional<NodeObservations> candidate(
      EmergencyRecord entry, ClusterObservations observations) {
    return Optional.ofNullable(entry.steps().candidate()).flatMap(observations::node);
  }

  private static Optional<NodeObservations> writableFormerPrimary(
      EmergencyRecord entry, ClusterObservations observations) {
    return observations
        .node(entry.former().node())
        .filter(NodeObservations::acceptsWrites)
        .filter(node ->
            node.current()
                .filter(state ->
                    state.timeline() <= entry.former().timeline()
                        && state.systemIdentifier().equals(entry.former().systemIdentifier()))
                .isPresent());
  }

  /**
   * A primary that never stopped was only isolated, and may have served clients all along. It is
   * replaced anyway if the operator has approved leaving it.
   */
  private boolean isReplaced(
      NodeObservations node, EmergencyRecord entry, ClusterObservations observations) {
    return entry.isApproved(observations.cluster())
        || node.current()
            .filter(state ->
                Duration.between(state.startedAt(), state.serverClock()).compareTo(age(entry)) < 0)
            .isPresent();
  }

  private Duration age(EmergencyRecord entry) {
    return Duration.between(entry.startedAt(), context.time().now());
  }
}
