package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;

/** Tests the adopt and commit-alone operations. */
class PrimaryReconcilerRequestTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final ClusterSupervisor supervisor = fixture.supervisor();

  PrimaryReconcilerRequestTest() {
    fixture.servers.downNodes.clear();
  }

  /** The records refuse an intent of any other term. */
  @Test
  void adoptionFencesOtherWritersInTheNewTerm() throws InterruptedException {
    fixture.testCluster.writes("gamma", 1100, 2);

    submitOperation(PendingOperation.Kind.ADOPT, "gamma");

    assertThat(fixture.servers.log).containsExactly("fence alpha");
    assertThat(fixture.repository.fenceTerms).containsExactly(8L);
  }

  @Test
  void unfencesTheAdoptedNodeAfterOthersAreFenced() throws InterruptedException {
    fenceAlphaWhileBetaWrites();
    fixture.onProbe = () -> fixture.testCluster.readOnly("beta", 1100, 2);

    submitOperation(PendingOperation.Kind.ADOPT, "alpha");

    assertThat(fixture.servers.log).containsExactly("fence beta", "lift alpha");
  }

  @Test
  void doesNotUnfenceAdoptedNodeInUnmonitoredCluster() throws InterruptedException {
    fenceAlphaWhileBetaWrites();
    fixture.onProbe = () -> fixture.unobserved = true;

    submitOperation(PendingOperation.Kind.ADOPT, "alpha");

    assertThat(fixture.servers.log).containsExactly("fence beta");
  }

  @Test
  void doesNotUnfenceAdoptedNodeWhileAnotherWriterRemains() throws InterruptedException {
    fenceAlphaWhileBetaWrites();
    fixture.servers.failingCalls.add("fence beta");

    submitOperation(PendingOperation.Kind.ADOPT, "alpha");

    assertThat(fixture.repository.log).contains("adopt");
    assertThat(fixture.servers.log).isEmpty();
  }

  /** Each try takes a term. */
  @Test
  void retriesAFailedAdoptionAfterOneSecond() throws InterruptedException {
    fixture.repository.failingCalls.add("carry out adoption-ordered");
    submitOperation(PendingOperation.Kind.ADOPT, "alpha");
    fixture.repository.failingCalls.clear();

    submitOperation(PendingOperation.Kind.ADOPT, "alpha");
    assertThat(fixture.repository.log).containsExactly("adopt");

    fixture.advance(Duration.ofSeconds(1));
    submitOperation(PendingOperation.Kind.ADOPT, "alpha");
    assertThat(fixture.repository.log)
        .containsExactly("adopt", "adopt", "carry out adoption-ordered");
  }

  @Test
  void allowingCommitsWithoutStandbyProbesUntilSettingApplies() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.COMMITS_STALLED;
    Queue<String> observedSettings = new ArrayDeque<>(List.of("ANY 1 (*)", "ANY 1 (*)", ""));
    fixture.onProbe =
        () -> fixture.testCluster.standbyNames(observedSettings.remove()).writes("alpha", 1000);

    submitOperation(PendingOperation.Kind.COMMIT_ALONE, "alpha");

    assertThat(fixture.probes).hasSize(3).containsOnly(List.of("alpha"));
    assertThat(fixture.repository.log).containsExactly("carry out lone-commits-ordered");
  }

  @Test
  void allowingCommitsWithoutStandbyTimesOutAfterFiveSeconds() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.COMMITS_STALLED;
    long requestedNanos = fixture.nanos;

    submitOperation(PendingOperation.Kind.COMMIT_ALONE, "alpha");

    assertThat(Duration.ofNanos(fixture.nanos - requestedNanos)).isEqualTo(Duration.ofSeconds(5));
    assertThat(fixture.repository.log).isEmpty();
  }

  @Test
  void failsOverIfPrimaryDiesWhileAllowingCommitsWithoutStandby() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.COMMITS_STALLED;
    fixture.onProbe = () -> fixture.testCluster = TestCluster.deadPrimary();
    long requestedNanos = fixture.nanos;

    submitOperation(PendingOperation.Kind.COMMIT_ALONE, "alpha");
    assertThat(Duration.ofNanos(fixture.nanos - requestedNanos)).as("one look").hasMillis(10);

    fixture.forcedDiagnosis = null;
    supervisor.evaluate();

    assertThat(fixture.repository.log).startsWith("claim");
  }

  @Test
  void refusesCommitsWithoutStandbyWhenNoCommitIsWaiting() throws InterruptedException {
    submitOperation(PendingOperation.Kind.COMMIT_ALONE, "alpha");

    assertThat(fixture.repository.log).containsExactly("refuse nothing-waits");
    assertThat(fixture.servers.log).isEmpty();
  }

  private void fenceAlphaWhileBetaWrites() {
    fixture
        .testCluster
        .writes("beta", 1100, 2)
        .standbyNames(FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7))
        .readOnly("alpha", 1000, 1);
  }

  private void submitOperation(PendingOperation.Kind kind, String target)
      throws InterruptedException {
    supervisor.submit(fixture.operation(kind, target, "it has to be"));
    supervisor.evaluate();
  }
}
