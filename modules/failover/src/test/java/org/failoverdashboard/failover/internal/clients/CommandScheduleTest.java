package org.failoverdashboard.failover.internal.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.StringJoiner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandScheduleTest {

  @ParameterizedTest
  @CsvSource({
    "-------, 1 2 4 8 16 30 30",
    "+++++++++, 5 10 20 40 80 160 320 600 600",
    "---++-+, 1 2 4 5 10 1 20"
  })
  void waitsDoubleUpToTheirLimits(String results, String expectedSeconds) {
    CommandSchedule schedule = CommandSchedule.startingAt(0);
    StringJoiner waits = new StringJoiner(" ");
    for (char result : results.toCharArray()) {
      long now = schedule.dueNanos();
      schedule = schedule.after(result == '+', now);
      waits.add(Long.toString(Duration.ofNanos(schedule.dueNanos() - now).toSeconds()));
    }

    assertThat(waits).hasToString(expectedSeconds);
  }
}
