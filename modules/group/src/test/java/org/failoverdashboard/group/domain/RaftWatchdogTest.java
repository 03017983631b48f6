package org.failoverdashboard.group.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.group.domain.RaftWatchdog.Sample;
import org.junit.jupiter.api.Test;

class RaftWatchdogTest {
  private final ManualTime time = new ManualTime();
  private final RaftWatchdog watchdog = new RaftWatchdog(time);

  @Test
  void restartsBecomeRarerUntilRaftHasWorkedForAWhile() {
    assertThat(restarts(_ -> new Sample(true, true, false, 1), true)).containsExactly(16, 48, 110);
    assertThat(restarts(_ -> new Sample(true, true, true, 1), true)).isEmpty();
    assertThat(restarts(_ -> new Sample(true, true, true, 1), false)).startsWith(4, 12, 26);
  }

  @Test
  void slowProgressCausesNoRestart() {
    assertThat(restarts(second -> new Sample(true, true, false, second / 10), true)).isEmpty();
  }

  @Test
  void loneFollowerIsNotRestarted() {
    assertThat(restarts(_ -> new Sample(false, false, true, 1), false)).isEmpty();
  }

  private List<Integer> restarts(IntFunction<Sample> samples, boolean reachesMajority) {
    List<Integer> seconds = new ArrayList<>();
    for (int second = 0; second < 180; second++) {
      if (watchdog.observe(samples.apply(second), reachesMajority).isPresent()) {
        watchdog.restarted();
        seconds.add(second);
      }
      time.pass(Duration.ofSeconds(1));
    }
    return seconds;
  }
}
