package org.failoverdashboard.failover.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;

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

  private static boolean isStuck(FailoverPrediction failoverPrediction) {
    boolean hasPrimary =
        !failoverPrediction.losesPrimary()
            || failoverPrediction.forecast().mode() == PromotionMode.AUTOMATIC
            || isManaged(failoverPrediction);
    return !hasPrimary || failoverPrediction.writesWait() != null;
  }

  /** An external manager replaces a failed primary, unless it is paused or unresponsive. */
  private static boolean isManaged(FailoverPrediction failoverPrediction) {
    List<String> vetoingGuards =
        failoverPrediction.decision().vetoes().stream().map(GuardVeto::guard).toList();
    return (vetoingGuards.contains("managed-elsewhere")
            || vetoingGuards.contains("patroni")
            || vetoingGuards.contains("cloudnativepg"))
        && !vetoingGuards.contains("cloudnativepg-paused")
        && vetoingGuards.stream().noneMatch(guard -> guard.startsWith("patroni-"));
  }
}
