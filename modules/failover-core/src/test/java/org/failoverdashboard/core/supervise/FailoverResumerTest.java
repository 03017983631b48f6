package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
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
  private static final Duration ASKED = Duration.ofMillis(1_500);

  private final SupervisorFixture room = new SupervisorFixture(TestCluster.dead());

  FailoverResumerTest() {
    room.records.progress = cut();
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
  void abandonsWhenThePrimaryIsReachable(Kind kind) throws InterruptedException {
    room.diagnosed = kind;

    assertThat(resume(room.claim())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.records.log).contains("abandoned");
    assertThat(room.events.getLast().payload()).containsEntry("rule", "primary-back");
    assertThat(room.servers.log).contains("restore beta", "restore gamma");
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
  void forcedFailoverContinuesUnlessThePrimaryAcceptsWrites(Kind kind, boolean done)
      throws InterruptedException {
    room.seen.ordered("not-proved");
    room.diagnosed = kind;

    resume(room.claim());

    assertThat(room.records.log.contains("completed")).isEqualTo(done);
  }

  /** Whoever led before saw the outage begin; a clock of its own would make it too short. */
  @Test
  void omitsDurationsAfterATakeover() throws InterruptedException {
    resume(room.claim());

    assertThat(room.eventTypes()).contains("incident.writable", "incident.streaming_again");
    assertThat(room.events)
        .allSatisfy(
            event -> assertThat(event.payload()).doesNotContainKeys("elapsed_ms", "rto_ms"));
  }

  /** It was judged by whoever chose the node, and is not nothing. */
  @Test
  void omitsTheLossWhenOnlyFinishingThePromotion() throws InterruptedException {
    room.seen.cut("beta", 1000);
    room.records.progress =
        new FailoverProgress(room.seen.node("beta").id(), false, cut().upstreams());

    resume(room.claim());

    assertThat(room.events)
        .filteredOn(event -> event.type().equals("incident.promoted"))
        .singleElement()
        .satisfies(event ->
            assertThat(event.payload())
                .containsEntry("node", "beta")
                .doesNotContainKeys("loss", "loss_bytes"));
  }

  @Test
  void continuesOnStalledWritesIfThePolicyAllows() throws InterruptedException {
    room.seen.onWritesStalled(FailureResponse.FAIL_OVER);
    room.diagnosed = Kind.WRITES_STALLED;

    resume(room.claim());

    assertThat(room.records.log).contains("completed");
  }

  /** It is not lost while the witnesses are asked, and offered only once. */
  @Test
  void pollsAndRetriesWhenEvidenceIsMissing() throws InterruptedException {
    room.diagnosed = Kind.UNKNOWN;
    ClusterSupervisor supervisor = room.supervisor();
    FailoverClaim claim = room.claim();
    assertThat(supervisor.resume(claim)).isTrue();

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(room.probed).containsExactly(List.of("beta", "gamma"));
    assertThat(room.slept).isEmpty();
    assertThat(supervisor.resume(claim)).as("it is at nothing").isTrue();

    room.diagnosed = Kind.PRIMARY_DEAD;
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);
    assertThat(room.records.log).contains("completed");
  }

  @Test
  void usesTheDetachedQuorumWhenWitnessesTimeOut() throws InterruptedException {
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(room.claim());
    supervisor.evaluate();
    room.nanos += ASKED.toNanos() - 1;
    assertThat(supervisor.evaluate()).as("1 ns before").isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(room.servers.log).isEmpty();

    room.nanos += 1;
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);
    assertThat(room.records.log).contains("completed");
  }

  @Test
  void eachFailoverHasItsOwnWitnessTimeout() throws InterruptedException {
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(room.claim());
    supervisor.evaluate();
    room.advance(ASKED);
    FailoverClaim one = room.claim();
    supervisor.resume(
        new FailoverClaim(new UUID(0, 77), one.incident(), 9, one.electorate(), one.token()));

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void pollsIndefinitelyWhenNoStandbyIsDetached() throws InterruptedException {
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    room.records.progress = FailoverProgress.NONE;
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(room.claim());
    supervisor.evaluate();
    room.advance(ASKED.multipliedBy(10));

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void skipsPollingWhenAllRespondingStandbysAreDetached() throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("alpha").cut("beta", 1000).cut("gamma", 1000);
    room.diagnosed = Kind.PRIMARY_SUSPECTED;

    assertThat(resume(room.claim())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.records.log).contains("completed");
  }

  /** The control database kept the claim, and lost what came after it. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void abandonsWhenTheDetachRecordIsLost(boolean planned) throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("alpha").cut("beta", 1000).cut("gamma", 1000);
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    room.records.progress = FailoverProgress.NONE;

    assertThat(resume(planned ? switchover() : room.claim())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.records.log).contains("abandoned");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void pollsAnAttachedStandbyFirst() throws InterruptedException {
    room.seen =
        TestCluster.healthy().refuses("alpha").cut("beta", 1000).receivesNothing("gamma", 1000);
    room.diagnosed = Kind.PRIMARY_SUSPECTED;

    assertThat(resume(room.claim())).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void retriesWhenNoNodeResponds() throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("alpha").refuses("beta").refuses("gamma");
    room.diagnosed = Kind.PRIMARY_SUSPECTED;

    assertThat(resume(room.claim())).isEqualTo(NextEvaluation.AT_ONCE);
  }

  @Test
  void waitsForAPrimaryThatJustFailed() throws InterruptedException {
    room.seen =
        TestCluster.healthy()
            .fails("alpha", FailureKind.TIMED_OUT)
            .cut("beta", 1000)
            .cut("gamma", 1000);
    ClusterSupervisor supervisor = room.supervisor();
    long lost =
        room.observed().observations().primary().orElseThrow().unusableSince().orElseThrow();
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    supervisor.resume(room.claim());

    room.nanos = lost + Duration.ofMillis(500).toNanos() - 1;
    assertThat(supervisor.evaluate()).as("1 ns before").isEqualTo(NextEvaluation.AT_ONCE);
    room.nanos = lost + Duration.ofMillis(500).toNanos();
    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);
  }

  @Test
  void reportsUnreadableProgressAndRetries() throws InterruptedException {
    room.records.down.add("progress");
    ClusterSupervisor supervisor = room.supervisor();
    FailoverClaim claim = room.claim();
    supervisor.resume(claim);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.events.getLast().payload()).containsEntry("rule", "no-progress");
    assertThat(room.servers.log).isEmpty();
    room.records.down.clear();
    assertThat(supervisor.resume(claim)).isTrue();
    supervisor.evaluate();
    assertThat(room.records.log).contains("completed");
  }

  @Test
  void doesNotResumeTheSameFailoverTwice() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    FailoverClaim claim = room.claim();
    List<Boolean> offered = new ArrayList<>();
    room.servers.onCall = what -> offered.add(supervisor.resume(claim));
    supervisor.resume(claim);

    supervisor.evaluate();

    assertThat(offered).isNotEmpty().containsOnly(false);
  }

  @Test
  void switchoverBecomesAFailoverWhenThePrimaryDies() throws InterruptedException {
    assertThat(resume(switchover())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.servers.log).contains("promote beta");
    assertThat(room.records.log).contains("completed");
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
    room.diagnosed = kind;
    room.servers.down.clear();

    assertThat(resume(switchover())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.servers.log).contains("release alpha").doesNotContain("promote gamma");
    assertThat(room.records.log).contains("abandoned");
  }

  @ParameterizedTest
  @EnumSource(names = {"PRIMARY_UNREACHABLE", "PRIMARY_REJECTING", "UNKNOWN"})
  void switchoverWaitsWhileThePrimaryIsSuspected(Kind kind) throws InterruptedException {
    room.diagnosed = kind;
    ClusterSupervisor supervisor = room.supervisor();
    FailoverClaim claim = switchover();
    supervisor.resume(claim);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(room.servers.log).isEmpty();
    assertThat(supervisor.resume(claim)).as("it is at nothing").isTrue();
    room.diagnosed = Kind.PRIMARY_DEAD;
    supervisor.evaluate();
    assertThat(room.records.log).contains("completed");
  }

  /** Whoever led before went away in the middle, and an operator helped himself. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void doesNotRestoreWritesAfterAManualPromotion(boolean switchover) throws InterruptedException {
    room.seen = TestCluster.healthy().readOnly("alpha", 1000, 1).writes("beta", 1100, 2);
    room.servers.down.clear();
    room.records.progress = new FailoverProgress(null, true, cut().upstreams());

    assertThat(resume(switchover ? switchover() : room.claim()))
        .isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.servers.log).containsExactlyInAnyOrder("restore beta", "restore gamma");
    assertThat(room.records.log).contains("abandoned");
  }

  /** The inventory still knows of it; that beta is well does not say that alpha is back. */
  @Test
  void finishesAPublishedPromotionWhoseRecordIsLost() throws InterruptedException {
    FailoverClaim claim = inTerm(room.seen.cluster().term(), room.claim());
    room.seen = TestCluster.healthy().refuses("alpha").writes("beta", 1100, 2).published("beta");
    room.servers.down.clear();
    room.records.progress = new FailoverProgress(null, true, cut().upstreams());

    resume(claim);

    assertThat(room.records.log).contains("completed");
    assertThat(room.servers.log).noneMatch(what -> what.matches("(restore|unfence|cut) .*"));
  }

  /** Nothing can be published in its term any more. */
  @Test
  void endsAFailoverOfAnEarlierTermWithoutChanges() throws InterruptedException {
    resume(inTerm(room.seen.cluster().term() - 1, room.claim()));

    assertThat(room.records.log).contains("abandoned");
    assertThat(room.servers.log).isEmpty();
  }

  private static FailoverClaim inTerm(long term, FailoverClaim claim) {
    return new FailoverClaim(claim.id(), claim.incident(), term, claim.electorate(), claim.token());
  }

  /** Gamma was to be promoted and is gone for good; somebody promoted beta by hand. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acceptsAManualPromotionUnlessTheChosenNodeIsWritable(boolean leads)
      throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("alpha").refuses("gamma").writes("beta", 1100, 2);
    if (leads) {
      room.seen.writes("gamma", 1100, 2);
    }
    room.records.progress =
        new FailoverProgress(room.seen.node("gamma").id(), true, cut().upstreams());

    resume(room.claim());

    assertThat(room.records.log.contains("abandoned")).isEqualTo(!leads);
  }

  /** Nobody was at it for an hour, in which clients wrote to the old primary. */
  @Test
  void keepsAPrimaryThatAcceptsWritesAgain() throws InterruptedException {
    room.seen = TestCluster.healthy().cut("beta", 1000);
    room.servers.down.clear();

    resumePromotionOf("beta");
    assertThat(room.servers.log)
        .as("beta may have been told to leave recovery")
        .containsExactlyInAnyOrder("fence in recovery beta", "restore beta", "restore gamma");
    assertThat(room.records.log).doesNotContain("abandoned");

    room.seen =
        new TestCluster()
            .synchronous(FencingStandbyNames.encode("", 7))
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .streams("gamma", 1000);
    room.servers.log.clear();
    resumePromotionOf("beta");

    assertThat(room.servers.log)
        .containsExactlyInAnyOrder("lift beta", "restore beta", "restore gamma");
    assertThat(room.records.log).contains("abandoned");
  }

  /** It serves everybody but this program. */
  @Test
  void keepsAPrimaryAtItsConnectionLimit() throws InterruptedException {
    room.seen =
        TestCluster.healthy().cut("beta", 1000).fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    room.diagnosed = Kind.PRIMARY_REJECTING;

    resumePromotionOf("beta");

    assertThat(room.servers.log).contains("fence in recovery beta");
    assertThat(room.servers.log).doesNotContain("fence alpha", "promote beta");
  }

  /** Its sessions wait for a standby, or may not write: nobody is served there. */
  @Test
  void fencedPrimaryAtItsConnectionLimitDoesNotStopPromotion() throws InterruptedException {
    room.seen =
        TestCluster.healthy()
            .synchronous(FencingStandbyNames.encode("", 7))
            .readOnly("alpha", 1000, 1)
            .cut("beta", 1000)
            .fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);
    room.diagnosed = Kind.PRIMARY_REJECTING;

    resumePromotionOf("beta");
    assertThat(room.servers.log).doesNotContain("fence in recovery beta");
  }

  /** One answer that is late proves nothing to an observer that was just started. */
  @Test
  void doesNotPromoteBeforeTheSilenceLimit() throws InterruptedException {
    room.seen = TestCluster.healthy().cut("beta", 1000).fails("alpha", FailureKind.TIMED_OUT);
    room.diagnosed = Kind.PRIMARY_SUSPECTED;

    resumePromotionOf("beta");
    assertThat(room.servers.log).isEmpty();

    room.nanos = TestCluster.NOW + Duration.ofSeconds(5).toNanos();
    resume(room.claim());
    assertThat(room.servers.log).contains("promote beta");
  }

  /** People may restart it, since it was told that it was held back; also while another leads. */
  @ParameterizedTest
  @NullSource
  @EnumSource(
      value = FailureKind.class,
      names = {"TOO_MANY_CONNECTIONS", "TIMED_OUT", "REFUSED"})
  void doesNotFenceThePrimaryForAnUnresponsiveHeldBackNode(@Nullable FailureKind old)
      throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("beta");
    if (old != null) {
      room.seen.fails("alpha", old);
    }
    room.records.progress =
        new FailoverProgress(room.seen.node("beta").id(), false, cut().upstreams(), true);
    ClusterSupervisor supervisor = room.supervisor();
    room.nanos = TestCluster.NOW - Duration.ofSeconds(1).toNanos();
    supervisor.resume(room.claim());

    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  /** It took no writes, and the old primary may have taken some since. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void doesNotPromoteAHeldBackNodeThatIsDownOrFenced(boolean gone) throws InterruptedException {
    room.seen =
        gone
            ? TestCluster.healthy().refusesForLong("beta")
            : TestCluster.healthy()
                .synchronous(FencingStandbyNames.encode("", 7))
                .readOnly("beta", 1000, 2);
    room.seen.fails("alpha", FailureKind.TIMED_OUT);
    room.records.progress =
        new FailoverProgress(room.seen.node("beta").id(), false, cut().upstreams(), true);

    resume(room.claim());

    assertThat(room.servers.log).doesNotContain("promote beta", "fence alpha");
    assertThat(room.records.log).contains("abandoned");
  }

  /** Its promotion was under way: it left recovery behind its fence. */
  @Test
  void promotedNodeStaysFencedWhileTheFormerPrimaryIsWritable() throws InterruptedException {
    room.seen =
        TestCluster.healthy()
            .synchronous(FencingStandbyNames.encode("", 7))
            .readOnly("beta", 1000, 2);
    room.servers.down.clear();

    resumePromotionOf("beta");

    assertThat(room.servers.log).containsExactlyInAnyOrder("restore beta", "restore gamma");
    assertThat(room.records.log).contains("abandoned");
  }

  /** A silent one may have been promoted, and writes that hang are what it was begun for. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replacesThePrimaryIfItStallsOrTheChosenNodeMayHaveWrites(boolean silent)
      throws InterruptedException {
    room.seen = TestCluster.healthy().cut("beta", 1000).onWritesStalled(FailureResponse.FAIL_OVER);
    if (silent) {
      room.seen.refuses("beta");
    } else {
      room.diagnosed = Kind.WRITES_STALLED;
    }
    room.servers.down.clear();

    resumePromotionOf("beta");

    assertThat(room.servers.log).contains("fence alpha", "promote beta");
  }

  /** Its disk was full, so that it could not be fenced either. */
  @Test
  void replacesAStalledPrimaryOnRequest() throws InterruptedException {
    room.seen = TestCluster.healthy().cut("beta", 1000).ordered();
    room.diagnosed = Kind.WRITES_STALLED;
    room.servers.down.clear();

    resumePromotionOf("beta");

    assertThat(room.servers.log).contains("promote beta");
  }

  /** Beta was to be promoted; people promoted gamma, and beta follows it or was left as it was. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void acceptsAManualPromotionWhileTheChosenNodeIsInRecovery(boolean followed)
      throws InterruptedException {
    room.seen = new TestCluster().refuses("alpha").writes("gamma", 1100, 2);
    room.seen =
        followed ? room.seen.streams("beta", 1100, 2, "gamma") : room.seen.cut("beta", 1000);

    resumePromotionOf("beta");

    assertThat(room.records.log).contains("abandoned");
    assertThat(room.events.getLast().payload()).containsEntry("rule", "promoted-by-hand");
    assertThat(room.servers.log)
        .isEqualTo(followed ? List.of() : List.of("fence in recovery beta"));
  }

  /** Gamma was to be promoted in a switchover, and follows beta by now. */
  @Test
  void doesNotRestoreWritesWhenTheTargetFollowsAnotherPrimary() throws InterruptedException {
    room.seen =
        TestCluster.healthy()
            .readOnly("alpha", 1000, 1)
            .writes("beta", 1100, 2)
            .streams("gamma", 1100, 2, "beta");
    room.servers.down.clear();

    resumePromotionOf("gamma", switchover());

    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).contains("abandoned");
  }

  /** With it nobody promotes it any more, and the old primary is still dead. */
  @Test
  void decidesAgainWhenTheChosenNodeHasAnUpstream() throws InterruptedException {
    room.seen = TestCluster.dead();

    resumePromotionOf("beta");

    assertThat(room.servers.log).containsExactlyInAnyOrder("restore beta", "restore gamma");
    assertThat(room.records.log).contains("abandoned");
  }

  /** It was seen streaming before it was cut. */
  @Test
  void probesFromBeforeTheDetachDoNotCancelThePromotion() throws InterruptedException {
    room.seen = TestCluster.dead();
    room.onLook = () -> room.seen.cut("beta", 1000);

    resumePromotionOf("beta");

    assertThat(room.servers.log).contains("promote beta");
  }

  /** Every look since then is fresh. */
  private void resumePromotionOf(String node) throws InterruptedException {
    resumePromotionOf(node, room.claim());
  }

  private void resumePromotionOf(String node, FailoverClaim claim) throws InterruptedException {
    room.records.progress =
        new FailoverProgress(room.seen.node(node).id(), false, cut().upstreams());
    ClusterSupervisor supervisor = room.supervisor();
    room.nanos = TestCluster.NOW - Duration.ofSeconds(1).toNanos();
    supervisor.resume(claim);
    supervisor.evaluate();
  }

  /** Otherwise nobody could publish the one that was promoted. */
  @Test
  void doesNotWaitForAnUnavailableStandby() throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("alpha").writes("beta", 1100, 2);
    room.servers.down.add("gamma");

    assertThat(resume(room.claim())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.records.log).contains("abandoned");
  }

  /** One that took writes beside the primary is a copy for another purpose. */
  @Test
  void restoredBackupIsNotAManualPromotion() throws InterruptedException {
    room.seen =
        TestCluster.healthy()
            .restarted("beta")
            .writes("beta", 900, 2)
            .writes("alpha", 1000)
            .refuses("alpha");
    room.diagnosed = Kind.PRIMARY_DEAD;

    resume(room.claim());

    assertThat(room.records.log).doesNotContain("abandoned");
  }

  /** The only observer was started anew: it never saw alpha, nor who streamed from it. */
  @Test
  void usesTheRecordedStandbysAsWitnesses() throws InterruptedException {
    room.seen = new TestCluster().refuses("alpha").receivesNothing("beta", 1000);
    room.seen.receivesNothing("gamma", 1000);
    room.records.progress = FailoverProgress.NONE;
    ClusterSupervisor supervisor = room.supervisor();
    FailoverClaim claim = room.claim();

    for (int tries = 0; tries < 2; tries++) {
      supervisor.resume(claim);
      supervisor.evaluate();
    }

    assertThat(room.streaming).as("told once").hasSize(2).allMatch(it -> it.contains("alpha"));
  }

  /** One that is silent may have been promoted by hand. */
  @Test
  void doesNotRollBackBeforeAllNodesAreProbed() throws InterruptedException {
    room.seen = new TestCluster().readOnly("alpha", 1000, 1).receivesNothing("gamma", 1000);
    room.servers.down.clear();

    assertThat(resume(switchover())).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(room.servers.log).isEmpty();

    room.seen.refuses("beta");
    resume(switchover());
    assertThat(room.servers.log).contains("release alpha");
  }

  /** The control database recorded the promotion, and went away before it said so. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rollsBackAnUnexecutedPromotionOnFreshEvidence(boolean streams) throws InterruptedException {
    room.seen = TestCluster.healthy();
    room.seen = streams ? room.seen.readOnly("alpha", 1000, 1) : room.seen.cut("gamma", 1000);
    room.servers.down.clear();
    room.records.progress =
        new FailoverProgress(room.seen.node("gamma").id(), false, cut().upstreams());
    ClusterSupervisor supervisor = room.supervisor();
    room.nanos = TestCluster.NOW - Duration.ofSeconds(1).toNanos();
    supervisor.resume(switchover());

    supervisor.evaluate();

    assertThat(room.probed).contains(List.of("alpha", "gamma"));
    assertThat(room.servers.log).contains("release alpha").doesNotContain("promote gamma");
    assertThat(room.records.log).contains("abandoned");
  }

  /**
   * The promotion was recorded and never came; the target died before the control database was
   * back.
   */
  @Test
  void doesNotFenceAReleasedPrimaryForAnUnavailableTarget() throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("gamma");
    room.servers.down.clear();
    room.servers.down.add("gamma");
    room.records.progress =
        new FailoverProgress(room.seen.node("gamma").id(), false, cut().upstreams());
    ClusterSupervisor supervisor = room.supervisor();
    room.nanos = TestCluster.NOW - Duration.ofSeconds(1).toNanos();
    supervisor.resume(switchover());

    supervisor.evaluate();

    assertThat(room.servers.log).contains("restore beta").doesNotContain("fence alpha");
  }

  /** The last looks are from before the switchover: the target may have been promoted since. */
  @Test
  void staleProbesDoNotRollBackAPromotion() throws InterruptedException {
    room.seen = TestCluster.healthy();
    room.servers.down.clear();
    room.records.progress =
        new FailoverProgress(room.seen.node("gamma").id(), false, cut().upstreams());

    resume(switchover());

    assertThat(room.servers.log).contains("promote gamma").doesNotContain("release alpha");
  }

  /** The region of the primary was lost together with the observer that led. */
  @Test
  void reattachesWitnessesThatASwitchoverDetached() throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("alpha").cut("beta", 1000).cut("gamma", 1000);
    room.diagnosed = Kind.PRIMARY_SUSPECTED;

    assertThat(resume(switchover())).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.servers.log).containsExactlyInAnyOrder("restore beta", "restore gamma");
    assertThat(room.records.log).contains("abandoned");
  }

  /** Beta is a standby: the order is refused, and the failover goes on. */
  @Test
  void refusedAdoptionDoesNotEndTheFailover() throws InterruptedException {
    room.seen = TestCluster.healthy().refuses("alpha").refusesForLong("gamma");
    room.records.progress =
        new FailoverProgress(room.seen.node("gamma").id(), true, cut().upstreams());
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(room.claim());
    supervisor.submit(adopting("beta"));

    supervisor.evaluate();

    assertThat(room.records.log).doesNotContain("abandoned");
  }

  private PendingOperation adopting(String node) {
    return new PendingOperation(
        new UUID(0, 9),
        room.seen.cluster().id(),
        PendingOperation.Kind.ADOPT,
        room.seen.node(node).id(),
        Set.of(),
        Actor.person("admin"),
        "gamma burnt down");
  }

  /** Gamma took over in a switchover, and its host is gone for good. */
  @Test
  void adoptionEndsAFailoverWhosePromotedNodeIsDown() throws InterruptedException {
    room.seen =
        TestCluster.healthy()
            .synchronous(FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7))
            .readOnly("alpha", 1000, 1)
            .refusesForLong("gamma");
    room.servers.down.clear();
    room.servers.down.add("gamma");
    room.records.progress =
        new FailoverProgress(room.seen.node("gamma").id(), true, cut().upstreams());
    ClusterSupervisor supervisor = room.supervisor();
    PendingOperation adopt = adopting("alpha");
    supervisor.resume(switchover());
    supervisor.submit(adopt);

    supervisor.evaluate();
    assertThat(room.records.log).contains("abandoned").doesNotContain("adopt");
    room.advance(Duration.ofSeconds(6));
    supervisor.submit(adopt);
    supervisor.evaluate();

    assertThat(room.records.log).containsSubsequence("adopt", "carry out adoption-ordered");
    assertThat(room.servers.log).contains("lift alpha").doesNotContain("promote gamma");
  }

  /** An order to fail over, whatever the storm. */
  @ParameterizedTest
  @CsvSource({"true, completed", "false, abandoned"})
  void overriddenGuardsDoNotBlockResumption(boolean lifted, String ending)
      throws InterruptedException {
    if (lifted) {
      room.seen.ordered("storm-brake");
    }
    SnapshotFactory snapshotFactory = room.situation();
    for (int other = 1; other <= 3; other++) {
      room.fleet.add(Fleet.clusterLike(room.observed(), other));
    }
    ClusterSupervisor supervisor = room.supervisor(snapshotFactory);
    supervisor.resume(room.claim());

    supervisor.evaluate();

    assertThat(room.records.log).contains(ending);
  }

  private NextEvaluation resume(FailoverClaim claim) throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(claim);
    return supervisor.evaluate();
  }

  private FailoverClaim switchover() {
    FailoverClaim one = room.claim();
    return new FailoverClaim(
        one.id(),
        one.incident(),
        one.term(),
        one.electorate(),
        one.token(),
        room.seen.node("gamma").id());
  }

  private FailoverProgress cut() {
    return new FailoverProgress(
        null,
        false,
        Map.of(
            room.seen.node("beta").id(), "host=alpha", room.seen.node("gamma").id(), "host=alpha"));
  }
}
