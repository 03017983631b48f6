package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.web.live.UpdateThrottle.BatchTimer;
import org.junit.jupiter.api.Test;

class RhythmTest {
  private static final long MS = 1_000_000;

  private final BatchTimer batchTimer = new BatchTimer();

  @Test
  void theFirstChangeIsOfferedAtOnce() {
    assertThat(batchTimer.remaining(-5)).isZero();
    assertThat(batchTimer.sentSince(-5)).isFalse();
  }

  @Test
  void itRestsForHalfOfWhatTheOfferingTook() {
    batchTimer.sent(0, 20 * MS);

    assertThat(batchTimer.remaining(20 * MS)).isEqualTo(10 * MS);
    assertThat(batchTimer.remaining(30 * MS)).isZero();
    assertThat(batchTimer.sentSince(0)).isTrue();
    assertThat(batchTimer.sentSince(1)).isFalse();
  }

  @Test
  void howeverLongTheOfferingTookItRestsNoLongerThanAMoment() {
    batchTimer.sent(0, 5_000 * MS);

    assertThat(batchTimer.remaining(5_000 * MS)).isLessThanOrEqualTo(100 * MS);
  }

  @Test
  void whatFollowsWithinAMomentGoesToManyTogether() {
    batchTimer.waits(0, 1_000);
    batchTimer.waits(2 * MS, 1_000);

    assertThat(batchTimer.remaining(2 * MS)).isBetween(1L, 2 * MS);
    assertThat(batchTimer.remaining(4 * MS)).isZero();
  }

  @Test
  void fewBrowsersWaitForNothing() {
    batchTimer.waits(0, 3);

    assertThat(batchTimer.remaining(0)).isZero();
  }
}
