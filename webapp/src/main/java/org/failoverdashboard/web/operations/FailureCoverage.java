package org.failoverdashboard.web.operations;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.failover.api.FailoverPrediction;
import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.failover.api.PredictionService.ScopedPrediction;
import org.failoverdashboard.failover.api.RegionComponents;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.moves.OutageEstimate;
import org.failoverdashboard.monitoring.api.gate.GateLeaseTimes;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * What one kind of failure would mean for a cluster now.
 *
 * @param failure the failure, for display
 * @param promotion whether a failover would start; null if the primary survives
 * @param automatic whether writes would resume without an operator
 * @param verified false if that depends on the unknown region of an instance
 * @param recovery what would happen, or what prevents it
 * @param outageMs the median of earlier failovers of this kind; null without one
 * @param lastProvedAt the start of the latest such failover; null if no recent incident is one
 */
public record FailureCoverage(
    FailureScope scope,
    String failure,
    @Nullable PromotionMode promotion,
    boolean automatic,
    boolean verified,
    String recovery,
    String dataLoss,
    String outage,
    @Nullable Long outageMs,
    @Nullable Instant lastProvedAt) {

  /**
   * @param components what runs at the failing site
   * @param incidents the cluster's incidents, newest first
   */
  static FailureCoverage assess(
      ScopedPrediction scoped, RegionComponents components, List<Incident> incidents) {
    FailureScope scope = scoped.scope();
    FailoverPrediction prediction = scoped.prediction();
    if (!prediction.losesPrimary()) {
      return withSurvivingPrimary(scoped, components);
    }
    Cluster cluster = prediction.cluster();
    PromotionForecast forecast = prediction.forecast();
    boolean losesSite = scope == FailureScope.REGION || scope == FailureScope.DOMAIN;
    Optional<String> lostComponent =
        findLostComponent(components, scope)
            .filter(_ -> losesSite && forecast.mode() != PromotionMode.ON_APPROVAL);
    PromotionMode promotion = lostComponent.isPresent() ? PromotionMode.MANUAL : forecast.mode();
    boolean manual = !promotion.startsByItself();
    String problem = promotion == PromotionMode.MANUAL ? "" : describeProblem(prediction);
    boolean automatic = !manual && problem.isEmpty();
    boolean verified = !losesSite || components.instancesElsewhere() > 0;
    List<Incident> evidenceIncidents =
        incidents.stream()
            .filter(it -> verified && CoverageEvidence.proves(it, scope, cluster))
            .toList();
    Long measuredMs = OutageEstimate.of(cluster.name(), automatic, evidenceIncidents).durationMs();
    String conditionSuffix =
        verified || manual
            ? ""
            : "; this needs Failover Dashboard in another region, so set FAILOVER_INSTANCE_REGION to confirm that";
    String outage =
        automatic
            ? describeOutage(failoverDelay(scope, prediction), measuredMs)
                + ReplayBacklog.outageClause(prediction.replayBacklogs())
            : "may last until the cause is fixed";
    return new FailureCoverage(
        scope,
        describeFailure(scoped),
        promotion,
        automatic,
        verified || manual,
        lostComponent.orElseGet(forecast::describe) + conditionSuffix + problem,
        describeDataLoss(prediction.decision().loss()),
        manual ? "until an operator acts" : outage,
        measuredMs,
        evidenceIncidents.isEmpty() ? null : evidenceIncidents.getFirst().startedAt());
  }

  private static String describeFailure(ScopedPrediction scoped) {
    return switch (scoped.scope()) {
      case PROCESS -> "PostgreSQL crashes";
      case HOST -> "The host is lost";
      case REGION -> "The region is lost";
      case DOMAIN -> "The " + scoped.site().label() + " is lost";
    };
  }

  private static FailureCoverage withSurvivingPrimary(
      ScopedPrediction scoped, RegionComponents components) {
    String writesWait = scoped.prediction().writesWait();
    return new FailureCoverage(
        scoped.scope(),
        describeFailure(scoped),
        null,
        writesWait == null,
        true,
        Objects.requireNonNullElse(writesWait, "the primary continues")
            + findLostComponent(components, scoped.scope())
                .map(it -> "; no failover could start, because " + it)
                .orElse(""),
        "nothing",
        writesWait == null ? "none" : "until a standby returns or an operator acts",
        null,
        null);
  }

  private static Optional<String> findLostComponent(
      RegionComponents components, FailureScope scope) {
    String place = scope == FailureScope.DOMAIN ? "that failure domain" : "that region";
    if (!components.instances().isEmpty()
        && components.instancesElsewhere() + components.instancesUnplaced() == 0) {
      return Optional.of("every Failover Dashboard instance runs in " + place);
    }
    return components.controlDatabase()
        ? Optional.of("the control database would be unavailable without " + place)
        : Optional.empty();
  }

  /** Returns why writes may not resume after the failover, as a suffix without a final period. */
  private static String describeProblem(FailoverPrediction prediction) {
    Finding caveat = prediction.forecast().caveat();
    if (caveat != null) {
      return ". " + caveat.consequence().replaceFirst("\\.$", "");
    }
    return prediction.writesWait() == null
        ? ""
        : ". Writes would then block: " + prediction.writesWait();
  }

  private static String describeDataLoss(@Nullable DataLoss loss) {
    if (loss == null) {
      return "unknown: no standby can be promoted";
    }
    if (loss instanceof DataLoss.Bounded bounded) {
      return "at most " + UnitFormat.bytes(bounded.limitBytes()) + " of WAL";
    }
    if (loss.isAtRisk()) {
      return "recent commits"
          + (loss.bytes() > 0 ? ", now " + UnitFormat.bytes(loss.bytes()) + " of WAL" : "");
    }
    return loss.isExcluded()
        ? "nothing committed synchronously"
        : "commits of " + String.join(", ", loss.exempt());
  }

  /**
   * The waits of the policy all start at the failure, so the longest one counts. The wait for the
   * lease gate follows them.
   */
  private static Duration failoverDelay(FailureScope scope, FailoverPrediction prediction) {
    Policy policy = prediction.cluster().policy();
    DataLoss loss = prediction.decision().loss();
    boolean unresponsive = scope != FailureScope.PROCESS;
    Duration policyDelay =
        Collections.max(
            List.of(
                Objects.requireNonNullElse(prediction.forecast().actsIn(), Duration.ZERO),
                unresponsive ? policy.silenceLimit() : Duration.ZERO,
                loss != null && loss.delaysFailover(unresponsive)
                    ? policy.dataLossDelay()
                    : Duration.ZERO));
    return loss instanceof DataLoss.Bounded
        ? policyDelay.plus(GateLeaseTimes.EXPIRY_WAIT)
        : policyDelay;
  }

  private static String describeOutage(Duration delay, @Nullable Long measuredMs) {
    if (measuredMs != null && measuredMs >= delay.toMillis()) {
      return "about " + UnitFormat.time(Duration.ofMillis(measuredMs)) + " (measured)";
    }
    return delay.isZero() ? "the promotion only" : UnitFormat.time(delay) + " plus the promotion";
  }
}
