package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.connectingStandby;
import static org.failoverdashboard.monitoring.ServerStates.detachedStandby;
import static org.failoverdashboard.monitoring.ServerStates.disconnectedStandby;
import static org.failoverdashboard.monitoring.ServerStates.primary;
import static org.failoverdashboard.monitoring.ServerStates.readOnlyPrimary;
import static org.failoverdashboard.monitoring.ServerStates.reporting;
import static org.failoverdashboard.monitoring.ServerStates.sender;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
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
  void unknownBeforeFirstProbe() {
    assertThat(kind(ObservationScenario.of("eu", "us"))).isEqualTo(Kind.UNKNOWN);
    assertThat(kind(ObservationScenario.of("eu", "us").unpublished())).isEqualTo(Kind.UNKNOWN);
  }

  @Test
  void healthyWhenAllStandbysStream() {
    assertThat(kind(observationScenario)).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void evidenceMentionsMissingStandbyForSingleNode() {
    ObservationScenario alone = ObservationScenario.healthy("eu");
    assertThat(ClusterDiagnoser.diagnose(alone.seen(), alone.nowNanos()).evidence())
        .isEqualTo("eu accepts writes and has no standby");
  }

  @Test
  void degradedWhenStandbyIsDisconnected() {
    observationScenario.at(250).answers("us", disconnectedStandby("0/1000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.DEGRADED);
    assertThat(diagnosis(observationScenario).evidence()).isEqualTo("not streaming: us");
  }

  @Test
  void degradedWhenStandbyIsDown() {
    observationScenario.at(250).fails("ap", FailureKind.REFUSED);

    assertThat(kind(observationScenario)).isEqualTo(Kind.DEGRADED);
  }

  @Test
  void twoPrimariesWhenTwoNodesAcceptWrites() {
    observationScenario.at(250).answers("us", primary("0/2000"));

    assertThat(diagnosis(observationScenario).kind()).isEqualTo(Kind.TWO_PRIMARIES);
    assertThat(diagnosis(observationScenario).evidence()).contains("eu", "us");
  }

  @Test
  void fencedNodeIsNotSecondPrimary() {
    observationScenario.at(250).answers("us", readOnlyPrimary("0/2000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.DEGRADED);
  }

  /** The password changed during its outage, or clients hold every connection slot. */
  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"AUTHENTICATION", "NO_PASSWORD", "TOO_MANY_CONNECTIONS", "ERROR"})
  void twoPrimariesWhenFormerPrimaryRejectsConnections(FailureKind kind) {
    observationScenario.at(250).fails("eu", FailureKind.REFUSED).answers("us", primary("0/2000"));
    observationScenario.published("us").answers("ap", standbyOf("us", "0/2000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.DEGRADED);

    observationScenario.at(500).fails("eu", kind).answers("us", primary("0/2000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.TWO_PRIMARIES);
    assertThat(diagnosis(observationScenario).evidence())
        .contains("former primary eu is running again", "may be accepting writes alongside us");
  }

  /** This instance started after the password changed, so it never probed the node successfully. */
  @Test
  void unobservedFormerPrimaryIsRecognizedFromRecords() {
    ObservationScenario started =
        ObservationScenario.of("eu", "us", "ap")
            .published("us")
            .answers("us", primary("0/2000"))
            .answers("ap", standbyOf("us", "0/2000"))
            .fails("eu", FailureKind.AUTHENTICATION);
    assertThat(kind(started)).isEqualTo(Kind.DEGRADED);

    assertThat(kind(started.replaced("eu"))).isEqualTo(Kind.TWO_PRIMARIES);

    started.answers("eu", standbyOf("us", "0/2000")).fails("eu", FailureKind.AUTHENTICATION);
    assertThat(kind(started)).as("it was seen as a standby since").isEqualTo(Kind.DEGRADED);
  }

  /** On Debian, all servers share this name, and each has its own pg_hba.conf. */
  @Test
  void rebuiltFormerPrimaryIsRecognizedByReceiverCount() {
    String name = "15/main";
    observationScenario.at(250).answers("eu", reporting(name, primary("0/1000")));
    observationScenario.at(300).published("us").fails("eu", FailureKind.AUTHENTICATION);
    observationScenario
        .answers("us", reporting(name, primary("0/2000", sender(name, "async", null))))
        .answers("ap", reporting(name, standbyOf("us", "0/2000")));
    assertThat(kind(observationScenario)).as("only ap streams").isEqualTo(Kind.TWO_PRIMARIES);

    Sender one = sender(name, "async", null);
    observationScenario.at(500).answers("us", reporting(name, primary("0/2000", one, one)));
    assertThat(kind(observationScenario)).isEqualTo(Kind.DEGRADED);

    observationScenario.at(600).fails("eu", FailureKind.TOO_MANY_CONNECTIONS);
    assertThat(kind(observationScenario))
        .as("the second receiver may be another server")
        .isEqualTo(Kind.TWO_PRIMARIES);
  }

  @Test
  void deadEvenWhenAnotherNodeAcceptsWrites() {
    observationScenario.at(250).answers("us", primary("0/900"));
    observationScenario.at(500).answers("eu", primary("0/1000"));
    observationScenario.at(510).fails("eu", FailureKind.REFUSED).answers("us", primary("0/900"));
    observationScenario.at(520).answers("ap", disconnectedStandby("0/1000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void noPrimaryWhenPublishedPrimaryIsNotWritable() {
    observationScenario.at(250).answers("eu", disconnectedStandby("0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.NO_PRIMARY);

    observationScenario.at(500).answers("eu", readOnlyPrimary("0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.NO_PRIMARY);
  }

  @Test
  void namesUnpublishedWriter() {
    observationScenario.unpublished();

    assertThat(kind(observationScenario)).isEqualTo(Kind.NO_PRIMARY);
    assertThat(diagnosis(observationScenario).primary())
        .isEqualTo(observationScenario.seen("eu").node().id());
  }

  /** For example, a Patroni standby cluster that is declared on its own. */
  @Test
  void followingWhenStandbysHaveExternalUpstream() {
    ObservationScenario standbys = ObservationScenario.of("eu", "us").unpublished().at(0);
    standbys.answers("eu", standbyOf("other", "0/1000")).answers("us", standbyOf("eu", "0/1000"));

    assertThat(kind(standbys)).isEqualTo(Kind.FOLLOWING);
    assertThat(diagnosis(standbys).evidence())
        .startsWith("replicating from a server outside this cluster: eu streams from other");

    standbys.at(250).fails("us", FailureKind.REFUSED);
    assertThat(kind(standbys)).isEqualTo(Kind.FOLLOWING);

    standbys.at(500).answers("eu", disconnectedStandby("0/1000"));
    assertThat(kind(standbys)).isEqualTo(Kind.NO_PRIMARY);
  }

  @Test
  void noPrimaryWhenOnlyStandbysRespond() {
    observationScenario.at(250).fails("eu", FailureKind.REFUSED).unpublished();

    assertThat(kind(observationScenario)).isEqualTo(Kind.NO_PRIMARY);
    assertThat(diagnosis(observationScenario).primary()).isNull();
  }

  @Test
  void unknownWhenObservationsAreStale() {
    observationScenario.at(observationScenario.seen().staleAfter().toMillis() + 1);

    assertThat(kind(observationScenario)).isEqualTo(Kind.UNKNOWN);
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
  void rejectingWhenPrimaryReturnsError(FailureKind kind) {
    observationScenario.at(250).fails("eu", kind);
    standbysAreCut(300);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_REJECTING);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"CONNECTION_LOST", "NOT_POSTGRESQL", "UNTRUSTED"})
  void suspectedWhenFailureIsInconclusive(FailureKind kind) {
    observationScenario.at(250).fails("eu", kind);
    standbysAreCut(300);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"REFUSED", "RESET"})
  void deadImmediatelyWhenStoppedAndNoStandbyStreams(FailureKind kind) {
    observationScenario.at(250).fails("eu", kind);
    standbysAreCut(251);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(diagnosis(observationScenario).evidence()).contains("eu", "us, ap");
  }

  @Test
  void suspectedUntilEveryStandbyIsProbedAgain() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .at(260)
        .answers("us", disconnectedStandby("0/1"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("waiting for confirmation from ap");
  }

  @Test
  void suspectedUntilLastStandbyDisconnects() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .answers("ap", disconnectedStandby("0/1000"));
    observationScenario.at(252).answers("us", standbyOf("eu", "0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("still replicating to us; checking again");

    observationScenario.at(254).answers("us", disconnectedStandby("0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void unreachableStandbyDoesNotDelayConfirmation() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .fails("ap", FailureKind.REFUSED)
        .answers("us", disconnectedStandby("0/1"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void unresponsivePrimaryIsSuspectedUntilTimeout() {
    observationScenario.at(0).fails("eu", FailureKind.TIMED_OUT);
    standbysAreCut(499);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(observationScenario).evidence())
        .contains("(for 499 ms; the timeout is 500 ms)");
  }

  /** The host name of a removed container no longer resolves. */
  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"TIMED_OUT", "UNROUTABLE", "UNRESOLVED"})
  void deadAfterTimeoutWhenStandbysAlsoLostContact(FailureKind kind) {
    observationScenario.at(100).fails("eu", kind);
    standbysAreCut(600);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void suspectedWhileStandbyHasRecentMessage() {
    observationScenario.at(100).fails("eu", FailureKind.TIMED_OUT);
    observationScenario.at(400).answers("us", standbyOf("eu", "0/2000"));
    standbysAreCut(700);
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("a moment ago it was still replicating to us");

    standbysAreCut(901);
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void timeoutCountsFromFirstFailedProbe() {
    observationScenario
        .at(0)
        .fails("eu", FailureKind.TIMED_OUT)
        .at(450)
        .fails("eu", FailureKind.TIMED_OUT);
    standbysAreCut(501);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"REFUSED", "RESET", "TIMED_OUT", "UNROUTABLE", "UNRESOLVED"})
  void unreachableWhileStandbyStillStreams(FailureKind kind) {
    observationScenario.at(100).fails("eu", kind);
    observationScenario.at(700).answers("us", standbyOf("eu", "0/2000"));
    observationScenario.answers("ap", disconnectedStandby("0/2000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_UNREACHABLE);
    assertThat(diagnosis(observationScenario).evidence()).endsWith("it is still replicating to us");
  }

  @Test
  void cascadingStandbyIsNotWitness() {
    observationScenario.at(50).answers("ap", standbyOf("us", "0/1000"));
    observationScenario.at(250).fails("eu", FailureKind.REFUSED);
    observationScenario.at(300).answers("us", disconnectedStandby("0/1000"));
    observationScenario.answers("ap", standbyOf("us", "0/1000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void cascadingStandbyIsNotWitnessWhenItsUpstreamFails() {
    observationScenario.at(50).answers("ap", standbyOf("us", "0/1000"));
    observationScenario.at(250).fails("eu", FailureKind.REFUSED).fails("us", FailureKind.REFUSED);
    observationScenario.at(300).answers("ap", disconnectedStandby("0/1000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @Test
  void longDisconnectedStandbyIsNotWitness() {
    observationScenario.at(50).answers("us", disconnectedStandby("0/1000"));
    observationScenario.at(50).answers("ap", disconnectedStandby("0/1000"));
    stillWell(10_060);
    observationScenario.at(10_061).fails("eu", FailureKind.REFUSED);
    standbysAreCut(10_100);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("no reachable standby was streaming from it");
  }

  @Test
  void onlyRecentlyStreamingStandbyConfirmsFailure() {
    observationScenario.at(50).answers("us", disconnectedStandby("0/1000"));
    stillWell(10_060);
    observationScenario.at(10_060).answers("ap", standbyOf("eu", "0/1000"));
    observationScenario.at(10_061).fails("eu", FailureKind.REFUSED);
    standbysAreCut(10_100);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("the failure is confirmed by ap");
  }

  @Test
  void recentlyDisconnectedStandbyIsWitness() {
    observationScenario.at(50).answers("us", disconnectedStandby("0/1000"));
    observationScenario.at(50).answers("ap", disconnectedStandby("0/1000"));
    stillWell(9_000);
    observationScenario.at(9_999).fails("eu", FailureKind.REFUSED);
    standbysAreCut(10_100);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** The instance was frozen for half a minute, during which the primary failed. */
  @Test
  void witnessesAreKeptAcrossInstanceStall() {
    observationScenario.at(30_000).fails("eu", FailureKind.REFUSED);
    standbysAreCut(30_010);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** It recovered from a crash for a while, and died again before any standby was back. */
  @Test
  void witnessesAreKeptAcrossBriefPrimaryReturn() {
    observationScenario.at(250).fails("eu", FailureKind.STARTING_UP);
    standbysAreCut(260);
    observationScenario.at(16_000).answers("eu", primary("0/1000"));
    observationScenario.at(17_000).fails("eu", FailureKind.REFUSED);
    standbysAreCut(17_010);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** They lost their stream ten minutes ago, for a reason of their own. */
  @Test
  void longFlappingLinkDoesNotKeepOldWitnesses() {
    standbysAreCut(100);
    for (int second = 1; second <= 600; second += 5) {
      observationScenario.at(second * 1000).fails("eu", FailureKind.TIMED_OUT);
      stillWell(second * 1000 + 250);
    }
    observationScenario.at(601_000).fails("eu", FailureKind.REFUSED);
    standbysAreCut(601_100);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  /** The failover to node us saw ap streaming from it, and no probe has run since. */
  @Test
  void repointedStandbyIsWitnessBeforeNextProbe() {
    observationScenario.at(100).fails("eu", FailureKind.REFUSED);
    standbysAreCut(20_000);
    observationScenario.at(30_000).streams("ap", "us").published("us");
    observationScenario.at(30_010).fails("us", FailureKind.REFUSED);
    observationScenario.at(30_030).answers("ap", disconnectedStandby("0/1000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("the failure is confirmed by ap");
  }

  @Test
  void witnessesAreKeptThroughoutOutage() {
    observationScenario.at(100).fails("eu", FailureKind.REFUSED);
    for (long ms = 200; ms < 60_000; ms += 5_000) {
      observationScenario.at(ms).fails("eu", FailureKind.REFUSED);
      standbysAreCut(ms);
      assertThat(kind(observationScenario)).as("after %s ms", ms).isEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @Test
  void detachedStandbyIsNotWitness() {
    observationScenario.at(250).fails("eu", FailureKind.REFUSED);
    observationScenario
        .at(300)
        .answers("us", detachedStandby("0/1000"))
        .answers("ap", detachedStandby("0/1000"));

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @Test
  void resetShortlyAfterServerErrorIsOnlySuspected() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.CONNECTION_LOST)
        .fails("eu", FailureKind.STARTING_UP);
    observationScenario
        .at(5_000)
        .fails("eu", FailureKind.STARTING_UP)
        .at(5_100)
        .fails("eu", FailureKind.RESET);
    standbysAreCut(5_499);
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("it responded a moment ago, checking again");

    observationScenario.at(5_501).fails("eu", FailureKind.RESET);
    assertThat(kind(observationScenario))
        .as("beyond the silence limit")
        .isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void refusalShortlyAfterServerErrorIsDead() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.STARTING_UP)
        .at(260)
        .fails("eu", FailureKind.REFUSED);
    standbysAreCut(270);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** A server in crash recovery on a busy host may take seconds to say so again. */
  @Test
  void timeoutShortlyAfterServerErrorIsOnlySuspected() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.CONNECTION_LOST)
        .fails("eu", FailureKind.STARTING_UP);
    observationScenario
        .at(2_000)
        .fails("eu", FailureKind.STARTING_UP)
        .at(4_100)
        .fails("eu", FailureKind.TIMED_OUT);
    standbysAreCut(7_000);
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("it returned an error a moment ago, so it may still be running");

    observationScenario.at(7_001).fails("eu", FailureKind.TIMED_OUT);
    assertThat(kind(observationScenario))
        .as("five seconds after the error")
        .isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void serverErrorIsForgottenAfterRecovery() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.STARTING_UP)
        .at(300)
        .answers("eu", primary("0/1000"));
    observationScenario
        .at(310)
        .answers("us", standbyOf("eu", "0/1000"))
        .answers("ap", standbyOf("eu", "0/1000"));
    observationScenario.at(320).fails("eu", FailureKind.RESET);
    standbysAreCut(330);

    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void suspectedWhileReceiverIsConnecting() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .answers("ap", disconnectedStandby("0/1000"));
    observationScenario.at(260).answers("us", connectingStandby("0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(observationScenario).evidence())
        .endsWith("standbys trying to reconnect: us");

    observationScenario.at(262).answers("us", disconnectedStandby("0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void connectingReceiverIsIgnoredAfterTimeout() {
    observationScenario
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .answers("ap", disconnectedStandby("0/1000"));
    observationScenario.at(749).answers("us", connectingStandby("0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_SUSPECTED);

    observationScenario.at(750).answers("us", connectingStandby("0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @ParameterizedTest(name = "clocks {0} h apart")
  @ValueSource(longs = {-1, 0, 1})
  void clockJumpsDoNotAffectDiagnosis(long hours) {
    Duration jump = Duration.ofHours(hours);
    Instant message = Instant.EPOCH.plus(jump);
    observationScenario.at(0).answers("us", standbyOf("eu", Duration.ZERO, Instant.EPOCH));
    observationScenario
        .at(90)
        .answers("us", standbyOf("eu", Duration.ofMillis(20).minus(jump), message));
    observationScenario
        .at(100)
        .fails("eu", FailureKind.TIMED_OUT)
        .fails("ap", FailureKind.TIMED_OUT);
    observationScenario
        .at(400)
        .answers("us", standbyOf("eu", Duration.ofMillis(330).minus(jump), message));
    observationScenario.at(599).answers("us", disconnectedStandby("0/1000"));
    assertThat(kind(observationScenario)).as("before the limit").isEqualTo(Kind.PRIMARY_SUSPECTED);

    observationScenario.at(600).answers("us", disconnectedStandby("0/1000"));

    assertThat(kind(observationScenario)).as("at the limit").isEqualTo(Kind.PRIMARY_DEAD);
  }

  private void stillWell(long ms) {
    observationScenario.at(ms).answers("eu", primary("0/1000"));
  }

  @ParameterizedTest
  @EnumSource(value = FailureKind.class, names = "DATA_MISSING", mode = Mode.EXCLUDE)
  void neverDeadWhileReachableStandbyStreams(FailureKind kind) {
    for (long ms = 1; ms < 10_000; ms += 333) {
      observationScenario.at(ms).fails("eu", kind).answers("us", disconnectedStandby("0/1000"));
      observationScenario.answers("ap", standbyOf("eu", "0/1000", Duration.ofMinutes(1)));
      assertThat(kind(observationScenario)).as("after %s ms", ms).isNotEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @ParameterizedTest
  @EnumSource(value = FailureKind.class, names = "DATA_MISSING", mode = Mode.EXCLUDE)
  void neverDeadWhenNoStandbyResponds(FailureKind kind) {
    for (long ms = 1; ms < 10_000; ms += 333) {
      observationScenario
          .at(ms)
          .fails("eu", kind)
          .fails("us", kind)
          .fails("ap", FailureKind.TIMED_OUT);
      assertThat(kind(observationScenario)).as("after %s ms", ms).isNotEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @ParameterizedTest
  @EnumSource(value = FailureKind.class, names = "DATA_MISSING", mode = Mode.EXCLUDE)
  void neverDeadWithoutStandbyResponseSinceFailure(FailureKind kind) {
    observationScenario
        .at(100)
        .answers("us", disconnectedStandby("0/1000"))
        .answers("ap", disconnectedStandby("0/1000"))
        .at(101)
        .fails("eu", kind)
        .at(2_000);

    assertThat(kind(observationScenario)).isNotEqualTo(Kind.PRIMARY_DEAD);
  }

  private void standbysAreCut(long ms) {
    observationScenario.at(ms).answers("us", disconnectedStandby("0/1000"));
    observationScenario.answers("ap", disconnectedStandby("0/1000"));
  }

  private static Kind kind(ObservationScenario observationScenario) {
    return diagnosis(observationScenario).kind();
  }

  private static Diagnosis diagnosis(ObservationScenario observationScenario) {
    return ClusterDiagnoser.diagnose(observationScenario.seen(), observationScenario.nowNanos());
  }

  @Test
  void primaryThatLacksDataIsDeadEvenIfAStandbyConnectsToIt() {
    observationScenario
        .at(1)
        .fails("eu", FailureKind.DATA_MISSING)
        .answers("us", standbyOf("eu", "0/1000"));
    assertThat(kind(observationScenario)).isEqualTo(Kind.PRIMARY_DEAD);
  }
}
