package org.failoverdashboard.common.time;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void delayDoublesUpToTheMaximum() {
    Backoff backoff = new Backoff(ofSeconds(1), ofSeconds(5));

    assertThat(LongStream.of(1, 2, 3, 4, Long.MAX_VALUE).map(n -> backoff.delay(n).toSeconds()))
        .containsExactly(1L, 2L, 4L, 5L, 5L);
  }

  @Test
  void capsTheInitialDelay() {
    assertThat(new Backoff(ofSeconds(9), ofSeconds(5)).delay(1)).isEqualTo(ofSeconds(5));
  }

  @Test
  void rejectsAZeroDelay() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(ofSeconds(0), ofSeconds(5)));
  }
}
