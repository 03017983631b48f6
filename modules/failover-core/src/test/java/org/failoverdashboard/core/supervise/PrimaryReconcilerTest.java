package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

class PrimaryReconcilerTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final ClusterSupervisor supervisor = fixture.supervisor();

  @Test
  void publishesWritableNodeAsPrimary() throws InterruptedException {
    fixture.testCluster.withPrimary(null);

    supervisor.evaluate();

    assertThat(fixture.repository.log).containsExactly("adopt");
    DomainEvent event = fixture.events.getFirst();
    assertThat(event.type()).isEqualTo("cluster.primary_adopted");
    assertThat(event.actor().kind()).isEqualTo("rule");
    assertThat(event.payload()).containsEntry("term", 8L).containsEntry("node", "alpha");
    assertThat(event.incident()).isNull();
  }

  @Test
  void recordsAManualPromotionInTheIncident() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary().paused();
    supervisor.evaluate();

    fixture.testCluster = TestCluster.deadPrimary().writes("beta", 1100, 2);
    supervisor.evaluate();

    assertThat(fixture.repository.log).containsExactly("adopt");
    assertThat(fixture.events.getLast().type()).isEqualTo("cluster.primary_adopted");
    assertThat(fixture.events.getLast().incident()).isEqualTo(fixture.events.getFirst().incident());
  }

  @Test
  void nonLeaderDoesNotPublishPrimary() throws InterruptedException {
    fixture.testCluster.withPrimary(null);
    fixture.repository.ownToken = 2;

    supervisor.evaluate();

    assertThat(fixture.events).isEmpty();
  }

  @Test
  void retriesPublishingPrimaryAfterFailure() throws InterruptedException {
    fixture.testCluster.withPrimary(null);
    fixture.repository.failingCalls.add("adopt");
    supervisor.evaluate();
    fixture.repository.failingCalls.clear();

    assertRetriedAfter(Duration.ofSeconds(1), fixture.repository.log, "adopt");
  }

  @Test
  void recordsAndProbesAFencedPrimary() throws InterruptedException {
    addStrayPrimary();

    supervisor.evaluate();

    assertThat(fixture.servers.log).containsExactly("fence alpha");
    DomainEvent event = fixture.events.getFirst();
    assertThat(event.type()).isEqualTo("cluster.stray_primary_fenced");
    assertThat(event.actor()).isEqualTo(Actor.rule("stray-primary"));
    assertThat(event.reason()).endsWith(": fenced, 1 sessions ended");
    assertThat(event.payload()).containsEntry("node", "alpha").containsEntry("sessions", 1);
    assertThat(fixture.probes).contains(List.of("alpha"));
  }

  @Test
  void retriesFencingWithBackoff() throws InterruptedException {
    addStrayPrimary();
    fixture.servers.failingCalls.add("fence alpha");
    supervisor.evaluate();
    fixture.servers.failingCalls.clear();
    assertRetriedAfter(Duration.ofSeconds(1), fixture.servers.log, "fence alpha");

    fixture.servers.failingCalls.add("fence alpha");
    supervisor.evaluate();
    fixture.servers.failingCalls.clear();
    assertRetriedAfter(Duration.ofSeconds(1), fixture.servers.log, "fence alpha");
  }

  @Test
  void retriesAFailedFenceIntentAfterOneSecond() throws InterruptedException {
    addStrayPrimary();
    for (int attempt = 0; attempt < 2; attempt++) {
      fixture.repository.failingCalls.add("intend to fence alpha");
      supervisor.evaluate();
      fixture.repository.failingCalls.clear();
      assertRetriedAfter(Duration.ofSeconds(1), fixture.servers.log, "fence alpha");
    }
  }

  @Test
  void doesNotFencePrimaryWhenRecordedIntentIsStale() throws InterruptedException {
    addStrayPrimary();
    fixture.repository.afterRecord = () -> fixture.advance(Duration.ofSeconds(1));

    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void fencesPrimaryWhenIntentIsJustWithinAgeLimit() throws InterruptedException {
    addStrayPrimary();
    fixture.repository.afterRecord = () -> fixture.advance(Duration.ofSeconds(1).minusNanos(1));

    supervisor.evaluate();

    assertThat(fixture.servers.log).containsExactly("fence alpha");
  }

  /**
   * Scenario 18. A suspended leader resumed and quiesced the primary after the switchover was
   * rolled back.
   */
  @Test
  void releasesPrimaryLeftQuiescedInNewTerm() throws InterruptedException {
    quiescePrimary();

    supervisor.evaluate();

    assertThat(fixture.repository.log).containsExactly("adopt");
    assertThat(fixture.servers.log).containsExactly("release alpha");
    assertThat(fixture.eventTypes()).contains("cluster.primary_adopted");
    assertThat(fixture.probes).contains(List.of("alpha"));
  }

  /** It may promote a standby any moment. */
  @Test
  void doesNotReleasePrimaryQuiescedByAnotherInstallation() throws InterruptedException {
    quiescePrimary();
    ClusterSupervisor nonOwnerSupervisor = fixture.supervisor(new HoldsNothing());

    nonOwnerSupervisor.evaluate();
    assertThat(fixture.repository.log).isEmpty();
    assertThat(fixture.servers.log).isEmpty();

    fixture.repository.rolledBackTerms.add(7L);
    nonOwnerSupervisor.evaluate();
    assertThat(fixture.servers.log).containsExactly("release alpha");
  }

  @Test
  void doesNotReleasePrimaryWhenRecordsAreUnreadable() throws InterruptedException {
    quiescePrimary();
    fixture.repository.rolledBackTerms.add(7L);
    fixture.repository.failingCalls.add("undone");

    fixture.supervisor(new HoldsNothing()).evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  private static final class HoldsNothing implements PreflightChecks {
    @Override
    public Readiness cached(ClusterId cluster) {
      return Readiness.NO_FINDINGS;
    }

    @Override
    public Readiness checkNow(ClusterObserved observed) {
      return Readiness.NO_FINDINGS;
    }

    @Override
    public boolean isOwnedHere(ClusterId cluster) {
      return false;
    }
  }

  @Test
  void skipsAnAlreadyReleasedPrimary() throws InterruptedException {
    quiescePrimary();
    fixture.onProbe = () -> fixture.testCluster = TestCluster.healthy();

    supervisor.evaluate();

    assertThat(fixture.repository.log).isEmpty();
    assertThat(fixture.servers.log).isEmpty();
  }

  /** Clients are led by what was seen last. */
  @Test
  void probesThePrimaryAfterRelease() throws InterruptedException {
    quiescePrimary();
    fixture.servers.onCall = _ -> fixture.probes.clear();

    supervisor.evaluate();

    assertThat(fixture.probes).containsExactly(List.of("alpha"));
  }

  @Test
  void doesNotReleasePrimaryAfterLosingLease() throws InterruptedException {
    quiescePrimary();
    fixture.onProbe = () -> fixture.repository.leaderToken = 2;

    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void retriesReleasingPrimaryAfterFailure() throws InterruptedException {
    quiescePrimary();
    fixture.servers.failingCalls.add("release alpha");
    supervisor.evaluate();
    fixture.servers.failingCalls.clear();
    assertRetriedAfter(Duration.ofSeconds(1), fixture.servers.log, "release alpha");

    fixture.servers.failingCalls.add("release alpha");
    supervisor.evaluate();
    fixture.servers.failingCalls.clear();
    assertRetriedAfter(Duration.ofSeconds(1), fixture.servers.log, "release alpha");
  }

  @Test
  void doesNotReleasePrimaryDuringSwitchover() throws InterruptedException {
    quiescePrimary();
    SnapshotFactory snapshotFactory = fixture.snapshotFactory();
    snapshotFactory.failoverBegan(fixture.testCluster.cluster().id());

    fixture.supervisor(snapshotFactory).evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void doesNotReleasePrimaryWhenRecordingIsRejected() throws InterruptedException {
    quiescePrimary();
    fixture.repository.failingCalls.add("adopt");

    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
    fixture.repository.failingCalls.clear();
    assertRetriedAfter(Duration.ofSeconds(1), fixture.servers.log, "release alpha");
  }

  @Test
  void doesNotReleasePrimaryWhenPausedOrInMaintenance() throws InterruptedException {
    quiescePrimary();
    fixture.testCluster.paused();
    supervisor.evaluate();
    quiescePrimary();
    fixture.testCluster.maintenance("alpha");
    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void doesNotReleaseAManuallyReadOnlyPrimary() throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster = TestCluster.healthy().readOnly("alpha", 1000, 1);

    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  private void quiescePrimary() {
    fixture.servers.downNodes.clear();
    String fenceValue = FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7);
    fixture.testCluster = TestCluster.healthy().standbyNames(fenceValue).readOnly("alpha", 1000, 1);
  }

  private void addStrayPrimary() {
    fixture.testCluster = TestCluster.healthy().writes("beta", 1100, 2).withPrimary("beta");
    fixture.servers.downNodes.clear();
  }

  private void assertRetriedAfter(Duration delay, List<String> log, String expectedEntry)
      throws InterruptedException {
    log.clear();
    fixture.advance(delay.minusNanos(1));
    supervisor.evaluate();
    assertThat(log).as("1 ns before %s", delay).isEmpty();
    fixture.advance(Duration.ofNanos(1));
    supervisor.evaluate();
    assertThat(log).as("after %s", delay).containsExactly(expectedEntry);
  }
}
