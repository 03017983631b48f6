package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.failover.domain.ScheduleDecision.Window;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleDecisionTest {
  @ParameterizedTest
  @CsvSource({
    "AHEAD,        ,         , 0, false,",
    "AHEAD, no room,         , 0, false,",
    "AHEAD,        , ann left, 9999, false,",
    "OPEN,         ,         , 0, true,",
    "OPEN,  no room,         , 0, false,",
    "OPEN,         , ann left, 9, false,",
    "OPEN,  no room, ann left, 10, false, ann left",
    "OVER,         ,         , 0, false, no leader instance started it within its window",
    "OVER,  no room,         , 0, false, its window has ended: no room",
    "OVER,  no room, ann left, 0, false, its window has ended: ann left",
  })
  void submitsSwitchoverWithinWindowAndCancelsItAfterwards(
      Window window,
      @Nullable String obstacle,
      @Nullable String denialReason,
      long seconds,
      boolean submit,
      @Nullable String cancelReason) {
    assertThat(ScheduleDecision.of(window, obstacle, denialReason, Duration.ofSeconds(seconds)))
        .isEqualTo(new ScheduleDecision(cancelReason, submit));
  }
}
