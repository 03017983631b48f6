package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.junit.jupiter.api.Test;

class ReplicationLagTrackerTest {
  private final ReplicationLagTracker lagTracker = new ReplicationLagTracker();

  @Test
  void lagIsUnknownBeforeFirstSample() {
    assertThat(lagTracker.lagOf(new Lsn(1), ObservationScenario.toNanos(0))).isEmpty();
    assertThat(lagTracker.last()).isEmpty();
  }

  @Test
  void idlePrimaryCausesNoLag() {
    record(100, 0);

    assertThat(lagAt(100, 3_600_000)).isEqualTo(Duration.ZERO);
  }

  @Test
  void lagIsTimeSincePrimaryPassedReplayPosition() {
    record(100, 0);
    record(200, 1_000);
    record(300, 2_000);

    assertThat(lagAt(100, 5_000)).isEqualTo(Duration.ofSeconds(4));
    assertThat(lagAt(250, 5_000)).isEqualTo(Duration.ofSeconds(3));
    assertThat(lagAt(300, 5_000)).isEqualTo(Duration.ZERO);
    assertThat(lagAt(900, 5_000)).isEqualTo(Duration.ZERO);
  }

  @Test
  void ignoresPositionThatHasNotAdvanced() {
    record(100, 0);
    record(200, 1_000);
    record(200, 4_000);
    record(150, 4_500);

    assertThat(lagAt(100, 5_000)).isEqualTo(Duration.ofSeconds(4));
    assertThat(lagTracker.last()).contains(new Lsn(200));
  }

  @Test
  void reportsLagOfManyHours() {
    long hours = Duration.ofHours(18).toMillis();
    for (long ms = 0; ms <= hours; ms += 250) {
      record(ms + 1, ms);
    }

    assertThat(lagAt(60_000, hours))
        .isBetween(Duration.ofHours(18).minusMinutes(3), Duration.ofHours(18).minusMinutes(1));
    assertThat(lagAt(hours - 60_000, hours)).isEqualTo(Duration.ofMinutes(1));
  }

  /** A batch in the morning, and nothing until the evening. */
  @Test
  void pauseBetweenWritesDoesNotHideLag() {
    long eightHoursMs = Duration.ofHours(8).toMillis();
    for (long ms = 0; ms <= 90_000; ms += 250) {
      record(ms + 1, ms);
    }
    for (long ms = eightHoursMs; ms <= eightHoursMs + 1_200_000; ms += 250) {
      record(ms + 1, ms);
    }

    assertThat(lagAt(10_001, eightHoursMs + 1_200_000)).isGreaterThan(Duration.ofHours(8));
  }

  @Test
  void lagIsCappedAtAgeOfOldestSample() {
    for (int minute = 1; minute <= 10_000; minute++) {
      record(minute, minute * 60_000L);
    }

    assertThat(lagAt(1, 600_000_000)).isBetween(Duration.ofDays(4), Duration.ofDays(5));
  }

  @Test
  void lastCommitDatesOnlyWalThatWasWrittenUnobserved() {
    Duration lastCommitAge = Duration.ofHours(1);
    long now = ObservationScenario.toNanos(40_000);
    record(100, 0);
    record(200, 1_000);
    record(300, 39_000);

    assertThat(lagTracker.lagOf(new Lsn(50), lastCommitAge, now)).contains(lastCommitAge);
    assertThat(lagTracker.lagOf(new Lsn(100), lastCommitAge, now)).contains(Duration.ofSeconds(39));
    assertThat(lagTracker.lagOf(new Lsn(200), lastCommitAge, now)).contains(lastCommitAge);
    assertThat(lagTracker.lagOf(new Lsn(300), lastCommitAge, now)).contains(Duration.ZERO);
  }

  @Test
  void clearDiscardsAllSamples() {
    record(100, 0);
    lagTracker.clear();

    assertThat(lagTracker.lagOf(new Lsn(1), ObservationScenario.toNanos(1))).isEmpty();
  }

  private void record(long position, long ms) {
    lagTracker.record(new Lsn(position), ObservationScenario.toNanos(ms));
  }

  private Duration lagAt(long replayLsn, long ms) {
    return lagTracker.lagOf(new Lsn(replayLsn), ObservationScenario.toNanos(ms)).orElseThrow();
  }
}
