package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.internal.playback.HistoryQueryLimiter;
import org.junit.jupiter.api.Test;

class HistoryQueryLimiterTest {
  private final HistoryQueryLimiter limiter = new HistoryQueryLimiter(2, Duration.ZERO);

  @Test
  void rejectsQueryWhenNoPermitIsFree() {
    limiter.with(() ->
        limiter.with(() -> {
          assertThatThrownBy(() -> limiter.with(() -> "too many"))
              .isInstanceOf(HistoryUnavailableException.class)
              .hasMessageContaining("Try again");
          return "two";
        }));
  }

  @Test
  void releasesPermitOnSuccessAndFailure() {
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() ->
              limiter.with(() -> {
                throw new IllegalStateException("broken");
              }))
          .hasMessage("broken");
    }

    assertThat(limiter.with(() -> "done")).isEqualTo("done");
  }
}
