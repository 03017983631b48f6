package org.failoverdashboard.web.operations;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.failover.api.FailoverPrediction;
import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.failover.api.RegionComponents;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.moves.OutageEstimate;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * What one kind of failure would mean for a cluster now.
 *
 * @param failure the failure, for display
 * @param automatic whether writes would resume without an operator
 * @param verified false if that depends on the unknown region of an instance
 * @param recovery what would happen, or what prevents it
 * @param outageMs the median of earlier failovers of this kind; null without one
 * @param lastProvedAt the start of the latest such failover; null if no recent incident is one
 */
public record FailureCoverage(
    FailureScope scope,
    String failure,
    boolean automatic,
    boolean verified,
    String recovery,
    String dataLoss,
    String outage,
    @Nullable Long outageMs,
    @Nullable Instant lastProvedAt) {

  /**
   * @param components what runs in the primary's region
   * @param incidents the cluster's incidents, newest first
   */
  static FailureCoverage assess(
      FailureScope scope,
      FailoverPrediction prediction,
      FailoverVerdict verdict,
      RegionComponents components,
      List<Incident> incidents) {
    Cluster cluster = prediction.cluster();
    Optional<String> obstacle =
        findLostComponent(components)
            .filter(_ ->
                scope == FailureScope.REGION
                    && verdict.state() == FailoverVerdict.FailoverState.READY)
            .or(() -> findObstacle(prediction, verdict));
    boolean verified = scope != FailureScope.REGION || components.instancesElsewhere() > 0;
    List<Incident> evidenceIncidents =
        incidents.stream()
            .filter(it -> verified && CoverageEvidence.proves(it, scope, cluster))
            .toList();
    Long measuredMs =
        OutageEstimate.of(cluster.name(), obstacle.isEmpty(), evidenceIncidents).durationMs();
    String conditionSuffix =
        verified
            ? ""
            : " if Failover Dashboard runs in another region; set FAILOVER_INSTANCE_REGION to confirm that";
    return new FailureCoverage(
        scope,
        switch (scope) {
          case PROCESS -> "PostgreSQL crashes";
          case HOST -> "The host is lost";
          case REGION -> "The region is lost";
        },
        obstacle.isEmpty(),
        verified || obstacle.isPresent(),
        obstacle.orElseGet(() ->
            prediction.decision().bestCandidate().map(it -> it.node().name()).orElse("a standby")
                + " is promoted"
                + conditionSuffix),
        describeDataLoss(prediction.decision().loss()),
        obstacle.isPresent()
            ? "until an operator acts"
            : describeOutage(failoverDelay(scope, prediction), measuredMs)
                + ReplayBacklog.outageClause(prediction.replayBacklogs()),
        measuredMs,
        evidenceIncidents.isEmpty() ? null : evidenceIncidents.getFirst().startedAt());
  }

  private static Optional<String> findLostComponent(RegionComponents components) {
    if (!components.instances().isEmpty()
        && components.instancesElsewhere() + components.instancesUnplaced() == 0) {
      return Optional.of("every Failover Dashboard instance runs in that region");
    }
    return components.controlDatabase()
        ? Optional.of("the control database would be unavailable without that region")
        : Optional.empty();
  }

  private static Optional<String> findObstacle(
      FailoverPrediction prediction, FailoverVerdict verdict) {
    if (verdict.state() != FailoverVerdict.FailoverState.READY) {
      return Optional.of("the cluster is not ready for failover");
    }
    return prediction.failsOver()
        ? Optional.ofNullable(prediction.writesWait())
            .map(reason -> "writes would block: " + reason)
        : Optional.of(prediction.decision().reason());
  }

  private static String describeDataLoss(@Nullable DataLoss loss) {
    if (loss == null) {
      return "unknown: no standby can be promoted";
    }
    if (loss.isAtRisk()) {
      return "recent commits"
          + (loss.bytes() > 0 ? ", now " + UnitFormat.bytes(loss.bytes()) + " of WAL" : "");
    }
    return loss.isExcluded()
        ? "nothing committed synchronously"
        : "commits of " + String.join(", ", loss.exempt());
  }

  /** The waits of the policy all start at the failure, so the longest one counts. */
  private static Duration failoverDelay(FailureScope scope, FailoverPrediction prediction) {
    Policy policy = prediction.cluster().policy();
    DataLoss loss = prediction.decision().loss();
    return Collections.max(
        List.of(
            Objects.requireNonNullElse(prediction.actsIn(), Duration.ZERO),
            scope == FailureScope.PROCESS ? Duration.ZERO : policy.silenceLimit(),
            loss == null || loss.isExcluded() ? Duration.ZERO : policy.dataLossDelay()));
  }

  private static String describeOutage(Duration delay, @Nullable Long measuredMs) {
    if (measuredMs != null && measuredMs >= delay.toMillis()) {
      return "about " + UnitFormat.time(Duration.ofMillis(measuredMs)) + " (measured)";
    }
    return delay.isZero() ? "the promotion only" : UnitFormat.time(delay) + " plus the promotion";
  }
}
