package org.failoverdashboard.web.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.PromotionForecast;
import org.failoverdashboard.core.api.PromotionForecast.PromotionMode;
import org.failoverdashboard.core.api.Site;
import org.failoverdashboard.failover.api.FailoverPrediction;
import org.failoverdashboard.failover.api.FailureScope;
import org.failoverdashboard.failover.api.PredictionService.ScopedPrediction;
import org.failoverdashboard.failover.api.RegionComponents;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureCoverageTest {
  private static final Decision BOUNDED =
      new Decision(
          "fail-over",
          DecisionOutcome.FAIL_OVER,
          "",
          null,
          List.of(),
          new DataLoss.Bounded(2_048, 16 << 20),
          List.of(),
          List.of(),
          List.of());

  /** Only a primary that is known to have stopped gets the time to restart. */
  @ParameterizedTest
  @CsvSource({"DOMAIN, 7.2 s plus the promotion", "PROCESS, 22.2 s plus the promotion"})
  void boundedLossStatesItsLimitAndTheWaitForTheLease(FailureScope scope, String outage) {
    Policy policy =
        Policy.DEFAULT
            .with(PolicyField.SILENCE_LIMIT_MS, 5_000)
            .with(PolicyField.DATA_LOSS_DELAY_MS, 20_000);
    Cluster cluster =
        new Cluster(new ClusterId(new UUID(0, 1)), "orders", policy, List.of(), 0, null, false, 0);
    var forecast = new PromotionForecast(BOUNDED, PromotionMode.AUTOMATIC, null, null);
    var prediction = new FailoverPrediction(cluster, true, forecast, null, List.of());

    FailureCoverage coverage =
        FailureCoverage.assess(
            new ScopedPrediction(scope, Site.ofRegion("eu"), prediction),
            new RegionComponents(List.of(), 2, 0, false, false),
            List.of());

    assertThat(coverage.automatic()).isTrue();
    assertThat(coverage.dataLoss()).isEqualTo("at most 16.0 MB of WAL");
    assertThat(coverage.outage()).isEqualTo(outage);
  }

  @Test
  void decisionStatesTheLimit() {
    assertThat(DecisionItem.of(BOUNDED))
        .returns(16L << 20, DecisionItem::lossLimitBytes)
        .returns(false, DecisionItem::lossExcluded);
  }
}
