package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.Servers.connectingStandby;
import static org.failoverdashboard.monitoring.Servers.cutStandby;
import static org.failoverdashboard.monitoring.Servers.disconnectedStandby;
import static org.failoverdashboard.monitoring.Servers.primary;
import static org.failoverdashboard.monitoring.Servers.readOnlyPrimary;
import static org.failoverdashboard.monitoring.Servers.reporting;
import static org.failoverdashboard.monitoring.Servers.sender;
import static org.failoverdashboard.monitoring.Servers.standbyOf;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.monitoring.Scene;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState.Sender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

class DiagnoserTest {
  private final Scene scene = Scene.healthy("eu", "us", "ap");

  @Test
  void unknownBeforeFirstProbe() {
    assertThat(kind(Scene.of("eu", "us"))).isEqualTo(Kind.UNKNOWN);
    assertThat(kind(Scene.of("eu", "us").unpublished())).isEqualTo(Kind.UNKNOWN);
  }

  @Test
  void healthyWhenAllStandbysStream() {
    assertThat(kind(scene)).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void evidenceMentionsMissingStandbyForSingleNode() {
    Scene alone = Scene.healthy("eu");
    assertThat(Diagnoser.diagnose(alone.seen(), alone.nowNanos()).evidence())
        .isEqualTo("eu accepts writes and has no standby");
  }

  @Test
  void degradedWhenStandbyIsDisconnected() {
    scene.at(250).answers("us", disconnectedStandby("0/1000"));

    assertThat(kind(scene)).isEqualTo(Kind.DEGRADED);
    assertThat(diagnosis(scene).evidence()).isEqualTo("not streaming: us");
  }

  @Test
  void degradedWhenStandbyIsDown() {
    scene.at(250).fails("ap", FailureKind.REFUSED);

    assertThat(kind(scene)).isEqualTo(Kind.DEGRADED);
  }

  @Test
  void twoPrimariesWhenTwoNodesAcceptWrites() {
    scene.at(250).answers("us", primary("0/2000"));

    assertThat(diagnosis(scene).kind()).isEqualTo(Kind.TWO_PRIMARIES);
    assertThat(diagnosis(scene).evidence()).contains("eu", "us");
  }

  @Test
  void fencedNodeIsNotSecondPrimary() {
    scene.at(250).answers("us", readOnlyPrimary("0/2000"));

    assertThat(kind(scene)).isEqualTo(Kind.DEGRADED);
  }

  /** The password changed during its outage, or clients hold every connection slot. */
  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"AUTHENTICATION", "NO_PASSWORD", "TOO_MANY_CONNECTIONS", "ERROR"})
  void twoPrimariesWhenFormerPrimaryRejectsConnections(FailureKind kind) {
    scene.at(250).fails("eu", FailureKind.REFUSED).answers("us", primary("0/2000"));
    scene.published("us").answers("ap", standbyOf("us", "0/2000"));
    assertThat(kind(scene)).isEqualTo(Kind.DEGRADED);

    scene.at(500).fails("eu", kind).answers("us", primary("0/2000"));

    assertThat(kind(scene)).isEqualTo(Kind.TWO_PRIMARIES);
    assertThat(diagnosis(scene).evidence())
        .contains("former primary eu is running again", "may be accepting writes alongside us");
  }

  /** This instance started after the password changed, so it never probed the node successfully. */
  @Test
  void unobservedFormerPrimaryIsRecognizedFromRecords() {
    Scene started =
        Scene.of("eu", "us", "ap")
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
    scene.at(250).answers("eu", reporting(name, primary("0/1000")));
    scene.at(300).published("us").fails("eu", FailureKind.AUTHENTICATION);
    scene
        .answers("us", reporting(name, primary("0/2000", sender(name, "async", null))))
        .answers("ap", reporting(name, standbyOf("us", "0/2000")));
    assertThat(kind(scene)).as("only ap streams").isEqualTo(Kind.TWO_PRIMARIES);

    Sender one = sender(name, "async", null);
    scene.at(500).answers("us", reporting(name, primary("0/2000", one, one)));
    assertThat(kind(scene)).isEqualTo(Kind.DEGRADED);

    scene.at(600).fails("eu", FailureKind.TOO_MANY_CONNECTIONS);
    assertThat(kind(scene))
        .as("the second receiver may be another server")
        .isEqualTo(Kind.TWO_PRIMARIES);
  }

  @Test
  void deadEvenWhenAnotherNodeAcceptsWrites() {
    scene.at(250).answers("us", primary("0/900"));
    scene.at(500).answers("eu", primary("0/1000"));
    scene.at(510).fails("eu", FailureKind.REFUSED).answers("us", primary("0/900"));
    scene.at(520).answers("ap", disconnectedStandby("0/1000"));

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void noPrimaryWhenPublishedPrimaryIsNotWritable() {
    scene.at(250).answers("eu", disconnectedStandby("0/1000"));
    assertThat(kind(scene)).isEqualTo(Kind.NO_PRIMARY);

    scene.at(500).answers("eu", readOnlyPrimary("0/1000"));
    assertThat(kind(scene)).isEqualTo(Kind.NO_PRIMARY);
  }

  @Test
  void namesUnpublishedWriter() {
    scene.unpublished();

    assertThat(kind(scene)).isEqualTo(Kind.NO_PRIMARY);
    assertThat(diagnosis(scene).primary()).isEqualTo(scene.seen("eu").node().id());
  }

  /** For example, a Patroni standby cluster that is declared on its own. */
  @Test
  void followingWhenStandbysHaveExternalUpstream() {
    Scene standbys = Scene.of("eu", "us").unpublished().at(0);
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
    scene.at(250).fails("eu", FailureKind.REFUSED).unpublished();

    assertThat(kind(scene)).isEqualTo(Kind.NO_PRIMARY);
    assertThat(diagnosis(scene).primary()).isNull();
  }

  @Test
  void unknownWhenObservationsAreStale() {
    scene.at(scene.seen().staleAfter().toMillis() + 1);

    assertThat(kind(scene)).isEqualTo(Kind.UNKNOWN);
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
    scene.at(250).fails("eu", kind);
    standbysAreCut(300);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_REJECTING);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"CONNECTION_LOST", "NOT_POSTGRESQL", "UNTRUSTED"})
  void suspectedWhenFailureIsInconclusive(FailureKind kind) {
    scene.at(250).fails("eu", kind);
    standbysAreCut(300);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"REFUSED", "RESET"})
  void deadImmediatelyWhenStoppedAndNoStandbyStreams(FailureKind kind) {
    scene.at(250).fails("eu", kind);
    standbysAreCut(251);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(diagnosis(scene).evidence()).contains("eu", "us, ap");
  }

  @Test
  void suspectedUntilEveryStandbyIsProbedAgain() {
    scene
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .at(260)
        .answers("us", disconnectedStandby("0/1"));

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(scene).evidence()).endsWith("waiting for confirmation from ap");
  }

  @Test
  void suspectedUntilLastStandbyDisconnects() {
    scene.at(250).fails("eu", FailureKind.REFUSED).answers("ap", disconnectedStandby("0/1000"));
    scene.at(252).answers("us", standbyOf("eu", "0/1000"));
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(scene).evidence()).endsWith("still replicating to us; checking again");

    scene.at(254).answers("us", disconnectedStandby("0/1000"));
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void unreachableStandbyDoesNotDelayConfirmation() {
    scene
        .at(250)
        .fails("eu", FailureKind.REFUSED)
        .fails("ap", FailureKind.REFUSED)
        .answers("us", disconnectedStandby("0/1"));

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void unresponsivePrimaryIsSuspectedUntilTimeout() {
    scene.at(0).fails("eu", FailureKind.TIMED_OUT);
    standbysAreCut(499);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(scene).evidence()).contains("(for 499 ms; the timeout is 500 ms)");
  }

  /** The host name of a removed container no longer resolves. */
  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"TIMED_OUT", "UNROUTABLE", "UNRESOLVED"})
  void deadAfterTimeoutWhenStandbysAlsoLostContact(FailureKind kind) {
    scene.at(100).fails("eu", kind);
    standbysAreCut(600);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void suspectedWhileStandbyHasRecentMessage() {
    scene.at(100).fails("eu", FailureKind.TIMED_OUT);
    scene.at(400).answers("us", standbyOf("eu", "0/2000"));
    standbysAreCut(700);
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(scene).evidence()).endsWith("a moment ago it was still replicating to us");

    standbysAreCut(901);
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void timeoutCountsFromFirstFailedProbe() {
    scene.at(0).fails("eu", FailureKind.TIMED_OUT).at(450).fails("eu", FailureKind.TIMED_OUT);
    standbysAreCut(501);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"REFUSED", "RESET", "TIMED_OUT", "UNROUTABLE", "UNRESOLVED"})
  void unreachableWhileStandbyStillStreams(FailureKind kind) {
    scene.at(100).fails("eu", kind);
    scene.at(700).answers("us", standbyOf("eu", "0/2000"));
    scene.answers("ap", disconnectedStandby("0/2000"));

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_UNREACHABLE);
    assertThat(diagnosis(scene).evidence()).endsWith("it is still replicating to us");
  }

  @Test
  void cascadingStandbyIsNotWitness() {
    scene.at(50).answers("ap", standbyOf("us", "0/1000"));
    scene.at(250).fails("eu", FailureKind.REFUSED);
    scene.at(300).answers("us", disconnectedStandby("0/1000"));
    scene.answers("ap", standbyOf("us", "0/1000"));

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void cascadingStandbyIsNotWitnessWhenItsUpstreamFails() {
    scene.at(50).answers("ap", standbyOf("us", "0/1000"));
    scene.at(250).fails("eu", FailureKind.REFUSED).fails("us", FailureKind.REFUSED);
    scene.at(300).answers("ap", disconnectedStandby("0/1000"));

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @Test
  void longDisconnectedStandbyIsNotWitness() {
    scene.at(50).answers("us", disconnectedStandby("0/1000"));
    scene.at(50).answers("ap", disconnectedStandby("0/1000"));
    stillWell(10_060);
    scene.at(10_061).fails("eu", FailureKind.REFUSED);
    standbysAreCut(10_100);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(scene).evidence()).endsWith("no reachable standby was streaming from it");
  }

  @Test
  void onlyRecentlyStreamingStandbyConfirmsFailure() {
    scene.at(50).answers("us", disconnectedStandby("0/1000"));
    stillWell(10_060);
    scene.at(10_060).answers("ap", standbyOf("eu", "0/1000"));
    scene.at(10_061).fails("eu", FailureKind.REFUSED);
    standbysAreCut(10_100);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(diagnosis(scene).evidence()).endsWith("the failure is confirmed by ap");
  }

  @Test
  void recentlyDisconnectedStandbyIsWitness() {
    scene.at(50).answers("us", disconnectedStandby("0/1000"));
    scene.at(50).answers("ap", disconnectedStandby("0/1000"));
    stillWell(9_000);
    scene.at(9_999).fails("eu", FailureKind.REFUSED);
    standbysAreCut(10_100);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** The instance was frozen for half a minute, during which the primary failed. */
  @Test
  void witnessesAreKeptAcrossInstanceStall() {
    scene.at(30_000).fails("eu", FailureKind.REFUSED);
    standbysAreCut(30_010);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** It recovered from a crash for a while, and died again before any standby was back. */
  @Test
  void witnessesAreKeptAcrossBriefPrimaryReturn() {
    scene.at(250).fails("eu", FailureKind.STARTING_UP);
    standbysAreCut(260);
    scene.at(16_000).answers("eu", primary("0/1000"));
    scene.at(17_000).fails("eu", FailureKind.REFUSED);
    standbysAreCut(17_010);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** They lost their stream ten minutes ago, for a reason of their own. */
  @Test
  void longFlappingLinkDoesNotKeepOldWitnesses() {
    standbysAreCut(100);
    for (int second = 1; second <= 600; second += 5) {
      scene.at(second * 1000).fails("eu", FailureKind.TIMED_OUT);
      stillWell(second * 1000 + 250);
    }
    scene.at(601_000).fails("eu", FailureKind.REFUSED);
    standbysAreCut(601_100);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  /** The failover to node us saw ap streaming from it, and no probe has run since. */
  @Test
  void repointedStandbyIsWitnessBeforeNextProbe() {
    scene.at(100).fails("eu", FailureKind.REFUSED);
    standbysAreCut(20_000);
    scene.at(30_000).streams("ap", "us").published("us");
    scene.at(30_010).fails("us", FailureKind.REFUSED);
    scene.at(30_030).answers("ap", disconnectedStandby("0/1000"));

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(diagnosis(scene).evidence()).endsWith("the failure is confirmed by ap");
  }

  @Test
  void witnessesAreKeptThroughoutOutage() {
    scene.at(100).fails("eu", FailureKind.REFUSED);
    for (long ms = 200; ms < 60_000; ms += 5_000) {
      scene.at(ms).fails("eu", FailureKind.REFUSED);
      standbysAreCut(ms);
      assertThat(kind(scene)).as("after %s ms", ms).isEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @Test
  void detachedStandbyIsNotWitness() {
    scene.at(250).fails("eu", FailureKind.REFUSED);
    scene.at(300).answers("us", cutStandby("0/1000")).answers("ap", cutStandby("0/1000"));

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
  }

  @Test
  void resetShortlyAfterServerErrorIsOnlySuspected() {
    scene.at(250).fails("eu", FailureKind.CONNECTION_LOST).fails("eu", FailureKind.STARTING_UP);
    scene.at(5_000).fails("eu", FailureKind.STARTING_UP).at(5_100).fails("eu", FailureKind.RESET);
    standbysAreCut(5_499);
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(scene).evidence()).endsWith("it responded a moment ago, checking again");

    scene.at(5_501).fails("eu", FailureKind.RESET);
    assertThat(kind(scene)).as("beyond the silence limit").isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void refusalShortlyAfterServerErrorIsDead() {
    scene.at(250).fails("eu", FailureKind.STARTING_UP).at(260).fails("eu", FailureKind.REFUSED);
    standbysAreCut(270);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  /** A server in crash recovery on a busy host may take seconds to say so again. */
  @Test
  void timeoutShortlyAfterServerErrorIsOnlySuspected() {
    scene.at(250).fails("eu", FailureKind.CONNECTION_LOST).fails("eu", FailureKind.STARTING_UP);
    scene
        .at(2_000)
        .fails("eu", FailureKind.STARTING_UP)
        .at(4_100)
        .fails("eu", FailureKind.TIMED_OUT);
    standbysAreCut(7_000);
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(scene).evidence())
        .endsWith("it returned an error a moment ago, so it may still be running");

    scene.at(7_001).fails("eu", FailureKind.TIMED_OUT);
    assertThat(kind(scene)).as("five seconds after the error").isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void serverErrorIsForgottenAfterRecovery() {
    scene.at(250).fails("eu", FailureKind.STARTING_UP).at(300).answers("eu", primary("0/1000"));
    scene.at(310).answers("us", standbyOf("eu", "0/1000")).answers("ap", standbyOf("eu", "0/1000"));
    scene.at(320).fails("eu", FailureKind.RESET);
    standbysAreCut(330);

    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void suspectedWhileReceiverIsConnecting() {
    scene.at(250).fails("eu", FailureKind.REFUSED).answers("ap", disconnectedStandby("0/1000"));
    scene.at(260).answers("us", connectingStandby("0/1000"));
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);
    assertThat(diagnosis(scene).evidence()).endsWith("standbys trying to reconnect: us");

    scene.at(262).answers("us", disconnectedStandby("0/1000"));
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @Test
  void connectingReceiverIsIgnoredAfterTimeout() {
    scene.at(250).fails("eu", FailureKind.REFUSED).answers("ap", disconnectedStandby("0/1000"));
    scene.at(749).answers("us", connectingStandby("0/1000"));
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_SUSPECTED);

    scene.at(750).answers("us", connectingStandby("0/1000"));
    assertThat(kind(scene)).isEqualTo(Kind.PRIMARY_DEAD);
  }

  @ParameterizedTest(name = "clocks {0} h apart")
  @ValueSource(longs = {-1, 0, 1})
  void clockJumpsDoNotAffectDiagnosis(long hours) {
    Duration jump = Duration.ofHours(hours);
    Instant message = Instant.EPOCH.plus(jump);
    scene.at(0).answers("us", standbyOf("eu", Duration.ZERO, Instant.EPOCH));
    scene.at(90).answers("us", standbyOf("eu", Duration.ofMillis(20).minus(jump), message));
    scene.at(100).fails("eu", FailureKind.TIMED_OUT).fails("ap", FailureKind.TIMED_OUT);
    scene.at(400).answers("us", standbyOf("eu", Duration.ofMillis(330).minus(jump), message));
    scene.at(599).answers("us", disconnectedStandby("0/1000"));
    assertThat(kind(scene)).as("before the limit").isEqualTo(Kind.PRIMARY_SUSPECTED);

    scene.at(600).answers("us", disconnectedStandby("0/1000"));

    assertThat(kind(scene)).as("at the limit").isEqualTo(Kind.PRIMARY_DEAD);
  }

  private void stillWell(long ms) {
    scene.at(ms).answers("eu", primary("0/1000"));
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {},
      mode = Mode.EXCLUDE)
  void neverDeadWhileReachableStandbyStreams(FailureKind kind) {
    for (long ms = 1; ms < 10_000; ms += 333) {
      scene.at(ms).fails("eu", kind).answers("us", disconnectedStandby("0/1000"));
      scene.answers("ap", standbyOf("eu", "0/1000", Duration.ofMinutes(1)));
      assertThat(kind(scene)).as("after %s ms", ms).isNotEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {},
      mode = Mode.EXCLUDE)
  void neverDeadWhenNoStandbyResponds(FailureKind kind) {
    for (long ms = 1; ms < 10_000; ms += 333) {
      scene.at(ms).fails("eu", kind).fails("us", kind).fails("ap", FailureKind.TIMED_OUT);
      assertThat(kind(scene)).as("after %s ms", ms).isNotEqualTo(Kind.PRIMARY_DEAD);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {},
      mode = Mode.EXCLUDE)
  void neverDeadWithoutStandbyResponseSinceFailure(FailureKind kind) {
    scene
        .at(100)
        .answers("us", disconnectedStandby("0/1000"))
        .answers("ap", disconnectedStandby("0/1000"))
        .at(101)
        .fails("eu", kind)
        .at(2_000);

    assertThat(kind(scene)).isNotEqualTo(Kind.PRIMARY_DEAD);
  }

  private void standbysAreCut(long ms) {
    scene.at(ms).answers("us", disconnectedStandby("0/1000"));
    scene.answers("ap", disconnectedStandby("0/1000"));
  }

  private static Kind kind(Scene scene) {
    return diagnosis(scene).kind();
  }

  private static Diagnosis diagnosis(Scene scene) {
    return Diagnoser.diagnose(scene.seen(), scene.nowNanos());
  }
}
