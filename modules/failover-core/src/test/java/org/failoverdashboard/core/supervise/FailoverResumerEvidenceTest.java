package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the evidence needed to resume a failover that detached both standbys and chose beta. */
class FailoverResumerEvidenceTest {
  private final SupervisorFixture fixture =
      new SupervisorFixture(TestCluster.healthy().detached("beta", 1000));
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final SupervisedCluster state =
      new SupervisedCluster(
          fixture.testCluster.cluster().id(), fixture.supervisorContext(), snapshotFactory);
  private final FailoverResumer failoverResumer =
      new FailoverResumer(
          fixture.supervisorContext(),
          state,
          new ClusterFailoverAdvisor(
              fixture.testCluster.cluster().id(), fixture.supervisorContext(), snapshotFactory));

  FailoverResumerEvidenceTest() {
    fixture.recordProgress("beta", false);
    fixture.servers.downNodes.clear();
    fixture.nanos = TestCluster.NOW - Duration.ofSeconds(1).toNanos();
  }

  @ParameterizedTest
  @CsvSource({"beta, alpha, true", "beta, beta, false", "gamma, alpha, false", ", alpha, false"})
  void failoverYieldsToAdoptionOnlyWhenCandidateIsDown(
      @Nullable String candidate, String requestedNode, boolean expectedToYield)
      throws InterruptedException {
    fixture.testCluster.refusesPastSilenceLimit("beta");
    fixture.recordProgress(candidate, false);

    assertThat(yieldsToAdoptionOf(requestedNode)).isEqualTo(expectedToYield);

    assertThat(fixture.repository.log.contains("abandoned")).isEqualTo(expectedToYield);
    assertThat(failoverResumer.offer(fixture.claim()))
        .as("still to be resumed")
        .isEqualTo(!expectedToYield);
  }

  @Test
  void unresponsiveCandidateCountsAsDownAfterSilenceLimit() throws InterruptedException {
    fixture.testCluster.refusesFor("beta", Duration.ofMillis(500));

    fixture.nanos = TestCluster.NOW - 1;
    assertThat(yieldsToAdoptionOf("alpha")).isFalse();
    fixture.nanos = TestCluster.NOW;
    assertThat(yieldsToAdoptionOf("alpha")).isTrue();
  }

  @Test
  void failoverDoesNotYieldToAdoptionWhenProgressIsUnreadable() throws InterruptedException {
    fixture.testCluster.refusesPastSilenceLimit("beta");
    fixture.repository.failingCalls.add("progress");

    assertThat(yieldsToAdoptionOf("alpha")).isFalse();

    assertThat(fixture.repository.log).isEmpty();
  }

  /** The records may have been read before it ended. */
  @Test
  void failoverIsNotResumedAfterYieldingToAnotherManager() throws InterruptedException {
    failoverResumer.yieldToOtherManager(fixture.claim());

    assertThat(fixture.repository.log).containsExactly("abandoned");
    assertThat(failoverResumer.offer(fixture.claim())).isFalse();
  }

  /** A switchover asks its primary and its target itself. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyASwitchoverPromotesBeforeAllNodesAreProbed(boolean planned) throws InterruptedException {
    fixture.testCluster = new TestCluster().readOnly("alpha", 1000, 1).detached("beta", 1000);

    assertThat(resume(planned ? fixture.switchoverClaim("beta") : fixture.claim()))
        .isEqualTo(planned);

    assertThat(fixture.servers.log.contains("promote beta")).isEqualTo(planned);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void waitsForAnUnresponsivePrimaryUnlessOverridden(boolean manual) throws InterruptedException {
    fixture.testCluster.fails("alpha", FailureKind.TIMED_OUT);
    if (manual) {
      fixture.testCluster.failoverRequested("not-proved");
    }

    assertThat(resume(fixture.claim())).isEqualTo(manual);

    assertThat(fixture.servers.log.contains("promote beta")).isEqualTo(manual);
  }

  /** The last try gave it its writers back after it was last seen. */
  @Test
  void reprobesAFencedPrimaryBeforePromoting() throws InterruptedException {
    fixture.testCluster.standbyNames(FencingStandbyNames.encode("", 7)).readOnly("alpha", 1000, 1);
    fixture.onProbe = () -> fixture.testCluster = TestCluster.healthy().detached("beta", 1000);

    resume(fixture.claim());

    assertThat(fixture.probes).startsWith(List.of("alpha"));
    assertThat(fixture.servers.log)
        .contains("fence in recovery beta")
        .doesNotContain("promote beta");
  }

  /** That beta has an upstream was seen before it was cut, maybe. */
  @Test
  void waitsForAFreshProbeOfTheChosenNode() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    fixture.nanos = TestCluster.NOW;

    assertThat(resume(fixture.claim())).isFalse();

    assertThat(fixture.servers.log).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rollbackRestoresWritesOnlyOnARespondingPrimary(boolean responds)
      throws InterruptedException {
    fixture.testCluster =
        responds ? TestCluster.deadPrimary().readOnly("alpha", 1000, 1) : TestCluster.deadPrimary();
    fixture.recordProgress("beta", true);

    resume(fixture.claim());

    assertThat(fixture.events.getLast().payload()).containsEntry("rule", "proof-lost");
    assertThat(fixture.servers.log.contains("lift alpha")).isEqualTo(responds);
  }

  @ParameterizedTest
  @CsvSource({"COMMITS_STALLED, true", "HEALTHY, false"})
  void manualFailoverReplacesARespondingPrimaryOnlyWhileStalled(Kind kind, boolean replaced)
      throws InterruptedException {
    fixture.testCluster.failoverRequested();
    fixture.forcedDiagnosis = kind;

    resume(fixture.claim());

    assertThat(fixture.servers.log.contains("promote beta")).isEqualTo(replaced);
  }

  /** It may be a copy for another purpose. */
  @Test
  void unrelatedWriterDoesNotCancelThePromotion() throws InterruptedException {
    fixture.testCluster.refuses("alpha").withNode("delta").writes("delta", 900, 2);

    resume(fixture.claim());

    assertThat(fixture.servers.log).contains("promote beta");
  }

  @Test
  void earlierSecondWriterDoesNotReplaceTheChosenNode() throws InterruptedException {
    fixture
        .testCluster
        .writes("gamma", 1100, 2)
        .writes("alpha", 1000)
        .refuses("alpha")
        .refusesPastSilenceLimit("beta");

    resume(fixture.claim());

    assertThat(fixture.events).noneMatch(event -> event.reason().contains("promoted manually"));
  }

  @Test
  void switchoverEndsWhenItsTargetFollowsAManualPromotion() throws InterruptedException {
    fixture
        .testCluster
        .readOnly("alpha", 1000, 1)
        .writes("gamma", 1100, 2)
        .streams("beta", 1100, 2, "gamma");

    assertThat(resume(fixture.switchoverClaim("beta"))).as("no witness is to be asked").isTrue();

    assertThat(fixture.events.getLast().payload()).containsEntry("rule", "promoted-by-hand");
  }

  /** Nothing was done yet, and it may just restart the primary. */
  @Test
  void unstartedFailoverYieldsToAnotherManager() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    fixture.repository.progress = FailoverProgress.NONE;
    fixture.servers.manager = "Patroni";

    resume(fixture.claim());

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.events.getLast().reason()).contains("Patroni is running on the standbys");
  }

  /** Commits were asynchronous, so detaching the standbys could not stop a live primary. */
  @Test
  void connectionRefusalConfirmsThatUnresponsivePrimaryIsDead() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary("").maxLossBytes(10_000).primaryMayBeAlive();
    fixture.servers.downNodes.add("alpha");
    fixture.recordProgress(null, false);

    resume(fixture.claim());

    assertThat(fixture.repository.log).contains("completed");
  }

  @Test
  void failoverCompletedWithoutWitnessesStartsNoBackoff() throws InterruptedException {
    fixture.testCluster.detached("gamma", 1000).refusesPastSilenceLimit("alpha");
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    fixture.recordProgress(null, false);

    resume(fixture.claim());

    assertThat(fixture.repository.log).contains("completed");
    assertThat(state.retryTimer().isBackingOff()).isFalse();
  }

  private boolean resume(FailoverClaim claim) throws InterruptedException {
    return failoverResumer.resume(claim, fixture.observed());
  }

  private boolean yieldsToAdoptionOf(String node) throws InterruptedException {
    return failoverResumer.yieldToAdoption(fixture.claim(), fixture.id(node), fixture.observed());
  }
}
