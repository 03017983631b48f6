package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a quiesced primary after both the control database and the leader instance were lost. */
class PrimaryReconcilerOutageTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SupervisorFixture fixture =
      new SupervisorFixture(quiescedCluster(7).streams("gamma", 1000));
  private final ClusterSupervisor supervisor;

  PrimaryReconcilerOutageTest() {
    // So early that every answer counts as one to the latest question.
    fixture.nanos = TestCluster.NOW - Duration.ofMinutes(8).toNanos();
    fixture.database = ControlDatabase.State.UNREACHABLE;
    fixture.repository.ownToken = 2;
    fixture.servers.downNodes.clear();
    supervisor = fixture.supervisor();
  }

  /** Beta streams; of gamma nothing is known yet. */
  private static TestCluster quiescedCluster(long term) {
    return new TestCluster()
        .standbyNames(FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", term))
        .readOnly("alpha", 1000, 1)
        .streams("beta", 1000);
  }

  @Test
  void releasesQuiescedPrimaryAfterMinuteWithoutControlDatabase() throws InterruptedException {
    assertReleasedAfterAMinute();

    assertThat(fixture.repository.log).isEmpty();
    assertThat(fixture.probes).containsExactly(List.of("alpha", "beta", "gamma"), List.of("alpha"));
  }

  @Test
  void onlyLeaderReleasesPrimaryWhileControlDatabaseIsUp() throws InterruptedException {
    evaluateForSeconds(30);
    fixture.database = ControlDatabase.State.READY;
    evaluateForSeconds(2);
    fixture.database = ControlDatabase.State.UNREACHABLE;

    assertReleasedAfterAMinute();
  }

  @Test
  void newSwitchoverRestartsReleaseDelay() throws InterruptedException {
    evaluateForSeconds(30);
    fixture.testCluster = quiescedCluster(8).streams("gamma", 1000);

    assertReleasedAfterAMinute();
  }

  /** An instance that was suspended cannot know what happened in the meantime. */
  @Test
  void tenSecondEvaluationGapRestartsReleaseDelay() throws InterruptedException {
    evaluateForSeconds(55);
    fixture.advance(Duration.ofSeconds(10));

    assertReleasedAfterAMinute();
  }

  @Test
  void evaluationGapUnderTenSecondsDoesNotRestartReleaseDelay() throws InterruptedException {
    evaluateForSeconds(55);

    evaluateAfter(Duration.ofSeconds(10).minusNanos(1));

    assertThat(fixture.servers.log).containsExactly("release alpha");
  }

  /** A standby that received a promotion request would not reconnect. */
  @Test
  void reattachesStandbysBeforeReleasingPrimary() throws InterruptedException {
    fixture.testCluster.detached("gamma", 1000);
    evaluateForSeconds(60);
    assertThat(fixture.servers.log).containsExactly("restore gamma");

    fixture.testCluster.streams("gamma", 1000);
    evaluateAfter(SECOND);

    assertThat(fixture.servers.log).containsExactly("restore gamma", "release alpha");
  }

  @ParameterizedTest
  @ValueSource(strings = {"receives nothing", "is gone", "is in maintenance", "has no record"})
  void doesNotReleasePrimaryWhileStandbyCannotStream(String gammaState)
      throws InterruptedException {
    fixture.testCluster = quiescedCluster(7);
    switch (gammaState) {
      case "receives nothing" -> fixture.testCluster.receivesNothing("gamma", 1000);
      case "is gone" -> fixture.testCluster.streams("gamma", 1000).refuses("gamma");
      case "is in maintenance" -> fixture.testCluster.detached("gamma", 1000).maintenance("gamma");
      default -> {
        fixture.testCluster.detached("gamma", 1000);
        fixture.repository.lastUpstream = "";
      }
    }

    evaluateForSeconds(60);

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void ignoresAnotherClustersServer() throws InterruptedException {
    fixture.testCluster = quiescedCluster(7).foreignStandby("gamma", 1000);

    evaluateForSeconds(60);

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void releasingPrimaryRequiresFreshEvidenceOfStreaming() throws InterruptedException {
    fixture.nanos = TestCluster.NOW;

    evaluateForSeconds(60);

    assertThat(fixture.probes).contains(List.of("alpha", "beta", "gamma"));
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void doesNotReleasePrimaryOfUnmonitoredCluster() throws InterruptedException {
    evaluateForSeconds(59);
    fixture.onProbe = () -> fixture.unobserved = true;

    evaluateAfter(SECOND);

    assertThat(fixture.unobserved).as("it was about to").isTrue();
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void retriesFailedPrimaryReleaseAfterOneSecond() throws InterruptedException {
    evaluateForSeconds(59);
    fixture.advance(SECOND);
    for (int attempt = 0; attempt < 2; attempt++) {
      fixture.servers.log.clear();
      fixture.servers.failingCalls.add("release alpha");
      supervisor.evaluate();
      fixture.servers.failingCalls.clear();
      assertReleasedAfter(SECOND);
    }
  }

  private void assertReleasedAfterAMinute() throws InterruptedException {
    evaluateForSeconds(59);
    assertReleasedAfter(SECOND);
  }

  private void assertReleasedAfter(Duration time) throws InterruptedException {
    evaluateAfter(time.minusNanos(1));
    assertThat(fixture.servers.log).as("1 ns too soon").isEmpty();
    evaluateAfter(Duration.ofNanos(1));
    assertThat(fixture.servers.log).containsExactly("release alpha");
  }

  private void evaluateForSeconds(int seconds) throws InterruptedException {
    supervisor.evaluate();
    for (int second = 0; second < seconds; second++) {
      evaluateAfter(SECOND);
    }
  }

  private void evaluateAfter(Duration time) throws InterruptedException {
    fixture.advance(time);
    supervisor.evaluate();
  }
}
