package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations.Verification;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests restarts after which the primary is already ahead of what its standbys had confirmed. */
class RestartVerificationTest {
  private static final String RETRY_WAIT = "Timeout/RecoveryRetrieveRetryInterval";
  private static final ServerState DISCONNECTED = ServerStates.disconnectedStandby("0/1000");
  private static final ServerState INVALID_WAL = waiting("0/5008", RETRY_WAIT, "0");

  private final PrimaryVerifier verifier = new PrimaryVerifier();
  private ClusterObservations observations =
      ObservationScenario.withNodes("a", "b", "c").observations();
  private ServerState primary =
      primary(0, "0/100", "0/1100", sender("b", "0/1000"), sender("c", "0/1000"));
  private long nanos;

  @ParameterizedTest
  @CsvSource({"0/FF8, true", "0/1000, false"})
  void startPositionMustCoverReplicatedWalOnly(String start, boolean rejected) {
    restart(start);
    run(1, null, null);
    assertThat(observations.primaryDataReplaced()).isEqualTo(rejected);

    primary = primary(2, "0/9000", "0/9100");
    run(60, null, null);
    assertThat(observations.primaryDataReplaced()).isEqualTo(rejected);
  }

  @Test
  void startPositionCoversStandbysThatStoppedBeforeThePrimary() {
    run(2, streaming("0/1000"), streaming("0/1000"));
    primary = primary(0, "0/100", "0/1100");
    run(2, null, null);
    primary = primary(1, "0/800", "0/9000");
    run(1, null, null);
    assertThat(observations.primaryDataReplaced()).isTrue();
  }

  @Test
  void ordinaryRestartIsAcceptedAtOnceAndVerifiedByReplay() {
    restart("0/1100");
    run(1, DISCONNECTED, DISCONNECTED);
    assertAccepted(Verification.PENDING);
    run(3, streaming("0/1100"), DISCONNECTED);
    assertAccepted(Verification.PENDING);
    primary = primary(1, "0/1100", "0/9200");
    run(60, streaming("0/9100"), DISCONNECTED);
    assertAccepted(null);
  }

  @ParameterizedTest
  @CsvSource({"Timeout/RecoveryApplyDelay, 1h", "Lock/relation, 0"})
  void delayedBlockedOrAbsentStandbysRaiseNoSuspicion(String waitEvent, String delay) {
    restart("0/1100");
    run(600, waiting("0/5008", waitEvent, delay), null);
    assertAccepted(null);
  }

  @Test
  void standbyThatCannotConnectOnlyRaisesASuspicion() {
    ServerState withPartialRecord = waiting("0/2000", RETRY_WAIT, "0");
    restart("0/1100");
    run(30, withPartialRecord, null);
    assertAccepted(Verification.PENDING);
    run(1, withPartialRecord, null);
    assertAccepted(Verification.STALLED);
    assertThat(ClusterDiagnoser.diagnose(observations, nanos).evidence())
        .contains("a may have started with old data");
    run(1, streaming("0/9000"), null);
    assertAccepted(null);
  }

  @Test
  void invalidWalRejectsThePrimaryUntilAnOperatorAcceptsIt() {
    restart("0/8000");
    run(10, INVALID_WAL, null);
    assertAccepted(Verification.PENDING);
    run(5, INVALID_WAL, null);
    assertThat(observations.primaryDataReplaced()).isTrue();

    primary = primary(2, "0/9000", "0/9100");
    run(60, null, null);
    assertThat(observations.primaryDataReplaced()).isTrue();

    observations =
        observations.with(observations.cluster().withNodesInMaintenance(Set.of(id("b"), id("c"))));
    run(1, INVALID_WAL, null);
    assertAccepted(null);
  }

  @Test
  void standbyAheadOfThePrimaryProvesLossAlthoughItStreams() {
    restart("0/8000");
    run(3, streaming("0/9800"), null);
    assertThat(observations.primaryDataReplaced()).isTrue();

    primary = primary(1, "0/8000", "0/9800");
    run(3, streaming("0/9800"), null);
    assertThat(observations.primaryDataReplaced()).isTrue();
  }

  @Test
  void laggingStandbyDoesNotVerifyThePrimaryForOthers() {
    primary = primary(0, "0/100", "0/1100", sender("b", "0/1000"), sender("c", "0/200"));
    restart("0/8000");
    run(15, INVALID_WAL, streaming("0/9000"));
    assertThat(observations.primaryDataReplaced()).isTrue();
  }

  @Test
  void newInstanceNeedsEvidenceFromAllStandbys() {
    primary = primary(1, "0/800", "0/9000");
    run(15, INVALID_WAL, DISCONNECTED);
    assertAccepted(Verification.STALLED);
    run(15, INVALID_WAL, INVALID_WAL);
    assertThat(observations.primaryDataReplaced()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"0, 0/800, true", "2, 0/800, false", "0, 0/1000, false"})
  void newInstanceRejectsAPrimaryThatStartedBehindOlderCommits(
      int lastCommitSecond, String start, boolean rejected) {
    ReplayProgress progress =
        new ReplayProgress(true, DISCONNECTED.replayed(), null)
            .withLastCommitAt(Instant.ofEpochSecond(lastCommitSecond));
    primary = primary(1, start, "0/9000");
    run(15, ServerStates.withReplayProgress(DISCONNECTED, progress), null);
    assertThat(observations.primaryDataReplaced()).isEqualTo(rejected);

    run(1, streaming("0/9000"), null);
    assertAccepted(null);
  }

  private void assertAccepted(@Nullable Verification verification) {
    assertThat(observations.primary().orElseThrow().acceptsWrites()).isTrue();
    assertThat(observations.verification()).isEqualTo(verification);
  }

  private void restart(String startPosition) {
    run(2, streaming("0/1000"), streaming("0/1000"));
    primary = primary(1, startPosition, "0/9000");
  }

  /** Probes all nodes once a second. A null state stands for a standby that is down. */
  private void run(int seconds, @Nullable ServerState b, @Nullable ServerState c) {
    for (int second = 0; second < seconds; second++) {
      nanos += Duration.ofSeconds(1).toNanos();
      observations =
          verifier.afterProbe(
              observations.after(probe("b", b)).after(probe("c", c)),
              probe("a", primary),
              nanos + 1);
    }
  }

  private Observation probe(String node, @Nullable ServerState state) {
    return new Observation(
        id(node),
        "test",
        Instant.EPOCH,
        nanos,
        state == null
            ? new ProbeResult.Failed(FailureKind.REFUSED, "down")
            : new ProbeResult.Answered(state));
  }

  private NodeId id(String node) {
    return observations.cluster().node(node).orElseThrow().id();
  }

  private static ServerState streaming(String replayed) {
    return ServerStates.standbyOf("a", replayed);
  }

  private static ServerState waiting(String received, String waitEvent, String delay) {
    return ServerStates.withReplayProgress(
        DISCONNECTED,
        ReplayProgress.of(Lsn.parse(received), DISCONNECTED.replayed(), waitEvent, delay));
  }

  private static ServerState.Sender sender(String name, String position) {
    Lsn lsn = Lsn.parse(position);
    return new ServerState.Sender(name, "streaming", "async", lsn, lsn, lsn, lsn, null);
  }

  private static ServerState primary(
      int restarts, String start, String position, ServerState.Sender... senders) {
    Lsn lsn = Lsn.parse(position);
    return ServerStates.state(
        false,
        lsn,
        it -> {
          it.senders = List.of(senders);
          it.startedAt = Instant.ofEpochSecond(restarts);
          it.startPosition = Lsn.parse(start);
        });
  }
}
