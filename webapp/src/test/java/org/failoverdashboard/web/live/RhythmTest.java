package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.web.live.UpdateThrottle.BatchTimer;
import org.junit.jupiter.api.Test;

class RhythmTest {
  private static final long NANOS_PER_MS = 1_000_000;

  private final BatchTimer batchTimer = new BatchTimer();

  @Test
  void firstChangeIsSentImmediately() {
    assertThat(batchTimer.remainingNanos(-5)).isZero();
    assertThat(batchTimer.hasSentSince(-5)).isFalse();
  }

  @Test
  void pauseAfterSendIsHalfTheSendDuration() {
    batchTimer.markSent(0, 20 * NANOS_PER_MS);

    assertThat(batchTimer.remainingNanos(20 * NANOS_PER_MS)).isEqualTo(10 * NANOS_PER_MS);
    assertThat(batchTimer.remainingNanos(30 * NANOS_PER_MS)).isZero();
    assertThat(batchTimer.hasSentSince(0)).isTrue();
    assertThat(batchTimer.hasSentSince(1)).isFalse();
  }

  @Test
  void pauseIsCappedAfterLongSend() {
    batchTimer.markSent(0, 5_000 * NANOS_PER_MS);

    assertThat(batchTimer.remainingNanos(5_000 * NANOS_PER_MS))
        .isLessThanOrEqualTo(100 * NANOS_PER_MS);
  }

  @Test
  void rapidChangesAreBatchedForManyBrowsers() {
    batchTimer.startBatching(0, 1_000);
    batchTimer.startBatching(2 * NANOS_PER_MS, 1_000);

    assertThat(batchTimer.remainingNanos(2 * NANOS_PER_MS)).isBetween(1L, 2 * NANOS_PER_MS);
    assertThat(batchTimer.remainingNanos(4 * NANOS_PER_MS)).isZero();
  }

  @Test
  void changesAreNotDelayedWithFewBrowsers() {
    batchTimer.startBatching(0, 3);

    assertThat(batchTimer.remainingNanos(0)).isZero();
  }
}
