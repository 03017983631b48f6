package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.web.live.UpdateThrottle.MetricsBandwidthBudget;
import org.junit.jupiter.api.Test;

class NumbersBudgetTest {
  private static final long NANOS_PER_MS = 1_000_000;

  private final MetricsBandwidthBudget budget = new MetricsBandwidthBudget();

  @Test
  void fewBrowsersGetAllMetricsTenTimesASecond() {
    budget.markSent(0);

    assertThat(budget.allows(99 * NANOS_PER_MS)).isFalse();
    assertThat(budget.remainingNanos(0, 3)).isEqualTo(100 * NANOS_PER_MS);
    assertThat(budget.maxNodes(100 * NANOS_PER_MS, 3)).isGreaterThan(1_000);
  }

  @Test
  void thousandBrowsersGetPartialMetricsOnceASecond() {
    budget.markSent(0);

    assertThat(budget.remainingNanos(0, 1_000)).isEqualTo(1_000 * NANOS_PER_MS);
    assertThat(budget.maxNodes(100 * NANOS_PER_MS, 1_000)).isEqualTo(10);
    assertThat(budget.maxNodes(1_000 * NANOS_PER_MS, 1_000)).isEqualTo(100);
  }

  @Test
  void unusedBudgetIsCapped() {
    budget.markSent(0);

    assertThat(budget.maxNodes(60_000 * NANOS_PER_MS, 1_000)).isEqualTo(100);
  }

  @Test
  void everyRoundAllowsAtLeastOneNodeUpdate() {
    budget.markSent(0);

    assertThat(budget.maxNodes(NANOS_PER_MS, 1_000_000)).isEqualTo(1);
  }
}
