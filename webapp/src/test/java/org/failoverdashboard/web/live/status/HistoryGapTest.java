package org.failoverdashboard.web.live.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.web.live.status.DegradedComponents.HistoryGap;
import org.junit.jupiter.api.Test;

class HistoryGapTest {
  private static final Instant NOW = Instant.parse("2026-11-24T12:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);

  private final HistoryGap gap = new HistoryGap();

  @Test
  void reportsNoGapWhenNoHistoryWasLost() {
    assertThat(gap.update(0, 0, NOW)).isEmpty();
  }

  @Test
  void reportsGapUntilOneHourAfterLastLoss() {
    assertThat(gap.update(0, 1_200, NOW))
        .hasValueSatisfying(degraded ->
            assertThat(degraded.reason())
                .contains("gap: 1,200 samples were lost")
                .contains("12:00:00Z"));
    gap.update(3, 1_200, NOW.plus(HOUR));

    assertThat(gap.update(3, 1_200, NOW.plus(HOUR).plusSeconds(3_599)))
        .hasValueSatisfying(degraded ->
            assertThat(degraded.reason())
                .contains("3 events and 1,200 samples")
                .contains("13:00:00Z"));
    assertThat(gap.update(3, 1_200, NOW.plus(HOUR).plus(HOUR))).isEmpty();
  }
}
