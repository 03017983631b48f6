package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the evidence needed to resume a failover that detached both standbys and chose beta. */
class FailoverResumerEvidenceTest {
  private final SupervisorFixture room =
      new SupervisorFixture(TestCluster.healthy().cut("beta", 1000));
  private final SnapshotFactory snapshotFactory = room.situation();
  private final SupervisedCluster state =
      new SupervisedCluster(room.seen.cluster().id(), room.means(), snapshotFactory);
  private final FailoverResumer failoverResumer =
      new FailoverResumer(
          room.means(),
          state,
          new ClusterFailoverAdvisor(room.seen.cluster().id(), room.means(), snapshotFactory));

  FailoverResumerEvidenceTest() {
    promoting("beta");
    room.servers.down.clear();
    room.nanos = TestCluster.NOW - Duration.ofSeconds(1).toNanos();
  }

  @ParameterizedTest
  @CsvSource({"beta, alpha, true", "beta, beta, false", "gamma, alpha, false", ", alpha, false"})
  void yieldsToAnAdoptionOnlyWhenTheChosenNodeIsDown(
      @Nullable String chosen, String named, boolean ends) throws InterruptedException {
    room.seen.refusesForLong("beta");
    promoting(chosen);

    assertThat(failoverResumer.yieldToAdoption(room.claim(), id(named), room.observed()))
        .isEqualTo(ends);

    assertThat(room.records.log.contains("abandoned")).isEqualTo(ends);
    assertThat(failoverResumer.offer(room.claim())).as("still to be carried on").isEqualTo(!ends);
  }

  @Test
  void chosenNodeIsDownAfterTheSilenceLimit() throws InterruptedException {
    room.seen.refusesFor("beta", Duration.ofMillis(500));

    room.nanos = TestCluster.NOW - 1;
    assertThat(failoverResumer.yieldToAdoption(room.claim(), id("alpha"), room.observed()))
        .isFalse();
    room.nanos = TestCluster.NOW;
    assertThat(failoverResumer.yieldToAdoption(room.claim(), id("alpha"), room.observed()))
        .isTrue();
  }

  @Test
  void doesNotYieldWhenProgressIsUnreadable() throws InterruptedException {
    room.seen.refusesForLong("beta");
    room.records.down.add("progress");

    assertThat(failoverResumer.yieldToAdoption(room.claim(), id("alpha"), room.observed()))
        .isFalse();

    assertThat(room.records.log).isEmpty();
  }

  /** The records may have been read before it ended. */
  @Test
  void doesNotResumeAfterYieldingToAnotherManager() throws InterruptedException {
    failoverResumer.yieldToOtherManager(room.claim());

    assertThat(room.records.log).containsExactly("abandoned");
    assertThat(failoverResumer.offer(room.claim())).isFalse();
  }

  /** A switchover asks its primary and its target itself. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyASwitchoverPromotesBeforeAllNodesAreProbed(boolean planned) throws InterruptedException {
    room.seen = new TestCluster().readOnly("alpha", 1000, 1).cut("beta", 1000);

    assertThat(resume(planned ? switchover() : room.claim())).isEqualTo(planned);

    assertThat(room.servers.log.contains("promote beta")).isEqualTo(planned);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void waitsForAnUnresponsivePrimaryUnlessOverridden(boolean ordered) throws InterruptedException {
    room.seen.fails("alpha", FailureKind.TIMED_OUT);
    if (ordered) {
      room.seen.ordered("not-proved");
    }

    assertThat(resume(room.claim())).isEqualTo(ordered);

    assertThat(room.servers.log.contains("promote beta")).isEqualTo(ordered);
  }

  /** The last try gave it its writers back after it was last seen. */
  @Test
  void reprobesAFencedPrimaryBeforePromoting() throws InterruptedException {
    room.seen.synchronous(FencingStandbyNames.encode("", 7)).readOnly("alpha", 1000, 1);
    room.onLook = () -> room.seen = TestCluster.healthy().cut("beta", 1000);

    resume(room.claim());

    assertThat(room.probed).startsWith(List.of("alpha"));
    assertThat(room.servers.log).contains("fence in recovery beta").doesNotContain("promote beta");
  }

  /** That beta has an upstream was seen before it was cut, maybe. */
  @Test
  void waitsForAFreshProbeOfTheChosenNode() throws InterruptedException {
    room.seen = TestCluster.dead();
    room.nanos = TestCluster.NOW;

    assertThat(resume(room.claim())).isFalse();

    assertThat(room.servers.log).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rollbackRestoresWritesOnlyOnARespondingPrimary(boolean answers) throws InterruptedException {
    room.seen = answers ? TestCluster.dead().readOnly("alpha", 1000, 1) : TestCluster.dead();
    room.records.progress =
        new FailoverProgress(id("beta"), true, room.records.progress.upstreams());

    resume(room.claim());

    assertThat(room.events.getLast().payload()).containsEntry("rule", "proof-lost");
    assertThat(room.servers.log.contains("lift alpha")).isEqualTo(answers);
  }

  @ParameterizedTest
  @CsvSource({"COMMITS_STALLED, true", "HEALTHY, false"})
  void manualFailoverReplacesARespondingPrimaryOnlyWhileStalled(Kind kind, boolean replaced)
      throws InterruptedException {
    room.seen.ordered();
    room.diagnosed = kind;

    resume(room.claim());

    assertThat(room.servers.log.contains("promote beta")).isEqualTo(replaced);
  }

  /** It may be a copy for another purpose. */
  @Test
  void unrelatedWriterDoesNotCancelThePromotion() throws InterruptedException {
    room.seen.refuses("alpha").joined("delta").writes("delta", 900, 2);

    resume(room.claim());

    assertThat(room.servers.log).contains("promote beta");
  }

  @Test
  void earlierSecondWriterDoesNotReplaceTheChosenNode() throws InterruptedException {
    room.seen
        .writes("gamma", 1100, 2)
        .writes("alpha", 1000)
        .refuses("alpha")
        .refusesForLong("beta");

    resume(room.claim());

    assertThat(room.events).noneMatch(event -> event.reason().contains("promoted manually"));
  }

  @Test
  void switchoverEndsWhenItsTargetFollowsAManualPromotion() throws InterruptedException {
    room.seen.readOnly("alpha", 1000, 1).writes("gamma", 1100, 2).streams("beta", 1100, 2, "gamma");

    assertThat(resume(switchover())).as("no witness is to be asked").isTrue();

    assertThat(room.events.getLast().payload()).containsEntry("rule", "promoted-by-hand");
  }

  /** Nothing was done yet, and it may just restart the primary. */
  @Test
  void unstartedFailoverYieldsToAnotherManager() throws InterruptedException {
    room.seen = TestCluster.dead();
    room.records.progress = FailoverProgress.NONE;
    room.servers.manager = "Patroni";

    resume(room.claim());

    assertThat(room.servers.log).isEmpty();
    assertThat(room.events.getLast().reason()).contains("Patroni is running on the standbys");
  }

  /** Commits waited for nobody, so that a primary that lives on could not be stopped. */
  @Test
  void laterRefusalConfirmsAnUnresponsivePrimaryDead() throws InterruptedException {
    room.seen = TestCluster.dead("").maxLossBytes(10_000).mayLive();
    room.servers.down.add("alpha");
    promoting(null);

    resume(room.claim());

    assertThat(room.records.log).contains("completed");
  }

  @Test
  void doesNotBackOffAfterCompletingWithoutWitnesses() throws InterruptedException {
    room.seen.cut("gamma", 1000).refusesForLong("alpha");
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    promoting(null);

    resume(room.claim());

    assertThat(room.records.log).contains("completed");
    assertThat(state.retry().tooSoon()).isFalse();
  }

  private boolean resume(FailoverClaim claim) throws InterruptedException {
    return failoverResumer.resume(claim, room.observed());
  }

  private void promoting(@Nullable String chosen) {
    room.records.progress =
        new FailoverProgress(
            chosen == null ? null : id(chosen),
            false,
            Map.of(id("beta"), "host=alpha", id("gamma"), "host=alpha"));
  }

  private FailoverClaim switchover() {
    FailoverClaim one = room.claim();
    return new FailoverClaim(
        one.id(), one.incident(), one.term(), one.electorate(), one.token(), id("beta"));
  }

  private NodeId id(String node) {
    return room.seen.node(node).id();
  }
}
