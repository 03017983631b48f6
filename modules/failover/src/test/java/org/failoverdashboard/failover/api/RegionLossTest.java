package org.failoverdashboard.failover.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RegionLossTest {
  private static final String BLOCKED_WRITES_REASON =
      "commits would wait for 2 synchronous standbys and have 1";

  @Test
  void blockedWritesNeedOperatorEvenIfPrimarySurvives() {
    assertThat(
            RegionLoss.of(
                "eu",
                List.of(
                    prediction("replaced", true, PromotionMode.AUTOMATIC, null),
                    prediction(
                        "replaced-and-waiting",
                        true,
                        PromotionMode.AUTOMATIC,
                        BLOCKED_WRITES_REASON),
                    prediction("attempted", true, PromotionMode.ATTEMPTED, null),
                    prediction("refused", true, PromotionMode.MANUAL, null),
                    prediction("managed", true, PromotionMode.MANUAL, null, "managed-elsewhere"),
                    prediction("degraded", false, PromotionMode.MANUAL, null),
                    prediction("alone", false, PromotionMode.MANUAL, BLOCKED_WRITES_REASON))))
        .isEqualTo(
            new RegionLoss(
                "eu", 5, 2, List.of("alone", "attempted", "refused", "replaced-and-waiting")));
  }

  private static FailoverPrediction prediction(
      String name,
      boolean losesPrimary,
      PromotionMode mode,
      @Nullable String blockedWritesReason,
      String... guards) {
    List<GuardVeto> vetoes =
        List.of(guards).stream().map(guard -> new GuardVeto(guard, "", "")).toList();
    return new FailoverPrediction(
        new Cluster(
            new ClusterId(new UUID(0, 1)), name, Policy.DEFAULT, List.of(), 1, null, false, 1),
        losesPrimary,
        new PromotionForecast(
            new Decision(
                "rule",
                DecisionOutcome.REFUSE,
                "",
                null,
                List.of(),
                null,
                vetoes,
                List.of(),
                List.of()),
            mode,
            null,
            null),
        blockedWritesReason,
        List.of());
  }
}
