package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class InstanceHealthTest {
  private final ManualTime time = new ManualTime();
  private final InstanceHealth health = new InstanceHealth(time);

  @Test
  void isStartingUntilItWasReadyOnce() {
    health.responded(false, false);
    assertThat(health.problem()).contains("is starting");
    health.responded(true, false);
    assertThat(health.problem()).isEmpty();
  }

  @Test
  void toleratesOneTimeoutButNotALastingStall() {
    health.responded(true, false);
    time.pass(Duration.ofSeconds(14));
    assertThat(health.problem()).isEmpty();
    health.responded(false, true);
    time.pass(Duration.ofSeconds(2));
    assertThat(health.problem()).contains("does not respond");
  }

  @Test
  void toleratesAnElectionButNotALastingOutage() {
    health.responded(true, false);
    time.pass(Duration.ofSeconds(20));
    health.responded(false, false);
    assertThat(health.problem()).isEmpty();
    time.pass(Duration.ofSeconds(11));
    assertThat(health.problem()).contains("cannot use the control database or Redis");
  }
}
