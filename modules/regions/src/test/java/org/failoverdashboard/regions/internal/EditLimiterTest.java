package org.failoverdashboard.regions.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class EditLimiterTest {
  private final EditLimiter limiter = new EditLimiter(Duration.ZERO);

  @Test
  void rejectsEditsBeyondConcurrencyLimitAndRecoversFromFailures() {
    assertThatThrownBy(() -> runNestedEdits(EditLimiter.MAX_CONCURRENT + 1))
        .hasMessageContaining("This change was not saved");

    assertThat(runNestedEdits(EditLimiter.MAX_CONCURRENT)).isEqualTo("saved");
  }

  private String runNestedEdits(int editCount) {
    return editCount == 0 ? "saved" : limiter.run(() -> runNestedEdits(editCount - 1));
  }
}
