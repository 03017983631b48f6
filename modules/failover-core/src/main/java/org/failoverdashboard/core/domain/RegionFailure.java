package org.failoverdashboard.core.domain;

import java.util.Objects;
import java.util.function.Predicate;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Predicts the snapshot after the failure of a region. */
public final class RegionFailure {
  private RegionFailure() {}

  /**
   * Returns the snapshot after the loss of a region's nodes, instances and group members.
   *
   * @param snapshot with one vote for each running instance
   */
  public static DecisionSnapshot of(
      InstallationLayout layout, DecisionSnapshot snapshot, String region) {
    return ofNodes(layout.withoutRegion(snapshot, region), region);
  }

  /** Returns a copy in which every node of a region has just failed and all instances agree. */
  public static DecisionSnapshot ofNodes(DecisionSnapshot snapshot, String region) {
    ClusterObservations observations = snapshot.observations();
    Predicate<NodeObservations> inRegion = node -> node.node().region().equals(region);
    DecisionSnapshot remainingSnapshot = snapshot.withoutNodes(inRegion);
    if (observations.primary().filter(inRegion).isPresent()) {
      return remainingSnapshot.withDeadPrimary(
          observations, "assuming that region " + region + " fails now");
    }
    return observations.nodes().stream().anyMatch(inRegion)
        ? withStandbysLost(remainingSnapshot, region)
        : remainingSnapshot;
  }

  /**
   * Diagnoses the loss of a region's standbys. A healthy primary continues unless too few
   * synchronous standbys remain; any other diagnosis is kept.
   */
  private static DecisionSnapshot withStandbysLost(DecisionSnapshot snapshot, String region) {
    return switch (snapshot.diagnosis().kind()) {
      case HEALTHY, DEGRADED -> {
        NodeId primary = Objects.requireNonNull(snapshot.cluster().primary());
        Diagnosis newDiagnosis =
            SynchronousQuorumCheck.whyPrimaryWaits(snapshot, primary)
                .map(shortfall ->
                    new Diagnosis(
                        Diagnosis.Kind.COMMITS_STALLED,
                        primary,
                        "no write would be acknowledged without region %s: commits %s"
                            .formatted(region, shortfall)))
                .orElseGet(() ->
                    new Diagnosis(
                        Diagnosis.Kind.DEGRADED,
                        primary,
                        "the primary would keep running without its standbys in " + region));
        yield snapshot.withDiagnosis(newDiagnosis);
      }
      case COMMITS_STALLED,
          WRITES_STALLED,
          PRIMARY_SUSPECTED,
          PRIMARY_UNREACHABLE,
          PRIMARY_REJECTING,
          PRIMARY_DEAD,
          NO_PRIMARY,
          FOLLOWING,
          TWO_PRIMARIES,
          UNKNOWN ->
          snapshot;
    };
  }
}
