package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.internal.past.HistoryQueryLimiter;
import org.junit.jupiter.api.Test;

class HistoryQueryLimiterTest {
  private final HistoryQueryLimiter permits = new HistoryQueryLimiter(2, Duration.ZERO);

  @Test
  void whoFindsNoPlaceIsToldSo() {
    permits.with(() ->
        permits.with(() -> {
          assertThatThrownBy(() -> permits.with(() -> "too many"))
              .isInstanceOf(HistoryUnavailableException.class)
              .hasMessageContaining("Try again");
          return "two";
        }));
  }

  @Test
  void aPlaceIsFreeAgainHoweverTheWorkEnded() {
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() ->
              permits.with(() -> {
                throw new IllegalStateException("broken");
              }))
          .hasMessage("broken");
    }

    assertThat(permits.with(() -> "done")).isEqualTo("done");
  }
}
