package org.failoverdashboard.regions.api.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DailyWindowTest {
  @ParameterizedTest
  @CsvSource({
    "02:00-04:00, 2026-12-21T01:59:59Z, 2026-12-21T02:00:00Z, 120",
    "02:00-04:00, 2026-12-21T03:59:59Z, 2026-12-21T02:00:00Z, 120",
    "02:00-04:00, 2026-12-21T04:00:00Z, 2026-12-22T02:00:00Z, 120",
    "23:30-00:30, 2026-12-21T00:15:00Z, 2026-12-20T23:30:00Z, 60",
    "23:30-00:30, 2026-12-21T00:30:00Z, 2026-12-21T23:30:00Z, 60",
  })
  void computesDailyStartAndLength(String hours, Instant now, Instant expectedStart, long minutes) {
    DailyWindow daily = DailyWindow.of(hours).orElseThrow();

    assertThat(daily.beginning(now)).isEqualTo(expectedStart);
    assertThat(daily.length()).isEqualTo(Duration.ofMinutes(minutes));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2-4", "02:00", "02:00-24:00", "02:60-03:00", "02:00-02:00", "never"})
  void rejectsTextThatIsNotTimeRange(String text) {
    assertThat(DailyWindow.of(text)).isEmpty();
  }
}
