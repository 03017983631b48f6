package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;
import static org.failoverdashboard.monitoring.ServerStates.synchronousPrimary;
import static org.failoverdashboard.monitoring.ServerStates.withReplayProgress;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.Test;

/** Tests the detection of stalled writes, with a stall limit of 3 s and a test write every 5 s. */
class WriteStallDetectorTest {
  private static final WriteCheck.Result STUCK_ON_DISK = new WriteCheck.Stuck("IO/WALSync");
  private static final WriteCheck.Result STUCK_ON_STANDBYS =
      new WriteCheck.Stuck(WriteStallDetector.SYNC_REP_WAIT_EVENT);
  private static final WriteCheck.Result ACCEPTED = new WriteCheck.Accepted(Duration.ofMillis(2));

  private final ObservationScenario observationScenario =
      ObservationScenario.healthy("eu", "us", "ap");

  @Test
  void commitsCountAsStalledWhenStandbysStayMissingPastTimeout() {
    observationScenario.at(100).responds("eu", primaryWithoutStandbys());
    observationScenario.at(3_099).responds("eu", primaryWithoutStandbys());
    assertThat(diagnosisKind()).isNotEqualTo(Kind.COMMITS_STALLED);

    observationScenario.at(3_100).responds("eu", primaryWithoutStandbys());

    assertThat(diagnosisKind()).isEqualTo(Kind.COMMITS_STALLED);
    assertThat(diagnosis().evidence())
        .isEqualTo(
            "commits on eu are blocked waiting for 1 of us, ap; synchronous standbys"
                + " connected: none");
  }

  @Test
  void stallNamesTheStandbyThatTheLeaseGateNeeds() {
    GatedList list = new GatedList("us", List.of("ap"), 1024);
    ServerState primary =
        ServerStates.synchronousPrimary(
            "0/1000", list.setting(), ServerStates.sender(list.gateName(), "quorum", null));
    observationScenario.at(100).responds("eu", primary);
    observationScenario.at(3_100).responds("eu", primary);

    assertThat(diagnosis().evidence())
        .isEqualTo(
            "commits on eu are blocked waiting for 2 of ap, us, the lease gate (which confirms"
                + " only while ap keeps up); synchronous standbys connected: the lease gate");
  }

  @Test
  void unconfirmedWriteIsRepeatedWithinASecond() {
    allRespondAt(10_000).withWriteCheck("eu", new WriteCheck.Unconfirmed());

    assertThat(WriteProbe.nextDelay(Policy.DEFAULT, observationScenario.observations()))
        .isLessThan(Duration.ofSeconds(1));
  }

  /** Otherwise the failure would count for five minutes. */
  @Test
  void rejectedWriteIsRetriedSoon() {
    Policy infrequentPolicy = Policy.FASTEST.with(PolicyField.WRITE_PROBE_INTERVAL_MS, 300_000);
    allRespondAt(10_000).withWriteCheck("eu", ACCEPTED);
    assertThat(WriteProbe.nextDelay(infrequentPolicy, observationScenario.observations()))
        .isEqualTo(Duration.ofMinutes(5));

    observationScenario.withWriteCheck(
        "eu", new WriteCheck.Refused("53100", "could not extend file"));
    assertThat(WriteProbe.nextDelay(infrequentPolicy, observationScenario.observations()))
        .isEqualTo(Duration.ofSeconds(5));
    assertThat(WriteProbe.nextDelay(Policy.FASTEST, observationScenario.observations()))
        .isEqualTo(Duration.ofSeconds(5));
  }

  /** A standby asks for WAL only when its replay has come to the end of what it has. */
  @Test
  void evidenceExplainsWhyStandbyIsNotStreaming() {
    ReplayProgress blockedReplay =
        new ReplayProgress(true, new Lsn(1), "sessions of clients hold its replay up");
    ServerState standby = withReplayProgress(disconnectedStandby("0/1000"), blockedReplay);
    observationScenario.at(100).responds("eu", primaryWithoutStandbys()).responds("us", standby);
    observationScenario.at(3_100).responds("eu", primaryWithoutStandbys());

    assertThat(diagnosis().evidence())
        .endsWith("none; us receives no WAL; sessions of clients hold its replay up");

    observationScenario.responds("us", primary("0/2000"));
    assertThat(diagnosisKind()).isEqualTo(Kind.TWO_PRIMARIES);
    assertThat(diagnosis().evidence())
        .contains("accept writes: eu, us; commits on eu are blocked waiting for 1");
  }

  @Test
  void primaryThatReturnsWithoutStandbysDoesNotEndItsOutage() {
    observationScenario.at(100).fails("eu", FailureKind.REFUSED);
    observationScenario.at(10_000).responds("eu", primaryWithoutStandbys());
    assertThat(diagnosisKind()).isEqualTo(Kind.COMMITS_STALLED);

    observationScenario.at(10_100).responds("eu", primaryWithQuorum());
    observationScenario.at(10_200).responds("eu", primaryWithoutStandbys());
    assertThat(diagnosisKind()).isNotEqualTo(Kind.COMMITS_STALLED);
  }

  @Test
  void commitsResumeOnlyWhenTheConnectedStandbyConfirms() {
    ServerState standbyBehind =
        synchronousPrimary("0/9000000", "ANY 1 (us, ap)", sender("us", "quorum", null));
    observationScenario.at(100).responds("eu", synchronousPrimary("0/9000000", "ANY 1 (us, ap)"));
    observationScenario.at(200).responds("eu", standbyBehind);
    assertThat(observationScenario.observations("eu").writes().committingSinceNanos()).isNull();

    observationScenario.at(900).withWriteCheck("eu", ACCEPTED);
    assertThat(observationScenario.observations("eu").writes().committingSinceNanos())
        .isEqualTo(ObservationScenario.toNanos(900));
  }

  @Test
  void returningStandbyResetsStallTimer() {
    observationScenario.at(100).responds("eu", primaryWithoutStandbys());
    observationScenario.at(2_000).responds("eu", primaryWithQuorum());
    observationScenario.at(3_200).responds("eu", primaryWithoutStandbys());

    assertThat(diagnosisKind()).isNotEqualTo(Kind.COMMITS_STALLED);
  }

  @Test
  void nonSynchronousReceiversDoNotPreventStall() {
    ServerState state =
        synchronousPrimary(
            "0/1000",
            "ANY 1 (us, ap)",
            sender("us", "potential", null),
            sender("x", "async", null));
    observationScenario.at(100).responds("eu", state).at(3_100).responds("eu", state);

    assertThat(diagnosisKind()).isEqualTo(Kind.COMMITS_STALLED);
  }

  @Test
  void commitsStallBelowRequiredStandbyCount() {
    ServerState state =
        synchronousPrimary("0/1000", "ANY 2 (us, ap)", sender("us", "quorum", null));
    observationScenario.at(100).responds("eu", state).at(3_100).responds("eu", state);

    assertThat(diagnosisKind()).isEqualTo(Kind.COMMITS_STALLED);
    assertThat(diagnosis().evidence()).endsWith("synchronous standbys connected: us");
  }

  @Test
  void asynchronousCommitsNeverStallOnStandbys() {
    observationScenario
        .at(100)
        .responds("eu", primary("0/1000"))
        .at(9_000)
        .responds("eu", primary("0/1000"));

    assertThat(diagnosisKind()).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void writeWaitingForStandbysIsCommitStall() {
    allRespondAt(10_000).withWriteCheck("eu", new WriteCheck.Unconfirmed());
    assertThat(diagnosisKind()).isEqualTo(Kind.COMMITS_STALLED);

    observationScenario.withWriteCheck("eu", STUCK_ON_STANDBYS);
    assertThat(diagnosisKind()).isEqualTo(Kind.COMMITS_STALLED);
  }

  @Test
  void slowCommitsAreNotStalledWhileTheStandbysConfirmThem() {
    assertThat(diagnosisWithBacklog(10_000, 100, 4)).isEqualTo(Kind.COMMITS_STALLED);
    assertThat(diagnosisWithBacklog(11_000, 200, 4)).isEqualTo(Kind.HEALTHY);
    assertThat(diagnosisWithBacklog(14_000, 200, 4))
        .as("no progress")
        .isEqualTo(Kind.COMMITS_STALLED);
    assertThat(diagnosisWithBacklog(15_000, 300, 10))
        .as("too slow")
        .isEqualTo(Kind.COMMITS_STALLED);
    assertThat(diagnosisWithBacklog(16_000, 400, 0))
        .as("another cause")
        .isEqualTo(Kind.COMMITS_STALLED);
  }

  private Kind diagnosisWithBacklog(long ms, long flushed, int lagSeconds) {
    Lsn lsn = new Lsn(flushed);
    var slow =
        new ServerState.Sender(
            "us", "streaming", "quorum", lsn, lsn, lsn, lsn, Duration.ofSeconds(lagSeconds));
    observationScenario
        .at(ms)
        .responds(
            "eu",
            synchronousPrimary("0/1000", "ANY 1 (us, ap)", sender("ap", "quorum", null), slow))
        .responds("us", standbyOf("eu", "0/1000"))
        .responds("ap", standbyOf("eu", "0/1000"))
        .withWriteCheck("eu", new WriteCheck.Unconfirmed());
    return diagnosisKind();
  }

  @Test
  void writeWaitingForDiskIsWriteStall() {
    allRespondAt(10_000).withWriteCheck("eu", STUCK_ON_DISK);

    assertThat(diagnosisKind()).isEqualTo(Kind.WRITES_STALLED);
    assertThat(diagnosis().evidence())
        .isEqualTo(
            "eu responds, but a test write has been stuck for more than 3 s, waiting"
                + " for IO/WALSync");
  }

  @Test
  void rejectedWriteIsWriteStall() {
    allRespondAt(10_000)
        .withWriteCheck("eu", new WriteCheck.Refused("53100", "no space left on device"));

    assertThat(diagnosisKind()).isEqualTo(Kind.WRITES_STALLED);
    assertThat(diagnosis().evidence()).contains("no space left on device (53100)");
  }

  @Test
  void fullDiskIsWriteStall() {
    allRespondAt(10_000).withWriteCheck("eu", new WriteCheck.NoRoom("No space left on device"));

    assertThat(diagnosisKind()).isEqualTo(Kind.WRITES_STALLED);
    assertThat(diagnosis().evidence())
        .startsWith("eu responds but is out of disk space: No space left on device; free space");
  }

  @Test
  void successfulWriteEndsStall() {
    allRespondAt(10_000).withWriteCheck("eu", STUCK_ON_DISK).withWriteCheck("eu", ACCEPTED);

    assertThat(diagnosisKind()).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void ignoresExpiredWriteCheck() {
    allRespondAt(10_000).withWriteCheck("eu", STUCK_ON_DISK);
    assertThat(diagnosisKindAt(26_000)).isEqualTo(Kind.WRITES_STALLED);
    assertThat(diagnosisKindAt(26_001)).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void ignoresWriteCheckFromBeforeOutage() {
    allRespondAt(10_000)
        .withWriteCheck("eu", STUCK_ON_DISK)
        .at(10_100)
        .fails("eu", FailureKind.STARTING_UP);

    assertThat(diagnosisKindAt(10_200)).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void ignoresWriteCheckWhenWriteProbeIsDisabled() {
    allRespondAt(10_000).withWriteCheck("eu", STUCK_ON_DISK);

    observationScenario.withPolicy(withoutWriteProbe());

    assertThat(diagnosisKind()).isEqualTo(Kind.HEALTHY);
  }

  /** The commit time excludes the network round trip. */
  @Test
  void commitTimeIsKnownUntilCheckExpires() {
    allRespondAt(10_000);
    assertThat(commitTime()).isEmpty();
    Duration roundTrip = observationScenario.observations("eu").current().orElseThrow().roundTrip();

    observationScenario.withWriteCheck("eu", new WriteCheck.Accepted(roundTrip.plusMillis(700)));
    assertThat(commitTime()).contains(Duration.ofMillis(700));
    observationScenario.withWriteCheck("eu", STUCK_ON_DISK);
    assertThat(commitTime()).contains(Duration.ofSeconds(3));

    allRespondAt(26_001);
    assertThat(commitTime()).isEmpty();
  }

  /** Otherwise one slow write would be reported for five minutes. */
  @Test
  void slowCommitMeasurementExpiresBeforeNextInfrequentCheck() {
    observationScenario.withPolicy(
        Policy.FASTEST.with(PolicyField.WRITE_PROBE_INTERVAL_MS, 300_000));
    allRespondAt(10_000).withWriteCheck("eu", new WriteCheck.Accepted(Duration.ofMillis(600)));

    allRespondAt(40_000);
    assertThat(commitTime()).isPresent();
    allRespondAt(50_000);
    assertThat(commitTime()).isEmpty();
  }

  private Optional<Duration> commitTime() {
    return Diagnosis.commitTime(observationScenario.observations(), observationScenario.nowNanos());
  }

  @Test
  void stalledPrimaryKeepsItsNodeStateAndShowsStallCause() {
    allRespondAt(10_000).withWriteCheck("eu", STUCK_ON_DISK);

    var view =
        NodeViewFactory.view(
            observationScenario.observations(),
            observationScenario.observations("eu"),
            new ReplicationLagTracker(),
            null,
            observationScenario.nowNanos(),
            observationScenario.now());

    assertThat(view.state())
        .isEqualTo(org.failoverdashboard.monitoring.api.views.NodeState.PRIMARY);
    assertThat(view.detail()).contains("IO/WALSync");
  }

  private static Policy withoutWriteProbe() {
    return Policy.FASTEST.with(PolicyField.WRITE_PROBE_INTERVAL_MS, 0);
  }

  private static ServerState primaryWithoutStandbys() {
    return synchronousPrimary("0/1000", "ANY 1 (us, ap)");
  }

  private static ServerState primaryWithQuorum() {
    return synchronousPrimary("0/1000", "ANY 1 (us, ap)", sender("us", "quorum", null));
  }

  private ObservationScenario allRespondAt(long ms) {
    observationScenario.at(ms).responds("eu", primary("0/1000"));
    return observationScenario
        .responds("us", standbyOf("eu", "0/1000"))
        .responds("ap", standbyOf("eu", "0/1000"));
  }

  private Kind diagnosisKindAt(long ms) {
    allRespondAt(ms);
    return diagnosisKind();
  }

  private Kind diagnosisKind() {
    return diagnosis().kind();
  }

  private Diagnosis diagnosis() {
    return observationScenario.diagnosis();
  }
}
