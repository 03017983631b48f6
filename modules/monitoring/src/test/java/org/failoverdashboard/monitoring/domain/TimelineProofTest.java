package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary is on timeline 2. The control file of its standby still names timeline 1. */
class TimelineProofTest {
  private static final String RETRY_WAIT = "Timeout/RecoveryRetrieveRetryInterval";

  private final DivergenceDetector detector = new DivergenceDetector();
  private ClusterObservations observations = ObservationScenario.withNodes("a", "b").observations();
  private Instant startedAt = Instant.EPOCH;
  private long nanos;
  private int timeline = 2;

  @ParameterizedTest
  @CsvSource({
    "0/3020000, 0/3800010, false",
    "0/4000000, 0/4000000, false",
    "0/4000000, 0/3FFFF10, false",
    "0/3800010, 0/3800010, true",
    "0/3900010, 0/3800010, true"
  })
  void positionCountsOnceTheStreamHasReachedIt(String received, String replayed, boolean counts) {
    probeStandby(received, replayed, null);

    assertThat(standby().hasProvenHistory()).isEqualTo(counts);
    assertThat(standby().hasDiverged()).isFalse();
  }

  @Test
  void proofOutlastsRestartAndRepeatedSegment() {
    probeStandby("0/3800010", "0/3800010", null);
    probeStandby("0/3800110", "0/3800110", null);
    startedAt = startedAt.plusSeconds(1);
    probeStandby("0/3000000", "0/3800110", RETRY_WAIT);

    assertThat(standby().hasProvenHistory()).isTrue();
  }

  @Test
  void proofAppliesAgainWhenPartialSegmentOfNextTimelineIsRemoved() {
    probeStandby("0/3800010", "0/3800010", null);
    timeline = 3;
    probeStandby("0/3020000", "0/3800010", RETRY_WAIT);
    probeStandby("0/3020000", "0/3800010", RETRY_WAIT);
    assertThat(standby().hasProvenHistory()).isFalse();

    timeline = 2;
    probeStandby("0/3020000", "0/3800010", RETRY_WAIT);
    probeStandby("0/3020000", "0/3800010", RETRY_WAIT);
    assertThat(standby().hasProvenHistory()).isTrue();
  }

  @Test
  void standbyThatCannotReplayItsStreamIsDiverged() {
    probeStandby("0/4000110", "0/4000000", RETRY_WAIT);
    assertThat(standby().hasDiverged()).isFalse();
    probeStandby("0/4000110", "0/4000000", RETRY_WAIT);
    probeStandby("0/4000110", "0/4000000", null);

    assertThat(standby().hasDiverged()).isTrue();
    assertThat(standby().provenTimeline()).isEqualTo(1);
  }

  @Test
  void standbyThatReplaysItsStreamAfterTheRetryIntervalIsNotDiverged() {
    probeStandby("0/3800110", "0/3800010", RETRY_WAIT);
    probeStandby("0/3800110", "0/3800010", RETRY_WAIT);
    probeStandby("0/3800110", "0/3800110", RETRY_WAIT);

    assertThat(standby().hasProvenHistory()).isTrue();
  }

  @Test
  void standbyBeyondPrimaryStaysDivergedUntilItIsRewound() {
    probeStandby("0/4000000", "0/4000000", null);
    probePrimary("0/3800010");
    probePrimary("0/3800010");
    probePrimary("0/4000110");
    probeStandby("0/4000110", "0/4000000", null);
    assertThat(standby().hasDiverged()).isTrue();

    startedAt = startedAt.plusSeconds(1);
    probeStandby("0/3900010", "0/3900010", null);
    assertThat(standby().hasProvenHistory()).isTrue();
    assertThat(observations.others().getFirst().highestPosition())
        .isEqualTo(Lsn.parse("0/3900010"));
  }

  @Test
  void standbyThatIsAlwaysProbedLaterIsNotDiverged() {
    for (int i = 1; i < 9; i++) {
      probeStandby("0/3800%d90".formatted(i), "0/3800%d90".formatted(i), null);
      probePrimary("0/3800%d10".formatted(i));
      assertThat(standby().hasProvenHistory()).isTrue();
    }
  }

  private ServerState standby() {
    return observations.others().getFirst().current().orElseThrow();
  }

  private void probeStandby(String receiveLsn, String replayLsn, @Nullable String wait) {
    Lsn received = Lsn.parse(receiveLsn);
    Lsn replayed = Lsn.parse(replayLsn);
    probe(
        1,
        received.max(replayed),
        replayed,
        ReplayProgress.of(received, replayed, wait, "0")
            .withTimelineProof(TimelineProof.of(timeline, 1, received, null, replayed, wait)));
  }

  private void probePrimary(String position) {
    probe(0, Lsn.parse(position), Lsn.parse(position), null);
    observations = detector.afterProbe(observations, _ -> false, nanos, nanos);
  }

  private void probe(int node, Lsn position, Lsn replayed, @Nullable ReplayProgress progress) {
    ServerState state =
        ServerStates.state(
            progress != null,
            position,
            it -> {
              it.timeline = timeline;
              it.replayed = replayed;
              it.startedAt = startedAt;
              it.recovery = progress;
            });
    observations =
        observations.after(
            new Observation(
                observations.nodes().get(node).node().id(),
                "one",
                Instant.EPOCH,
                ++nanos,
                new ProbeResult.Answered(state)));
  }
}
