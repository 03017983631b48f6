package org.failoverdashboard.core.domain;

import java.util.Objects;
import java.util.function.Predicate;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Predicts the snapshot after the failure of a region or failure domain. */
public final class RegionFailure {
  private RegionFailure() {}

  /**
   * Returns the snapshot after the loss of a site's nodes, instances and group members.
   *
   * @param snapshot with one vote for each running instance
   */
  public static DecisionSnapshot of(
      InstallationLayout layout, DecisionSnapshot snapshot, Site site) {
    return ofNodes(layout.without(snapshot, site), site);
  }

  /** Returns a copy in which every node of a site has just failed and all instances agree. */
  public static DecisionSnapshot ofNodes(DecisionSnapshot snapshot, Site site) {
    ClusterObservations observations = snapshot.observations();
    Predicate<NodeObservations> inRegion = node -> site.holds(node.node());
    DecisionSnapshot remainingSnapshot = snapshot.withoutNodes(inRegion);
    if (observations.primary().filter(inRegion).isPresent()) {
      return remainingSnapshot.withDeadPrimary(
          observations, "assuming that " + site.label() + " fails now");
    }
    return observations.nodes().stream().anyMatch(inRegion)
        ? withStandbysLost(remainingSnapshot, site)
        : remainingSnapshot;
  }

  /**
   * Diagnoses the loss of a site's standbys. A healthy primary continues unless too few synchronous
   * standbys remain; any other diagnosis is kept.
   */
  private static DecisionSnapshot withStandbysLost(DecisionSnapshot snapshot, Site site) {
    return switch (snapshot.diagnosis().kind()) {
      case HEALTHY, DEGRADED -> {
        NodeId primary = Objects.requireNonNull(snapshot.cluster().primary());
        Diagnosis newDiagnosis =
            SynchronousQuorumCheck.whyPrimaryWaits(snapshot, primary)
                .map(shortfall ->
                    new Diagnosis(
                        Diagnosis.Kind.COMMITS_STALLED,
                        primary,
                        "no write would be acknowledged without %s: commits %s"
                            .formatted(site.label(), shortfall)))
                .orElseGet(() ->
                    new Diagnosis(
                        Diagnosis.Kind.DEGRADED,
                        primary,
                        "the primary would keep running without its standbys in " + site.label()));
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
