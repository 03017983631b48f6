package org.failoverdashboard.failover.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.failoverdashboard.core.api.Condition.Trait;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.core.readiness.ReadinessTable;

/**
 * The predicted impact of a region failure.
 *
 * @param losing how many clusters would lose their primary
 * @param replaced how many of those would fail over automatically and accept writes
 * @param needAction the names of the others, and of clusters whose commits would block
 */
public record RegionLoss(
    String region,
    long losing,
    long replaced,
    @JsonProperty("need_somebody") List<String> needAction) {
  public RegionLoss {
    needAction = List.copyOf(needAction);
  }

  public static RegionLoss of(String region, List<FailoverPrediction> affectedClusters) {
    List<FailoverPrediction> primaryLosses =
        affectedClusters.stream().filter(FailoverPrediction::losesPrimary).toList();
    return new RegionLoss(
        region,
        primaryLosses.size(),
        primaryLosses.stream().filter(failoverPrediction -> !isStuck(failoverPrediction)).count(),
        affectedClusters.stream()
            .filter(RegionLoss::isStuck)
            .map(failoverPrediction -> failoverPrediction.cluster().name())
            .sorted()
            .toList());
  }

  /** Returns whether the cluster would accept no writes until an operator acts. */
  public static boolean isStuck(FailoverPrediction failoverPrediction) {
    boolean hasPrimary =
        !failoverPrediction.losesPrimary()
            || failoverPrediction.forecast().mode() == PromotionMode.AUTOMATIC
            || isManaged(failoverPrediction);
    return !hasPrimary || failoverPrediction.writesWait() != null;
  }

  /** An external manager replaces a failed primary, unless it is paused. */
  private static boolean isManaged(FailoverPrediction failoverPrediction) {
    List<GuardVeto> vetoes = failoverPrediction.decision().vetoes();
    return vetoes.stream()
            .anyMatch(it -> ReadinessTable.hasTrait(it.guard(), Trait.MANAGER_FAILS_OVER))
        && vetoes.stream()
            .noneMatch(it -> ReadinessTable.hasTrait(it.guard(), Trait.MANAGER_PAUSED));
  }
}
