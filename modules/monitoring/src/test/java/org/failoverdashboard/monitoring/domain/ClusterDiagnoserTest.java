package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.connectingStandby;
import static org.failoverdashboard.monitoring.ServerStates.detachedStandby;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.readOnlyPrimary;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;
import static org.failoverdashboard.monitoring.ServerStates.withReceiverName;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterDiagnoserTest {
  private final ObservationScenario observationScenario =
      ObservationScenario.healthy("eu", "us", "ap");

  @Test
  void diagnosisIsUnknownBeforeFirstProbe() {
    assertThat(diagnosisKind(ObservationScenario.withNodes("eu", "us"))).isEqualTo(Kind.UNKNOWN);
    assertThat(diagnosisKind(ObservationScenario.withNodes("eu", "us").withoutPrimary()))
        .isEqualTo(Kind.UNKNOWN);
  }

  @Test
  void clusterIsHealthyWhenAllStandbysStream() {
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void evidenceMentionsMissingStandbyForSingleNode() {
    ObservationScenario singleNode = ObservationScenario.healthy("eu");
    assertThat(singleNode.diagnosis().evidence()).isEqualTo("eu accepts writes and has no standby");
  }

  @Test
  void clusterIsDegradedWhenStandbyIsDisconnected() {
    observationScenario.at(250).responds("us", disconnectedStandby("0/1000"));

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.DEGRADED);
    assertThat(observationScenario.diagnosis().evidence()).isEqualTo("not streaming: us");
  }

  @Test
  void clusterIsDegradedWhenStandbyIsDown() {
    observationScenario.at(250).fails("ap", FailureKind.REFUSED);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.DEGRADED);
  }

  @Test
  void diagnosesTwoPrimariesWhenTwoNodesAcceptWrites() {
    observationScenario.at(250).responds("us", primary("0/2000"));

    assertThat(observationScenario.diagnosis().kind()).isEqualTo(Kind.TWO_PRIMARIES);
    assertThat(observationScenario.diagnosis().evidence()).contains("eu", "us");
  }

  @Test
  void fencedNodeIsNotSecondPrimary() {
    observationScenario.at(250).responds("us", readOnlyPrimary("0/2000"));

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.DEGRADED);
  }

  /** The password changed during its outage, or clients hold every connection slot. */
  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"AUTHENTICATION", "NO_PASSWORD", "TOO_MANY_CONNECTIONS", "ERROR"})
  void diagnosesTwoPrimariesWhenFormerPrimaryRejectsConnections(FailureKind kind) {
    observationScenario.at(250).fails("eu", FailureKind.REFUSED).responds("us", primary("0/2000"));
    observationScenario.withPrimary("us").responds("ap", standbyOf("us", "0/2000"));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.DEGRADED);

    observationScenario.at(500).fails("eu", kind).responds("us", primary("0/2000"));

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.TWO_PRIMARIES);
    assertThat(observationScenario.diagnosis().evidence())
        .contains("former primary eu is running again", "may be accepting writes alongside us");
  }

  /** This instance started after the password changed, so it never probed the node successfully. */
  @Test
  void unobservedFormerPrimaryIsRecognizedFromRecords() {
    ObservationScenario freshScenario =
        ObservationScenario.withNodes("eu", "us", "ap")
            .withPrimary("us")
            .responds("us", primary("0/2000"))
            .responds("ap", standbyOf("us", "0/2000"))
            .fails("eu", FailureKind.AUTHENTICATION);
    assertThat(diagnosisKind(freshScenario)).isEqualTo(Kind.DEGRADED);

    assertThat(diagnosisKind(freshScenario.withFormerPrimary("eu"))).isEqualTo(Kind.TWO_PRIMARIES);

    freshScenario.responds("eu", standbyOf("us", "0/2000")).fails("eu", FailureKind.AUTHENTICATION);
    assertThat(diagnosisKind(freshScenario))
        .as("it was seen as a standby since")
        .isEqualTo(Kind.DEGRADED);
  }

  /** On Debian, all servers share this name, and each has its own pg_hba.conf. */
  @Test
  void rebuiltFormerPrimaryIsRecognizedByWalReceiverCount() {
    String name = "15/main";
    observationScenario.at(250).responds("eu", withReceiverName(name, primary("0/1000")));
    observationScenario.at(300).withPrimary("us").fails("eu", FailureKind.AUTHENTICATION);
    observationScenario
        .responds("us", withReceiverName(name, primary("0/2000", sender(name, "async", null))))
        .responds("ap", withReceiverName(name, standbyOf("us", "0/2000")));
    assertThat(diagnosisKind(observationScenario))
        .as("only ap streams")
        .isEqualTo(Kind.TWO_PRIMARIES);

    Sender walSender = sender(name, "async", null);
    observationScenario
        .at(500)
        .responds("us", withReceiverName(name, primary("0/2000", walSender, walSender)));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.DEGRADED);

    observationScenario.at(600).fails("eu", FailureKind.TOO_MANY_CONNECTIONS);
    assertThat(diagnosisKind(observationScenario))
        .as("the second receiver may be another server")
        .isEqualTo(Kind.TWO_PRIMARIES);
  }

  @Test
  void primaryIsDeadEvenWhenAnotherNodeAcceptsWrites() {
    observationScenario.at(250).responds("us", primary("0/900"));
    observationScenario.at(500).responds("eu", primary("0/1000"));
    observationScenario.at(510).fails("eu", FailureKind.REFUSED).responds("us", primary("0/900"));
    observationScenario.at(520).responds("ap", disconnectedStandby("0/1000"));

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void diagnosesNoPrimaryWhenPublishedPrimaryIsNotWritable() {
    observationScenario.at(250).responds("eu", disconnectedStandby("0/1000"));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.NO_PRIMARY);

    observationScenario.at(500).responds("eu", readOnlyPrimary("0/1000"));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.NO_PRIMARY);
  }

  @Test
  void diagnosisNamesUnpublishedWritableNode() {
    observationScenario.withoutPrimary();

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.NO_PRIMARY);
    assertThat(observationScenario.diagnosis().primary())
        .isEqualTo(observationScenario.observations("eu").node().id());
  }

  /** For example, a Patroni standby cluster that is declared on its own. */
  @Test
  void diagnosesStandbyClusterWhenStandbysHaveExternalUpstream() {
    ObservationScenario standbys = ObservationScenario.withNodes("eu", "us").withoutPrimary().at(0);
    standbys.responds("eu", standbyOf("other", "0/1000")).responds("us", standbyOf("eu", "0/1000"));

    assertThat(diagnosisKind(standbys)).isEqualTo(Kind.FOLLOWING);
    assertThat(standbys.diagnosis().evidence())
        .startsWith("replicating from a server outside this cluster: eu streams from other");

    standbys.at(250).fails("us", FailureKind.REFUSED);
    assertThat(diagnosisKind(standbys)).isEqualTo(Kind.FOLLOWING);

    standbys.at(500).responds("eu", disconnectedStandby("0/1000"));
    assertThat(diagnosisKind(standbys)).isEqualTo(Kind.NO_PRIMARY);
  }

  @Test
  void diagnosesNoPrimaryWhenOnlyStandbysRespond() {
    observationScenario.at(250).fails("eu", FailureKind.REFUSED).withoutPrimary();

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.NO_PRIMARY);
    assertThat(observationScenario.diagnosis().primary()).isNull();
  }

  @Test
  void diagnosisIsUnknownWhenObservationsAreStale() {
    observationScenario.at(observationScenario.observations().staleAfter().toMillis() + 1);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.UNKNOWN);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {
        "STARTING_UP",
        "STARTING_OR_STOPPING",
        "SHUTTING_DOWN",
        "TOO_MANY_CONNECTIONS",
        "AUTHENTICATION",
        "ERROR"
      })
  void primaryIsDiagnosedAsRejectingWhenItReturnsError(FailureKind kind) {
    observationScenario.at(250).fails("eu", kind);
    disconnectStandbysAt(300);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_REJECTING);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"CONNECTION_LOST", "NOT_POSTGRESQL", "UNTRUSTED"})
  void primaryIsSuspectedWhenFailureIsInconclusive(FailureKind kind) {
    observationScenario.at(250).fails("eu", kind);
    disconnectStandbysAt(300);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"REFUSED", "RESET"})
  void stoppedPrimaryIsDeadImmediatelyWhenNoStandbyStreams(FailureKind kind) {
    observationScenario.at(250).fails("eu", kind);
    disconnectStandbysAt(251);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(observationScenario.diagnosis().evidence()).contains("eu", "us, ap");
  }

  @Test
  void primaryIsSuspectedUntilEveryStandbyIsProbedAgain() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .at(260)
        .responds("us", disconnectedStandby("0/1"));

    assertDiagnosis(Kind.PRIMARY_SUSPECTED, "waiting for confirmation from ap");
  }

  @Test
  void primaryIsSuspectedUntilLastStandbyDisconnects() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .responds("ap", disconnectedStandby("0/1000"));
    observationScenario.at(252).responds("us", standbyOf("eu", "0/1000"));
    assertDiagnosis(Kind.PRIMARY_SUSPECTED, "still replicating to us; checking again");

    observationScenario.at(254).responds("us", disconnectedStandby("0/1000"));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void unreachableStandbyDoesNotDelayFailureConfirmation() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .fails("ap", FailureKind.REFUSED)
        .responds("us", disconnectedStandby("0/1"));

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void unresponsivePrimaryIsSuspectedUntilTimeout() {
    observationScenario.at(0).fails("eu", FailureKind.TIMED_OUT);
    disconnectStandbysAt(499);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(observationScenario.diagnosis().evidence())
        .contains("(for 499 ms; the timeout is 500 ms)");
  }

  /** The host name of a removed container no longer resolves. */
  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"TIMED_OUT", "UNROUTABLE", "UNRESOLVED"})
  void primaryIsDeadAfterTimeoutWhenStandbysAlsoLostContact(FailureKind kind) {
    observationScenario.at(100).fails("eu", kind);
    disconnectStandbysAt(600);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void primaryIsOnlySuspectedWhileStandbyHasRecentWalMessage() {
    observationScenario.at(100).fails("eu", FailureKind.TIMED_OUT);
    observationScenario.at(400).responds("us", standbyOf("eu", "0/2000"));
    disconnectStandbysAt(700);
    assertDiagnosis(Kind.PRIMARY_SUSPECTED, "a moment ago it was still replicating to us");

    disconnectStandbysAt(901);
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void timeoutCountsFromFirstFailedProbe() {
    observationScenario
        .at(0)
        .fails("eu", FailureKind.TIMED_OUT)
        .at(450)
        .fails("eu", FailureKind.TIMED_OUT);
    disconnectStandbysAt(501);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"REFUSED", "RESET", "TIMED_OUT", "UNROUTABLE", "UNRESOLVED"})
  void primaryIsOnlyUnreachableWhileStandbyStillStreams(FailureKind kind) {
    observationScenario.at(100).fails("eu", kind);
    observationScenario.at(700).responds("us", standbyOf("eu", "0/2000"));
    observationScenario.responds("ap", disconnectedStandby("0/2000"));

    assertDiagnosis(Kind.PRIMARY_UNREACHABLE, "it is still replicating to us");
  }

  @Test
  void cascadingStandbyIsNotWitness() {
    observationScenario.at(50).responds("ap", standbyOf("us", "0/1000"));
    observationScenario.at(250).fails("eu", FailureKind.REFUSED);
    observationScenario.at(300).responds("us", disconnectedStandby("0/1000"));
    observationScenario.responds("ap", standbyOf("us", "0/1000"));

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void cascadingStandbyIsNotWitnessWhenItsUpstreamFails() {
    observationScenario.at(50).responds("ap", standbyOf("us", "0/1000"));
    observationScenario.at(250).fails("eu", FailureKind.REFUSED).fails("us", FailureKind.REFUSED);
    observationScenario.at(300).responds("ap", disconnectedStandby("0/1000"));

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @Test
  void longDisconnectedStandbyIsNotWitness() {
    observationScenario.at(50).responds("us", disconnectedStandby("0/1000"));
    observationScenario.at(50).responds("ap", disconnectedStandby("0/1000"));
    primaryRespondsAt(10_060);
    observationScenario.at(10_061).fails("eu", FailureKind.REFUSED);
    disconnectStandbysAt(10_100);

    assertDiagnosis(Kind.PRIMARY_SUSPECTED, "no reachable standby was streaming from it");
  }

  @Test
  void onlyRecentlyStreamingStandbyConfirmsFailure() {
    observationScenario.at(50).responds("us", disconnectedStandby("0/1000"));
    primaryRespondsAt(10_060);
    observationScenario.at(10_060).responds("ap", standbyOf("eu", "0/1000"));
    observationScenario.at(10_061).fails("eu", FailureKind.REFUSED);
    disconnectStandbysAt(10_100);

    assertDiagnosis(Kind.PRIMARY_DEAD, "the failure is confirmed by ap");
  }

  @Test
  void recentlyDisconnectedStandbyIsWitness() {
    observationScenario.at(50).responds("us", disconnectedStandby("0/1000"));
    observationScenario.at(50).responds("ap", disconnectedStandby("0/1000"));
    primaryRespondsAt(9_000);
    observationScenario.at(9_999).fails("eu", FailureKind.REFUSED);
    disconnectStandbysAt(10_100);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** The instance was frozen for half a minute, during which the primary failed. */
  @Test
  void witnessesAreKeptAcrossInstanceStall() {
    observationScenario.at(30_000).fails("eu", FailureKind.REFUSED);
    disconnectStandbysAt(30_010);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** It recovered from a crash for a while, and died again before any standby was back. */
  @Test
  void witnessesAreKeptAcrossBriefPrimaryReturn() {
    observationScenario.at(250).fails("eu", FailureKind.STARTING_UP);
    disconnectStandbysAt(260);
    observationScenario.at(16_000).responds("eu", primary("0/1000"));
    observationScenario.at(17_000).fails("eu", FailureKind.REFUSED);
    disconnectStandbysAt(17_010);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** They lost their stream ten minutes ago, for a reason of their own. */
  @Test
  void longFlappingLinkDoesNotKeepOldWitnesses() {
    disconnectStandbysAt(100);
    for (int second = 1; second <= 600; second += 5) {
      observationScenario.at(second * 1000).fails("eu", FailureKind.TIMED_OUT);
      primaryRespondsAt(second * 1000 + 250);
    }
    observationScenario.at(601_000).fails("eu", FailureKind.REFUSED);
    disconnectStandbysAt(601_100);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  /** The failover to node us saw ap streaming from it, and no probe has run since. */
  @Test
  void repointedStandbyIsWitnessBeforeNextProbe() {
    observationScenario.at(100).fails("eu", FailureKind.REFUSED);
    disconnectStandbysAt(20_000);
    observationScenario.at(30_000).withStreaming("ap", "us").withPrimary("us");
    observationScenario.at(30_010).fails("us", FailureKind.REFUSED);
    observationScenario.at(30_030).responds("ap", disconnectedStandby("0/1000"));

    assertDiagnosis(Kind.PRIMARY_DEAD, "the failure is confirmed by ap");
  }

  @Test
  void witnessesAreKeptThroughoutOutage() {
    observationScenario.at(100).fails("eu", FailureKind.REFUSED);
    for (long ms = 200; ms < 60_000; ms += 5_000) {
      observationScenario.at(ms).fails("eu", FailureKind.REFUSED);
      disconnectStandbysAt(ms);
      assertThat(diagnosisKind(observationScenario))
          .as("after %s ms", ms)
          .isEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @Test
  void detachedStandbyIsNotWitness() {
    observationScenario.at(250).fails("eu", FailureKind.REFUSED);
    observationScenario
        .at(300)
        .responds("us", detachedStandby("0/1000"))
        .responds("ap", detachedStandby("0/1000"));

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @Test
  void connectionResetSoonAfterServerErrorLeavesPrimarySuspected() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.CONNECTION_LOST)
        .fails("eu", FailureKind.STARTING_UP);
    observationScenario
        .at(5_000)
        .fails("eu", FailureKind.STARTING_UP)
        .at(5_100)
        .fails("eu", FailureKind.RESET);
    disconnectStandbysAt(5_499);
    assertDiagnosis(Kind.PRIMARY_SUSPECTED, "it responded a moment ago, checking again");

    observationScenario.at(5_501).fails("eu", FailureKind.RESET);
    assertThat(diagnosisKind(observationScenario))
        .as("beyond the unresponsive timeout")
        .isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void connectionRefusalSoonAfterServerErrorMeansPrimaryIsDead() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.STARTING_UP)
        .at(260)
        .fails("eu", FailureKind.REFUSED);
    disconnectStandbysAt(270);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** A server in crash recovery on a busy host may take seconds to say so again. */
  @Test
  void timeoutSoonAfterServerErrorLeavesPrimarySuspected() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.CONNECTION_LOST)
        .fails("eu", FailureKind.STARTING_UP);
    observationScenario
        .at(2_000)
        .fails("eu", FailureKind.STARTING_UP)
        .at(4_100)
        .fails("eu", FailureKind.TIMED_OUT);
    disconnectStandbysAt(7_000);
    assertDiagnosis(
        Kind.PRIMARY_SUSPECTED, "it returned an error a moment ago, so it may still be running");

    observationScenario.at(7_001).fails("eu", FailureKind.TIMED_OUT);
    assertThat(diagnosisKind(observationScenario))
        .as("five seconds after the error")
        .isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void serverErrorIsForgottenAfterRecovery() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.STARTING_UP)
        .at(300)
        .responds("eu", primary("0/1000"));
    observationScenario
        .at(310)
        .responds("us", standbyOf("eu", "0/1000"))
        .responds("ap", standbyOf("eu", "0/1000"));
    observationScenario.at(320).fails("eu", FailureKind.RESET);
    disconnectStandbysAt(330);

    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void primaryIsOnlySuspectedWhileWalReceiverIsConnecting() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .responds("ap", disconnectedStandby("0/1000"));
    observationScenario.at(260).responds("us", connectingStandby("0/1000"));
    assertDiagnosis(Kind.PRIMARY_SUSPECTED, "standbys trying to reconnect: us");

    observationScenario.at(262).responds("us", disconnectedStandby("0/1000"));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void connectingReceiverIsIgnoredAfterTimeout() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .responds("ap", disconnectedStandby("0/1000"));
    observationScenario.at(749).responds("us", connectingStandby("0/1000"));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);

    observationScenario.at(750).responds("us", connectingStandby("0/1000"));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @ParameterizedTest(name = "clocks {0} h apart")
  @ValueSource(longs = {-1, 0, 1})
  void clockJumpsDoNotAffectDiagnosis(long hours) {
    Duration clockJump = Duration.ofHours(hours);
    Instant message = Instant.EPOCH.plus(clockJump);
    observationScenario.at(0).responds("us", standbyOf("eu", Duration.ZERO, Instant.EPOCH));
    observationScenario
        .at(90)
        .responds("us", standbyOf("eu", Duration.ofMillis(20).minus(clockJump), message));
    observationScenario
        .at(100)
        .fails("eu", FailureKind.TIMED_OUT)
        .fails("ap", FailureKind.TIMED_OUT);
    observationScenario
        .at(400)
        .responds("us", standbyOf("eu", Duration.ofMillis(330).minus(clockJump), message));
    observationScenario.at(599).responds("us", disconnectedStandby("0/1000"));
    assertThat(diagnosisKind(observationScenario))
        .as("before the limit")
        .isEqualTo(Kind.PRIMARY_SUSPECTED);

    observationScenario.at(600).responds("us", disconnectedStandby("0/1000"));

    assertThat(diagnosisKind(observationScenario)).as("at the limit").isEqualTo(Kind.PRIMARY_DEAD);
  }

  private void primaryRespondsAt(long ms) {
    observationScenario.at(ms).responds("eu", primary("0/1000"));
  }

  @ParameterizedTest
  @EnumSource(value = FailureKind.class, names = "DATA_MISSING", mode = Mode.EXCLUDE)
  void primaryIsNeverDeadWhileReachableStandbyStreams(FailureKind kind) {
    for (long ms = 1; ms < 10_000; ms += 333) {
      observationScenario.at(ms).fails("eu", kind).responds("us", disconnectedStandby("0/1000"));
      observationScenario.responds("ap", standbyOf("eu", "0/1000", Duration.ofMinutes(1)));
      assertThat(diagnosisKind(observationScenario))
          .as("after %s ms", ms)
          .isNotEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @ParameterizedTest
  @EnumSource(value = FailureKind.class, names = "DATA_MISSING", mode = Mode.EXCLUDE)
  void primaryIsNeverDeadWhenNoStandbyResponds(FailureKind kind) {
    for (long ms = 1; ms < 10_000; ms += 333) {
      observationScenario
          .at(ms)
          .fails("eu", kind)
          .fails("us", kind)
          .fails("ap", FailureKind.TIMED_OUT);
      assertThat(diagnosisKind(observationScenario))
          .as("after %s ms", ms)
          .isNotEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @ParameterizedTest
  @EnumSource(value = FailureKind.class, names = "DATA_MISSING", mode = Mode.EXCLUDE)
  void primaryIsNeverDeadWithoutStandbyResponseSinceFailure(FailureKind kind) {
    observationScenario
        .at(100)
        .responds("us", disconnectedStandby("0/1000"))
        .responds("ap", disconnectedStandby("0/1000"))
        .at(101)
        .fails("eu", kind)
        .at(2_000);

    assertThat(diagnosisKind(observationScenario)).isNotEqualTo(Kind.PRIMARY_DEAD);
  }

  private void assertDiagnosis(Kind kind, String endOfEvidence) {
    assertThat(diagnosisKind(observationScenario)).isEqualTo(kind);
    assertThat(observationScenario.diagnosis().evidence()).endsWith(endOfEvidence);
  }

  private void disconnectStandbysAt(long ms) {
    observationScenario.at(ms).responds("us", disconnectedStandby("0/1000"));
    observationScenario.responds("ap", disconnectedStandby("0/1000"));
  }

  private static Kind diagnosisKind(ObservationScenario observationScenario) {
    return observationScenario.diagnosis().kind();
  }

  @Test
  void primaryThatLacksDataIsDeadEvenIfAStandbyConnectsToIt() {
    observationScenario
        .at(1)
        .fails("eu", FailureKind.DATA_MISSING)
        .responds("us", standbyOf("eu", "0/1000"));
    assertThat(diagnosisKind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }
}
