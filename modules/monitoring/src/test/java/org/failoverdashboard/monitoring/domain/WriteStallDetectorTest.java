package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.recovering;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;
import static org.failoverdashboard.monitoring.ServerStates.synchronousPrimary;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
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
  private static final WriteCheck.Result ON_DISK = new WriteCheck.Stuck("IO/WALSync");
  private static final WriteCheck.Result ON_STANDBYS =
      new WriteCheck.Stuck(WriteStallDetector.WAITS_FOR_STANDBYS);
  private static final WriteCheck.Result DONE = new WriteCheck.Accepted(Duration.ofMillis(2));

  private final ObservationScenario observationScenario =
      ObservationScenario.healthy("eu", "us", "ap");

  @Test
  void commitsStallWhenStandbysAreMissingForLimit() {
    observationScenario.at(100).answers("eu", lacking());
    observationScenario.at(3_099).answers("eu", lacking());
    assertThat(kind()).isNotEqualTo(Kind.COMMITS_STALLED);

    observationScenario.at(3_100).answers("eu", lacking());

    assertThat(kind()).isEqualTo(Kind.COMMITS_STALLED);
    assertThat(diagnosis().evidence())
        .isEqualTo(
            "commits on eu are blocked waiting for 1 of us, ap; synchronous standbys"
                + " connected: none");
  }

  @Test
  void unconfirmedWriteIsRepeatedWithinASecond() {
    answered(10_000).checked("eu", new WriteCheck.Unconfirmed());

    assertThat(WriteProbe.pause(Policy.DEFAULT, observationScenario.seen()))
        .isLessThan(Duration.ofSeconds(1));
  }

  /** Otherwise the failure would count for five minutes. */
  @Test
  void rejectedWriteIsRetriedSoon() {
    Policy seldom = Policy.FASTEST.with(PolicyField.WRITE_PROBE_INTERVAL_MS, 300_000);
    answered(10_000).checked("eu", DONE);
    assertThat(WriteProbe.pause(seldom, observationScenario.seen()))
        .isEqualTo(Duration.ofMinutes(5));

    observationScenario.checked("eu", new WriteCheck.Refused("53100", "could not extend file"));
    assertThat(WriteProbe.pause(seldom, observationScenario.seen()))
        .isEqualTo(Duration.ofSeconds(5));
    assertThat(WriteProbe.pause(Policy.FASTEST, observationScenario.seen()))
        .isEqualTo(Duration.ofSeconds(5));
  }

  /** A standby asks for WAL only when its replay has come to the end of what it has. */
  @Test
  void evidenceExplainsWhyStandbyIsNotStreaming() {
    ReplayProgress held =
        new ReplayProgress(true, new Lsn(1), "sessions of clients hold its replay up");
    ServerState standby = recovering(disconnectedStandby("0/1000"), held);
    observationScenario.at(100).answers("eu", lacking()).answers("us", standby);
    observationScenario.at(3_100).answers("eu", lacking());

    assertThat(diagnosis().evidence())
        .endsWith("none; us receives no WAL; sessions of clients hold its replay up");

    observationScenario.answers("us", primary("0/2000"));
    assertThat(kind()).isEqualTo(Kind.TWO_PRIMARIES);
    assertThat(diagnosis().evidence())
        .contains("accept writes: eu, us; commits on eu are blocked waiting for 1");
  }

  @Test
  void returningStandbyResetsStallTimer() {
    observationScenario.at(100).answers("eu", lacking());
    observationScenario.at(2_000).answers("eu", confirmed());
    observationScenario.at(3_200).answers("eu", lacking());

    assertThat(kind()).isNotEqualTo(Kind.COMMITS_STALLED);
  }

  @Test
  void nonSynchronousReceiversDoNotPreventStall() {
    ServerState state =
        synchronousPrimary(
            "0/1000",
            "ANY 1 (us, ap)",
            sender("us", "potential", null),
            sender("x", "async", null));
    observationScenario.at(100).answers("eu", state).at(3_100).answers("eu", state);

    assertThat(kind()).isEqualTo(Kind.COMMITS_STALLED);
  }

  @Test
  void commitsStallBelowRequiredStandbyCount() {
    ServerState state =
        synchronousPrimary("0/1000", "ANY 2 (us, ap)", sender("us", "quorum", null));
    observationScenario.at(100).answers("eu", state).at(3_100).answers("eu", state);

    assertThat(kind()).isEqualTo(Kind.COMMITS_STALLED);
    assertThat(diagnosis().evidence()).endsWith("synchronous standbys connected: us");
  }

  @Test
  void asynchronousCommitsNeverStallOnStandbys() {
    observationScenario
        .at(100)
        .answers("eu", primary("0/1000"))
        .at(9_000)
        .answers("eu", primary("0/1000"));

    assertThat(kind()).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void writeWaitingForStandbysIsCommitStall() {
    answered(10_000).checked("eu", new WriteCheck.Unconfirmed());
    assertThat(kind()).isEqualTo(Kind.COMMITS_STALLED);

    observationScenario.checked("eu", ON_STANDBYS);
    assertThat(kind()).isEqualTo(Kind.COMMITS_STALLED);
  }

  @Test
  void writeWaitingForDiskIsWriteStall() {
    answered(10_000).checked("eu", ON_DISK);

    assertThat(kind()).isEqualTo(Kind.WRITES_STALLED);
    assertThat(diagnosis().evidence())
        .isEqualTo(
            "eu responds, but a test write has been stuck for more than 3 s, waiting"
                + " for IO/WALSync");
  }

  @Test
  void rejectedWriteIsWriteStall() {
    answered(10_000).checked("eu", new WriteCheck.Refused("53100", "no space left on device"));

    assertThat(kind()).isEqualTo(Kind.WRITES_STALLED);
    assertThat(diagnosis().evidence()).contains("no space left on device (53100)");
  }

  @Test
  void fullDiskIsWriteStall() {
    answered(10_000).checked("eu", new WriteCheck.NoRoom("No space left on device"));

    assertThat(kind()).isEqualTo(Kind.WRITES_STALLED);
    assertThat(diagnosis().evidence())
        .startsWith("eu responds but is out of disk space: No space left on device; free space");
  }

  @Test
  void successfulWriteEndsStall() {
    answered(10_000).checked("eu", ON_DISK).checked("eu", DONE);

    assertThat(kind()).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void ignoresExpiredWriteCheck() {
    answered(10_000).checked("eu", ON_DISK);
    assertThat(answeredKind(26_000)).isEqualTo(Kind.WRITES_STALLED);
    assertThat(answeredKind(26_001)).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void ignoresWriteCheckFromBeforeOutage() {
    answered(10_000).checked("eu", ON_DISK).at(10_100).fails("eu", FailureKind.STARTING_UP);

    assertThat(answeredKind(10_200)).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void ignoresWriteCheckWhenWriteProbeIsDisabled() {
    answered(10_000).checked("eu", ON_DISK);

    observationScenario.policy(withoutWriteProbe());

    assertThat(kind()).isEqualTo(Kind.HEALTHY);
  }

  /** The commit time excludes the network round trip. */
  @Test
  void commitTimeIsKnownUntilCheckExpires() {
    answered(10_000);
    assertThat(commitTime()).isEmpty();
    Duration way = observationScenario.seen("eu").current().orElseThrow().roundTrip();

    observationScenario.checked("eu", new WriteCheck.Accepted(way.plusMillis(700)));
    assertThat(commitTime()).contains(Duration.ofMillis(700));
    observationScenario.checked("eu", ON_DISK);
    assertThat(commitTime()).contains(Duration.ofSeconds(3));

    answered(26_001);
    assertThat(commitTime()).isEmpty();
  }

  /** Otherwise one slow write would be reported for five minutes. */
  @Test
  void slowCommitExpiresBeforeNextInfrequentCheck() {
    observationScenario.policy(Policy.FASTEST.with(PolicyField.WRITE_PROBE_INTERVAL_MS, 300_000));
    answered(10_000).checked("eu", new WriteCheck.Accepted(Duration.ofMillis(600)));

    answered(40_000);
    assertThat(commitTime()).isPresent();
    answered(50_000);
    assertThat(commitTime()).isEmpty();
  }

  private Optional<Duration> commitTime() {
    return Diagnosis.commitTime(observationScenario.seen(), observationScenario.nowNanos());
  }

  @Test
  void stalledPrimaryKeepsStateAndShowsCause() {
    answered(10_000).checked("eu", ON_DISK);

    var view =
        NodeViewFactory.view(
            observationScenario.seen(),
            observationScenario.seen("eu"),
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

  private static ServerState lacking() {
    return synchronousPrimary("0/1000", "ANY 1 (us, ap)");
  }

  private static ServerState confirmed() {
    return synchronousPrimary("0/1000", "ANY 1 (us, ap)", sender("us", "quorum", null));
  }

  private ObservationScenario answered(long ms) {
    observationScenario.at(ms).answers("eu", primary("0/1000"));
    return observationScenario
        .answers("us", standbyOf("eu", "0/1000"))
        .answers("ap", standbyOf("eu", "0/1000"));
  }

  private Kind answeredKind(long ms) {
    answered(ms);
    return kind();
  }

  private Kind kind() {
    return diagnosis().kind();
  }

  private Diagnosis diagnosis() {
    return ClusterDiagnoser.diagnose(observationScenario.seen(), observationScenario.nowNanos());
  }
}
