package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests resuming a failover after the previous leader instance detached both standbys. */
class FailoverResumerTest {
  /** Of the default policy, with what the witnesses may take. */
  private static final Duration WITNESS_WAIT = Duration.ofMillis(1_500);

  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.deadPrimary());

  FailoverResumerTest() {
    fixture.recordProgress(null, false);
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "HEALTHY",
        "DEGRADED",
        "COMMITS_STALLED",
        "WRITES_STALLED",
        "TWO_PRIMARIES",
        "PRIMARY_REJECTING",
        "PRIMARY_UNREACHABLE",
        "NO_PRIMARY"
      })
  void abandonsFailoverWhenPrimaryIsReachable(Kind kind) throws InterruptedException {
    fixture.forcedDiagnosis = kind;

    assertThat(fixture.resume(fixture.claim())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.repository.log).contains("abandoned");
    assertThat(fixture.events.getLast().payload()).containsEntry("rule", "primary-back");
    assertThat(fixture.servers.log).contains("restore beta", "restore gamma");
  }

  @ParameterizedTest
  @CsvSource({
    "WRITES_STALLED, true",
    "PRIMARY_REJECTING, true",
    "PRIMARY_UNREACHABLE, true",
    "NO_PRIMARY, true",
    "HEALTHY, false",
    "DEGRADED, false",
    "COMMITS_STALLED, false",
    "TWO_PRIMARIES, false"
  })
  void forcedFailoverContinuesUnlessThePrimaryAcceptsWrites(Kind kind, boolean completed)
      throws InterruptedException {
    fixture.testCluster.failoverRequested("not-proved");
    fixture.forcedDiagnosis = kind;

    fixture.resume(fixture.claim());

    assertThat(fixture.repository.log.contains("completed")).isEqualTo(completed);
  }

  /**
   * The previous leader saw the outage begin. The new leader's clock would understate its duration.
   */
  @Test
  void eventsOmitDurationsAfterLeaderChange() throws InterruptedException {
    fixture.resume(fixture.claim());

    assertThat(fixture.eventTypes()).contains("incident.writable", "incident.streaming_again");
    assertThat(fixture.events)
        .allSatisfy(
            event -> assertThat(event.payload()).doesNotContainKeys("elapsed_ms", "rto_ms"));
  }

  /** The leader that chose the node assessed the data loss, which may not be zero. */
  @Test
  void eventOmitsDataLossWhenOnlyFinishingPromotion() throws InterruptedException {
    fixture.testCluster.detached("beta", 1000);
    fixture.recordProgress("beta", false);

    fixture.resume(fixture.claim());

    assertThat(fixture.singleEvent("incident.promoted").payload())
        .containsEntry("node", "beta")
        .doesNotContainKeys("loss", "loss_bytes");
  }

  @Test
  void continuesFailoverOnStalledWritesIfPolicyAllows() throws InterruptedException {
    fixture.testCluster.onWritesStalled(FailureResponse.FAIL_OVER);
    fixture.forcedDiagnosis = Kind.WRITES_STALLED;

    fixture.resume(fixture.claim());

    assertThat(fixture.repository.log).contains("completed");
  }

  /** It is not lost while the witnesses are asked, and offered only once. */
  @Test
  void pollsWitnessesAndRetriesWithoutEvidenceOfFailure() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.UNKNOWN;
    ClusterSupervisor supervisor = fixture.supervisor();
    FailoverClaim claim = fixture.claim();
    assertThat(supervisor.resume(claim)).isTrue();

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(fixture.probes).containsExactly(List.of("beta", "gamma"));
    assertThat(fixture.sleeps).isEmpty();
    assertThat(supervisor.resume(claim)).as("it is at nothing").isTrue();

    fixture.forcedDiagnosis = Kind.PRIMARY_DEAD;
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);
    assertThat(fixture.repository.log).contains("completed");
  }

  @Test
  void completesFailoverWithDetachedQuorumWhenWitnessesTimeOut() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.resume(fixture.claim());
    supervisor.evaluate();
    fixture.nanos += WITNESS_WAIT.toNanos() - 1;
    assertThat(supervisor.evaluate()).as("1 ns before").isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(fixture.servers.log).isEmpty();

    fixture.nanos += 1;
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);
    assertThat(fixture.repository.log).contains("completed");
  }

  @Test
  void eachFailoverHasItsOwnWitnessTimeout() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.resume(fixture.claim());
    supervisor.evaluate();
    fixture.advance(WITNESS_WAIT);
    FailoverClaim firstClaim = fixture.claim();
    supervisor.resume(
        new FailoverClaim(
            new UUID(0, 77), firstClaim.incident(), 9, firstClaim.topology(), firstClaim.token()));

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void pollsWitnessesIndefinitelyWhenNoStandbyIsDetached() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    fixture.repository.progress = FailoverProgress.NONE;
    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.resume(fixture.claim());
    supervisor.evaluate();
    fixture.advance(WITNESS_WAIT.multipliedBy(10));

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void skipsPollingWhenAllRespondingStandbysAreDetached() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy().refuses("alpha").detached("beta", 1000).detached("gamma", 1000);
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;

    assertThat(fixture.resume(fixture.claim())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.repository.log).contains("completed");
  }

  /** The control database kept the claim, and lost what came after it. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void abandonsFailoverWhenDetachRecordIsLost(boolean planned) throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy().refuses("alpha").detached("beta", 1000).detached("gamma", 1000);
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    fixture.repository.progress = FailoverProgress.NONE;

    assertThat(fixture.resume(planned ? fixture.switchoverClaim("gamma") : fixture.claim()))
        .isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.repository.log).contains("abandoned");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void pollsAttachedStandbyBeforeResumingFailover() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .refuses("alpha")
            .detached("beta", 1000)
            .receivesNothing("gamma", 1000);
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;

    assertThat(fixture.resume(fixture.claim())).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void retriesResumptionWhenNoNodeResponds() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().refuses("alpha").refuses("beta").refuses("gamma");
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;

    assertThat(fixture.resume(fixture.claim())).isEqualTo(NextEvaluation.AT_ONCE);
  }

  @Test
  void waitsForAPrimaryThatJustFailed() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .fails("alpha", FailureKind.TIMED_OUT)
            .detached("beta", 1000)
            .detached("gamma", 1000);
    ClusterSupervisor supervisor = fixture.supervisor();
    long failedNanos = fixture.primaryFailedNanos();
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    supervisor.resume(fixture.claim());

    fixture.nanos = failedNanos + Duration.ofMillis(500).toNanos() - 1;
    assertThat(supervisor.evaluate()).as("1 ns before").isEqualTo(NextEvaluation.AT_ONCE);
    fixture.nanos = failedNanos + Duration.ofMillis(500).toNanos();
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);
  }

  @Test
  void reportsUnreadableProgressAndRetries() throws InterruptedException {
    fixture.repository.failingCalls.add("progress");
    ClusterSupervisor supervisor = fixture.supervisor();
    FailoverClaim claim = fixture.claim();
    supervisor.resume(claim);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.events.getLast().payload()).containsEntry("rule", "no-progress");
    assertThat(fixture.servers.log).isEmpty();
    fixture.repository.failingCalls.clear();
    assertThat(supervisor.resume(claim)).isTrue();
    supervisor.evaluate();
    assertThat(fixture.repository.log).contains("completed");
  }

  @Test
  void doesNotResumeTheSameFailoverTwice() throws InterruptedException {
    ClusterSupervisor supervisor = fixture.supervisor();
    FailoverClaim claim = fixture.claim();
    List<Boolean> offerResults = new ArrayList<>();
    fixture.servers.onCall = call -> offerResults.add(supervisor.resume(claim));
    supervisor.resume(claim);

    supervisor.evaluate();

    assertThat(offerResults).isNotEmpty().containsOnly(false);
  }

  @Test
  void switchoverBecomesAFailoverWhenThePrimaryDies() throws InterruptedException {
    assertThat(fixture.resume(fixture.switchoverClaim("gamma")))
        .isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.servers.log).contains("promote beta");
    assertThat(fixture.repository.log).contains("completed");
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "HEALTHY",
        "DEGRADED",
        "COMMITS_STALLED",
        "WRITES_STALLED",
        "NO_PRIMARY",
        "TWO_PRIMARIES"
      })
  void switchoverRollsBackWhenThePrimaryResponds(Kind kind) throws InterruptedException {
    fixture.forcedDiagnosis = kind;
    fixture.servers.downNodes.clear();

    assertThat(fixture.resume(fixture.switchoverClaim("gamma")))
        .isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.servers.log).contains("release alpha").doesNotContain("promote gamma");
    assertThat(fixture.repository.log).contains("abandoned");
  }

  @ParameterizedTest
  @EnumSource(names = {"PRIMARY_UNREACHABLE", "PRIMARY_REJECTING", "UNKNOWN"})
  void switchoverWaitsWhileThePrimaryIsSuspected(Kind kind) throws InterruptedException {
    fixture.forcedDiagnosis = kind;
    ClusterSupervisor supervisor = fixture.supervisor();
    FailoverClaim claim = fixture.switchoverClaim("gamma");
    supervisor.resume(claim);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(fixture.servers.log).isEmpty();
    assertThat(supervisor.resume(claim)).as("it is at nothing").isTrue();
    fixture.forcedDiagnosis = Kind.PRIMARY_DEAD;
    supervisor.evaluate();
    assertThat(fixture.repository.log).contains("completed");
  }

  /** The previous leader stopped midway, and an operator promoted a node manually. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void doesNotRestoreWritesAfterAManualPromotion(boolean switchover) throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().readOnly("alpha", 1000, 1).writes("beta", 1100, 2);
    fixture.servers.downNodes.clear();
    fixture.recordProgress(null, true);

    assertThat(fixture.resume(switchover ? fixture.switchoverClaim("gamma") : fixture.claim()))
        .isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.servers.log).containsExactlyInAnyOrder("restore beta", "restore gamma");
    assertThat(fixture.repository.log).contains("abandoned");
  }

  /** The inventory still knows of it; that beta is well does not say that alpha is back. */
  @Test
  void finishesAPublishedPromotionWhoseRecordIsLost() throws InterruptedException {
    FailoverClaim claim = withTerm(fixture.testCluster.cluster().term(), fixture.claim());
    fixture.testCluster =
        TestCluster.healthy().refuses("alpha").writes("beta", 1100, 2).withPrimary("beta");
    fixture.servers.downNodes.clear();
    fixture.recordProgress(null, true);

    fixture.resume(claim);

    assertThat(fixture.repository.log).contains("completed");
    assertThat(fixture.servers.log).noneMatch(entry -> entry.matches("(restore|unfence|cut) .*"));
  }

  /** Nothing can be published in its term any more. */
  @Test
  void endsFailoverOfEarlierTermWithoutChangingServers() throws InterruptedException {
    fixture.resume(withTerm(fixture.testCluster.cluster().term() - 1, fixture.claim()));

    assertThat(fixture.repository.log).contains("abandoned");
    assertThat(fixture.servers.log).isEmpty();
  }

  private static FailoverClaim withTerm(long term, FailoverClaim claim) {
    return new FailoverClaim(claim.id(), claim.incident(), term, claim.topology(), claim.token());
  }

  /**
   * Gamma was chosen for promotion and may be permanently lost. An operator promoted beta manually.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acceptsAManualPromotionUnlessTheChosenNodeIsWritable(boolean writable)
      throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy().refuses("alpha").refuses("gamma").writes("beta", 1100, 2);
    if (writable) {
      fixture.testCluster.writes("gamma", 1100, 2);
    }
    fixture.recordProgress("gamma", true);

    fixture.resume(fixture.claim());

    assertThat(fixture.repository.log.contains("abandoned")).isEqualTo(!writable);
  }

  /** The failover was interrupted for an hour, during which clients wrote to the former primary. */
  @Test
  void keepsAPrimaryThatAcceptsWritesAgain() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().detached("beta", 1000);
    fixture.servers.downNodes.clear();

    resumePromotionOf("beta");
    assertThat(fixture.servers.log)
        .as("beta may have received the promotion request")
        .containsExactlyInAnyOrder("fence in recovery beta", "restore beta", "restore gamma");
    assertThat(fixture.repository.log).doesNotContain("abandoned");

    fixture.testCluster =
        new TestCluster().standbyNames(FencingStandbyNames.encode("", 7)).allStream();
    fixture.servers.log.clear();
    resumePromotionOf("beta");

    assertThat(fixture.servers.log)
        .containsExactlyInAnyOrder("lift beta", "restore beta", "restore gamma");
    assertThat(fixture.repository.log).contains("abandoned");
  }

  /** It serves everybody but this program. */
  @Test
  void doesNotReplacePrimaryAtItsConnectionLimit() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .detached("beta", 1000)
            .fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    fixture.forcedDiagnosis = Kind.PRIMARY_REJECTING;

    resumePromotionOf("beta");

    assertThat(fixture.servers.log).contains("fence in recovery beta");
    assertThat(fixture.servers.log).doesNotContain("fence alpha", "promote beta");
  }

  /** Its sessions wait for a standby or are read-only, so it acknowledges no writes. */
  @Test
  void fencedPrimaryAtItsConnectionLimitDoesNotStopPromotion() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .standbyNames(FencingStandbyNames.encode("", 7))
            .readOnly("alpha", 1000, 1)
            .detached("beta", 1000)
            .fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    fixture.forcedDiagnosis = Kind.PRIMARY_REJECTING;

    resumePromotionOf("beta");
    assertThat(fixture.servers.log).doesNotContain("fence in recovery beta");
  }

  /** One late response proves nothing to an instance that has just started. */
  @Test
  void doesNotPromoteBeforeTheSilenceLimit() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy().detached("beta", 1000).fails("alpha", FailureKind.TIMED_OUT);
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;

    resumePromotionOf("beta");
    assertThat(fixture.servers.log).isEmpty();

    fixture.nanos = TestCluster.NOW + Duration.ofSeconds(5).toNanos();
    fixture.resume(fixture.claim());
    assertThat(fixture.servers.log).contains("promote beta");
  }

  /**
   * Operators may restart the candidate after it was reported as fenced, even under another leader.
   */
  @ParameterizedTest
  @NullSource
  @EnumSource(
      value = FailureKind.class,
      names = {"TOO_MANY_CONNECTIONS", "TIMED_OUT", "REFUSED"})
  void doesNotFencePrimaryWhenFencedCandidateIsUnresponsive(@Nullable FailureKind primaryFailure)
      throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().refuses("beta");
    if (primaryFailure != null) {
      fixture.testCluster.fails("alpha", primaryFailure);
    }
    fixture.recordProgress("beta", false, true);
    ClusterSupervisor supervisor = fixture.supervisor();
    fixture.nanos = TestCluster.NOW - Duration.ofSeconds(1).toNanos();
    supervisor.resume(fixture.claim());

    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  /** It took no writes, and the old primary may have taken some since. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void doesNotPromoteCandidateThatIsDownOrFenced(boolean down) throws InterruptedException {
    fixture.testCluster =
        down
            ? TestCluster.healthy().refusesPastSilenceLimit("beta")
            : TestCluster.healthy()
                .standbyNames(FencingStandbyNames.encode("", 7))
                .readOnly("beta", 1000, 2);
    fixture.testCluster.fails("alpha", FailureKind.TIMED_OUT);
    fixture.recordProgress("beta", false, true);

    fixture.resume(fixture.claim());

    assertThat(fixture.servers.log).doesNotContain("promote beta", "fence alpha");
    assertThat(fixture.repository.log).contains("abandoned");
  }

  /** Its promotion was under way: it left recovery behind its fence. */
  @Test
  void promotedNodeStaysFencedWhileTheFormerPrimaryIsWritable() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .standbyNames(FencingStandbyNames.encode("", 7))
            .readOnly("beta", 1000, 2);
    fixture.servers.downNodes.clear();

    resumePromotionOf("beta");

    assertThat(fixture.servers.log).containsExactlyInAnyOrder("restore beta", "restore gamma");
    assertThat(fixture.repository.log).contains("abandoned");
  }

  /** A silent one may have been promoted, and writes that hang are what it was begun for. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replacesPrimaryIfStalledOrCandidateMayHaveAcceptedWrites(boolean unresponsive)
      throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy().detached("beta", 1000).onWritesStalled(FailureResponse.FAIL_OVER);
    if (unresponsive) {
      fixture.testCluster.refuses("beta");
    } else {
      fixture.forcedDiagnosis = Kind.WRITES_STALLED;
    }
    fixture.servers.downNodes.clear();

    resumePromotionOf("beta");

    assertThat(fixture.servers.log).contains("fence alpha", "promote beta");
  }

  /** Its disk was full, so that it could not be fenced either. */
  @Test
  void replacesAStalledPrimaryOnRequest() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().detached("beta", 1000).failoverRequested();
    fixture.forcedDiagnosis = Kind.WRITES_STALLED;
    fixture.servers.downNodes.clear();

    resumePromotionOf("beta");

    assertThat(fixture.servers.log).contains("promote beta");
  }

  /**
   * Beta was chosen, but an operator promoted gamma. Beta either follows gamma or is still
   * detached.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acceptsAManualPromotionWhileTheChosenNodeIsInRecovery(boolean followsNewPrimary)
      throws InterruptedException {
    fixture.testCluster = new TestCluster().refuses("alpha").writes("gamma", 1100, 2);
    fixture.testCluster =
        followsNewPrimary
            ? fixture.testCluster.streams("beta", 1100, 2, "gamma")
            : fixture.testCluster.detached("beta", 1000);

    resumePromotionOf("beta");

    assertThat(fixture.repository.log).contains("abandoned");
    assertThat(fixture.events.getLast().payload()).containsEntry("rule", "promoted-by-hand");
    assertThat(fixture.servers.log)
        .isEqualTo(followsNewPrimary ? List.of() : List.of("fence in recovery beta"));
  }

  /** Gamma was to be promoted in a switchover, and follows beta by now. */
  @Test
  void doesNotRestoreWritesWhenTheTargetFollowsAnotherPrimary() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .readOnly("alpha", 1000, 1)
            .writes("beta", 1100, 2)
            .streams("gamma", 1100, 2, "beta");
    fixture.servers.downNodes.clear();

    resumePromotionOf("gamma", fixture.switchoverClaim("gamma"));

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).contains("abandoned");
  }

  /**
   * A candidate with an upstream is no longer being promoted, and the former primary is still dead.
   */
  @Test
  void abandonsFailoverWhenCandidateHasUpstreamAgain() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();

    resumePromotionOf("beta");

    assertThat(fixture.servers.log).containsExactlyInAnyOrder("restore beta", "restore gamma");
    assertThat(fixture.repository.log).contains("abandoned");
  }

  /** It was seen streaming before it was cut. */
  @Test
  void probesFromBeforeTheDetachDoNotCancelThePromotion() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    fixture.onProbe = () -> fixture.testCluster.detached("beta", 1000);

    resumePromotionOf("beta");

    assertThat(fixture.servers.log).contains("promote beta");
  }

  /** Every look since then is fresh. */
  private void resumePromotionOf(String node) throws InterruptedException {
    resumePromotionOf(node, fixture.claim());
  }

  private void resumePromotionOf(String node, FailoverClaim claim) throws InterruptedException {
    fixture.recordProgress(node, false);
    ClusterSupervisor supervisor = fixture.supervisor();
    fixture.nanos = TestCluster.NOW - Duration.ofSeconds(1).toNanos();
    supervisor.resume(claim);
    supervisor.evaluate();
  }

  /** Otherwise the promoted node could never be published. */
  @Test
  void doesNotWaitForAnUnavailableStandby() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().refuses("alpha").writes("beta", 1100, 2);
    fixture.servers.downNodes.add("gamma");

    assertThat(fixture.resume(fixture.claim())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.repository.log).contains("abandoned");
  }

  /** One that took writes beside the primary is a copy for another purpose. */
  @Test
  void restoredBackupIsNotAManualPromotion() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .restarted("beta")
            .writes("beta", 900, 2)
            .writes("alpha", 1000)
            .refuses("alpha");
    fixture.forcedDiagnosis = Kind.PRIMARY_DEAD;

    fixture.resume(fixture.claim());

    assertThat(fixture.repository.log).doesNotContain("abandoned");
  }

  /**
   * The only instance was restarted. It never observed alpha or the standbys that streamed from it.
   */
  @Test
  void usesTheRecordedStandbysAsWitnesses() throws InterruptedException {
    fixture.testCluster = new TestCluster().refuses("alpha").receivesNothing("beta", 1000);
    fixture.testCluster.receivesNothing("gamma", 1000);
    fixture.repository.progress = FailoverProgress.NONE;
    ClusterSupervisor supervisor = fixture.supervisor();
    FailoverClaim claim = fixture.claim();

    for (int attempt = 0; attempt < 2; attempt++) {
      supervisor.resume(claim);
      supervisor.evaluate();
    }

    assertThat(fixture.registeredUpstreams)
        .as("registered once")
        .hasSize(2)
        .allMatch(it -> it.contains("alpha"));
  }

  /** One that is silent may have been promoted by hand. */
  @Test
  void doesNotRollBackBeforeAllNodesAreProbed() throws InterruptedException {
    fixture.testCluster =
        new TestCluster().readOnly("alpha", 1000, 1).receivesNothing("gamma", 1000);
    fixture.servers.downNodes.clear();

    assertThat(fixture.resume(fixture.switchoverClaim("gamma"))).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(fixture.servers.log).isEmpty();

    fixture.testCluster.refuses("beta");
    fixture.resume(fixture.switchoverClaim("gamma"));
    assertThat(fixture.servers.log).contains("release alpha");
  }

  /** The control database recorded the promotion but failed before it confirmed the commit. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rollsBackUnexecutedPromotionAfterFreshProbes(boolean streaming) throws InterruptedException {
    fixture.testCluster = TestCluster.healthy();
    fixture.testCluster =
        streaming
            ? fixture.testCluster.readOnly("alpha", 1000, 1)
            : fixture.testCluster.detached("gamma", 1000);
    fixture.servers.downNodes.clear();
    resumePromotionOf("gamma", fixture.switchoverClaim("gamma"));

    assertThat(fixture.probes).contains(List.of("alpha", "gamma"));
    assertThat(fixture.servers.log).contains("release alpha").doesNotContain("promote gamma");
    assertThat(fixture.repository.log).contains("abandoned");
  }

  /**
   * The promotion was recorded and never came; the target died before the control database was
   * back.
   */
  @Test
  void doesNotFenceReleasedPrimaryWhenTargetIsUnavailable() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().refuses("gamma");
    fixture.servers.downNodes.clear();
    fixture.servers.downNodes.add("gamma");
    resumePromotionOf("gamma", fixture.switchoverClaim("gamma"));

    assertThat(fixture.servers.log).contains("restore beta").doesNotContain("fence alpha");
  }

  /** The last looks are from before the switchover: the target may have been promoted since. */
  @Test
  void staleProbesDoNotRollBackAPromotion() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy();
    fixture.servers.downNodes.clear();
    fixture.recordProgress("gamma", false);

    fixture.resume(fixture.switchoverClaim("gamma"));

    assertThat(fixture.servers.log).contains("promote gamma").doesNotContain("release alpha");
  }

  /** The primary's region was lost together with the leader instance. */
  @Test
  void reattachesWitnessesThatASwitchoverDetached() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy().refuses("alpha").detached("beta", 1000).detached("gamma", 1000);
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;

    assertThat(fixture.resume(fixture.switchoverClaim("gamma")))
        .isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.servers.log).containsExactlyInAnyOrder("restore beta", "restore gamma");
    assertThat(fixture.repository.log).contains("abandoned");
  }

  /** Beta is a standby: the order is refused, and the failover goes on. */
  @Test
  void refusedAdoptionDoesNotEndTheFailover() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().refuses("alpha").refusesPastSilenceLimit("gamma");
    fixture.recordProgress("gamma", true);
    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.resume(fixture.claim());
    supervisor.submit(adoptionRequest("beta"));

    supervisor.evaluate();

    assertThat(fixture.repository.log).doesNotContain("abandoned");
  }

  private PendingOperation adoptionRequest(String node) {
    return new PendingOperation(
        new UUID(0, 9),
        fixture.testCluster.cluster().id(),
        PendingOperation.Kind.ADOPT,
        fixture.testCluster.node(node).id(),
        Set.of(),
        Actor.user("admin"),
        "gamma burnt down");
  }

  /** Gamma took over in a switchover, and its host is gone for good. */
  @Test
  void adoptionEndsAFailoverWhosePromotedNodeIsDown() throws InterruptedException {
    fixture.testCluster =
        TestCluster.healthy()
            .standbyNames(FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7))
            .readOnly("alpha", 1000, 1)
            .refusesPastSilenceLimit("gamma");
    fixture.servers.downNodes.clear();
    fixture.servers.downNodes.add("gamma");
    fixture.recordProgress("gamma", true);
    ClusterSupervisor supervisor = fixture.supervisor();
    PendingOperation adoption = adoptionRequest("alpha");
    supervisor.resume(fixture.switchoverClaim("gamma"));
    supervisor.submit(adoption);

    supervisor.evaluate();
    assertThat(fixture.repository.log).contains("abandoned").doesNotContain("adopt");
    fixture.advance(Duration.ofSeconds(6));
    supervisor.submit(adoption);
    supervisor.evaluate();

    assertThat(fixture.repository.log).containsSubsequence("adopt", "carry out adoption-ordered");
    assertThat(fixture.servers.log).contains("lift alpha").doesNotContain("promote gamma");
  }

  /** The failover request overrides the circuit breaker. */
  @ParameterizedTest
  @CsvSource({"true, completed", "false, abandoned"})
  void overriddenGuardsDoNotBlockResumption(boolean overridden, String expectedEnd)
      throws InterruptedException {
    if (overridden) {
      fixture.testCluster.failoverRequested("storm-brake");
    }
    SnapshotFactory snapshotFactory = fixture.snapshotFactory();
    for (int other = 1; other <= 3; other++) {
      fixture.fleet.add(Fleet.copyCluster(fixture.observed(), other));
    }
    ClusterSupervisor supervisor = fixture.supervisor(snapshotFactory);
    supervisor.resume(fixture.claim());

    supervisor.evaluate();

    assertThat(fixture.repository.log).contains(expectedEnd);
  }
}
