package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.web.live.Pacer.Rhythm;
import org.junit.jupiter.api.Test;

class RhythmTest {
  private static final long MS = 1_000_000;

  private final Rhythm rhythm = new Rhythm();

  @Test
  void theFirstChangeIsOfferedAtOnce() {
    assertThat(rhythm.remaining(-5)).isZero();
    assertThat(rhythm.sentSince(-5)).isFalse();
  }

  @Test
  void itRestsForHalfOfWhatTheOfferingTook() {
    rhythm.sent(0, 20 * MS);

    assertThat(rhythm.remaining(20 * MS)).isEqualTo(10 * MS);
    assertThat(rhythm.remaining(30 * MS)).isZero();
    assertThat(rhythm.sentSince(0)).isTrue();
    assertThat(rhythm.sentSince(1)).isFalse();
  }

  @Test
  void howeverLongTheOfferingTookItRestsNoLongerThanAMoment() {
    rhythm.sent(0, 5_000 * MS);

    assertThat(rhythm.remaining(5_000 * MS)).isLessThanOrEqualTo(100 * MS);
  }

  @Test
  void whatFollowsWithinAMomentGoesToManyTogether() {
    rhythm.waits(0, 1_000);
    rhythm.waits(2 * MS, 1_000);

    assertThat(rhythm.remaining(2 * MS)).isBetween(1L, 2 * MS);
    assertThat(rhythm.remaining(4 * MS)).isZero();
  }

  @Test
  void fewBrowsersWaitForNothing() {
    rhythm.waits(0, 3);

    assertThat(rhythm.remaining(0)).isZero();
  }
}
