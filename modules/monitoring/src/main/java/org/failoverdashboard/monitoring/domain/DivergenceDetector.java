package org.failoverdashboard.monitoring.domain;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Marks a standby as diverged if it has replayed beyond its primary. The mark stays when the
 * primary writes past that position, until the standby replays again or restarts.
 *
 * <p>Not thread-safe; {@link ClusterMonitor} calls it under its lock.
 */
final class DivergenceDetector {
  private record Lead(Lsn replayed, long atNanos) {}

  /** A standby that was probed after the primary is often ahead, so the next probe decides. */
  private final Map<NodeId, Lead> leads = new HashMap<>();

  /**
   * Returns the observations after a probe of the published primary.
   *
   * @param verifiesPrimary whether a standby's lead may instead show that the primary has lost data
   */
  ClusterObservations afterProbe(
      ClusterObservations observations,
      Predicate<NodeId> verifiesPrimary,
      long probeNanos,
      long nowNanos) {
    ServerState primary = observations.primary().flatMap(NodeObservations::current).orElse(null);
    if (primary == null || primary.inRecovery()) {
      leads.clear();
      return observations;
    }
    ClusterObservations result = observations;
    for (NodeObservations node : observations.others()) {
      NodeId id = node.node().id();
      Lead lead = leads.remove(id);
      ServerState standby = node.current().filter(it -> isComparable(it, primary)).orElse(null);
      if (standby == null || (standby.hasProvenHistory() && verifiesPrimary.test(id))) {
        continue;
      }
      TimelineProof proof = standby.timelineProof();
      if (standby.replayed().compareTo(primary.position()) > 0) {
        leads.put(id, new Lead(standby.replayed(), nowNanos));
        if (lead != null
            && probeNanos - lead.atNanos() > 0
            && lead.replayed().compareTo(primary.position()) > 0) {
          int recorded =
              proof == null || proof.status() == TimelineProof.Status.REPLAYED
                  ? standby.timeline()
                  : proof.recordedTimeline();
          result =
              result.withTimelineProof(
                  id,
                  new TimelineProof(TimelineProof.Status.DIVERGED, recorded, standby.replayed()));
        }
      } else if (proof != null
          && standby.hasDiverged()
          && standby.replayed().compareTo(proof.replayed()) > 0) {
        result = result.withTimelineProof(id, proof.with(TimelineProof.Status.REQUESTED));
      }
    }
    return result;
  }

  private static boolean isComparable(ServerState standby, ServerState primary) {
    return standby.inRecovery()
        && standby.timeline() == primary.timeline()
        && standby.systemIdentifier().equals(primary.systemIdentifier());
  }
}
