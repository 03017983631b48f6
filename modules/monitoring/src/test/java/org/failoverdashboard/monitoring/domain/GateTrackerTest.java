package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.gate.GateState;
import org.failoverdashboard.monitoring.api.gate.GateStatus;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.junit.jupiter.api.Test;

class GateTrackerTest {
  private static final GatedList LIST = new GatedList("local", List.of("far", "farther"), 1_000);
  private static final Duration WRITE_LAG = Duration.ofMillis(2);

  private final ObservationScenario scenario =
      ObservationScenario.healthy("main", "local", "far", "farther");
  private final ReplicationLagTracker lag = new ReplicationLagTracker();
  private final GateTracker tracker = new GateTracker();

  @Test
  void listWithoutGateHasNoStatus() {
    probe(0, ServerStates.synchronousPrimary("0/1000", "ANY 1 (far)", sender("far", 5_000)));

    assertThat(tracker.status()).isNull();
  }

  @Test
  void exposureIsTheConfirmedWalBeyondTheMostAdvancedDistantStandby() {
    probe(0, primary(5_000, sender("local", 5_000), sender("far", 5_000), gate(5_000)));
    assertThat(status().exposureBytes()).isZero();
    assertThat(status().exposureTime()).isZero();

    probe(1_000, primary(5_300, sender("local", 5_300), sender("far", 5_000), gate(5_300)));
    probe(
        3_000,
        primary(
            5_700,
            sender("local", 5_600),
            sender("far", 5_000),
            sender("farther", 5_100),
            gate(5_700)));

    assertThat(status())
        .isEqualTo(
            new GateStatus(
                GateState.CONFIRMING,
                null,
                1_000,
                500L,
                Duration.ofSeconds(2),
                WRITE_LAG,
                Duration.ZERO));
  }

  @Test
  void lateFeedbackOfADistantStandbyDoesNotLookLikeAnExceededLimit() {
    probe(0, primary(6_500, sender("local", 6_500), sender("far", 5_000), gate(6_100)));

    assertThat(status().exposureBytes()).isEqualTo(1_000);
  }

  @Test
  void commitsStayExposedAfterTheirGateHasGone() {
    probe(0, primary(5_500, sender("local", 5_500), sender("far", 5_000), gate(5_500)));
    probe(1_000, primary(5_800, sender("local", 5_800), sender("far", 5_200)));

    assertThat(status().state()).isEqualTo(GateState.ABSENT);
    assertThat(status().exposureBytes()).isEqualTo(300);
    assertThat(status().commitWait()).isNull();
    assertThat(status().reason()).isNull();
  }

  @Test
  void withoutDistantSenderTheLimitBoundsTheExposureAndTheStandbysGiveTheReason() {
    scenario.responds("far", ServerStates.disconnectedStandby("0/1000"));
    scenario.fails("farther", FailureKind.TIMED_OUT);
    probe(0, primary(9_000, sender("local", 9_000)));

    assertThat(status().exposureBytes()).isEqualTo(1_000);
    assertThat(status().reason())
        .isEqualTo(
            "it gets no lease, because far does not stream WAL, and farther cannot be probed");
  }

  @Test
  void gateOfAnotherListDoesNotCount() {
    String oldName = new GatedList("local", List.of("far"), 9_000).gateName();
    probe(0, primary(5_000, sender("local", 5_000), sender("far", 5_000), sender(oldName, 5_000)));

    assertThat(status().state()).isEqualTo(GateState.ABSENT);
  }

  @Test
  void gateCannotHelpWithRemoteApplyAndIsUnusedWithLocalCommits() {
    ServerState state = primary(5_500, sender("local", 5_500), sender("far", 5_000), gate(5_500));
    probe(0, with(state, ServerState::synchronousCommit, "remote_apply"));
    assertThat(status().state()).isEqualTo(GateState.ABSENT);
    assertThat(status().reason()).contains("remote_apply");
    assertThat(status().exposureBytes()).isZero();

    probe(1_000, with(state, ServerState::synchronousCommit, "local"));
    assertThat(tracker.status()).isNull();
  }

  @Test
  void limitOutlastsAShortReliefButOnlyTheTimeAtItCounts() {
    probe(0, primary(6_200, sender("local", 6_200), sender("far", 5_000), gate(6_000)));
    assertThat(status().state()).isEqualTo(GateState.AT_LIMIT);

    ServerState relieved =
        primary(6_200, sender("local", 6_200), sender("far", 6_200), gate(6_200));
    probe(1_000, relieved);
    assertThat(status().state()).isEqualTo(GateState.AT_LIMIT);
    probe(5_000, relieved);
    assertThat(status().state()).isEqualTo(GateState.CONFIRMING);
    assertThat(status().slowedTime()).isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void slowedTimeOmitsAnOutageAndSurvivesANewPrimary() {
    ServerState absent = primary(5_000, sender("local", 5_000), sender("far", 5_000));
    probe(0, absent);
    probe(2_000, absent);
    scenario.at(3_000).fails("main", FailureKind.TIMED_OUT);
    tracker.record(scenario.observations(), lag, scenario.nowNanos());
    assertThat(status().state()).isEqualTo(GateState.UNKNOWN);
    assertThat(status().exposureBytes()).isNull();

    probe(60_000, absent);
    tracker.clear();
    probe(70_000, absent);
    assertThat(status().slowedTime()).isEqualTo(Duration.ofSeconds(2));
  }

  private void probe(long atMs, ServerState primary) {
    scenario.at(atMs).responds("main", primary);
    lag.record(primary.position(), scenario.nowNanos());
    tracker.record(scenario.observations(), lag, scenario.nowNanos());
  }

  private GateStatus status() {
    return Objects.requireNonNull(tracker.status());
  }

  private static ServerState primary(long position, Sender... senders) {
    return ServerStates.synchronousPrimary(new Lsn(position).toString(), LIST.setting(), senders);
  }

  private static Sender sender(String name, long flushed) {
    Lsn lsn = new Lsn(flushed);
    return new Sender(name, "streaming", "quorum", lsn, lsn, lsn, lsn, null);
  }

  private static Sender gate(long flushed) {
    Lsn lsn = new Lsn(flushed);
    return new Sender(LIST.gateName(), "streaming", "quorum", lsn, lsn, lsn, Lsn.ZERO, WRITE_LAG);
  }
}
