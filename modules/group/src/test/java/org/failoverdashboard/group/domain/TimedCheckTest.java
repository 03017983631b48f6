package org.failoverdashboard.group.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.fixtures.ManualTime;
import org.junit.jupiter.api.Test;

class TimedCheckTest {
  private final ManualTime time = new ManualTime();
  private final TimedCheck check =
      new TimedCheck(Duration.ofSeconds(1), Duration.ofSeconds(9), time);

  @Test
  void isUnknownUntilAnAttemptIsInTime() {
    attempt(2_000);
    assertThat(check.result()).isEqualTo(TimedCheck.Result.UNKNOWN);
    attempt(100);
    attempt(5_000);
    assertThat(check.result()).isEqualTo(TimedCheck.Result.PASSING);
  }

  @Test
  void failsDuringAnAttemptThatHangs() {
    attempt(100);
    check.begin();
    pass(11_000);
    assertThat(check.result()).isEqualTo(TimedCheck.Result.FAILING);
    assertThat(check.millis()).isNull();
  }

  @Test
  void occasionalQuickAttemptsDoNotHideSlowness() {
    for (int i = 0; i < 4; i++) {
      attempt(3_000);
      attempt(3_000);
      attempt(100);
    }
    assertThat(check.result()).isEqualTo(TimedCheck.Result.FAILING);
    pass(4_000);
    assertThat(check.result()).isEqualTo(TimedCheck.Result.PASSING);
  }

  private void attempt(int millis) {
    check.begin();
    pass(millis);
    check.end(true);
  }

  private void pass(int millis) {
    for (int passed = 0; passed < millis; passed += 100) {
      time.pass(Duration.ofMillis(100));
      check.result();
    }
  }
}
