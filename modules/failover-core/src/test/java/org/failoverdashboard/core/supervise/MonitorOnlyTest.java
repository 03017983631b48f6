package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

/** Tests a monitor-only cluster, whose servers another manager controls. */
class MonitorOnlyTest implements PreflightChecks {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private Readiness recentReadiness = Readiness.NO_FINDINGS;
  private Readiness before = monitorOnlyReadiness();

  @Override
  public Readiness cached(ClusterId cluster) {
    return recentReadiness;
  }

  @Override
  public Readiness recent(ClusterObserved observed) {
    return before;
  }

  @Override
  public void invalidate(ClusterId cluster) {
    before = monitorOnlyReadiness();
  }

  @Override
  public Readiness checkNow(ClusterObserved observed) {
    return monitorOnlyReadiness();
  }

  private static Readiness monitorOnlyReadiness() {
    return new Readiness(Instant.EPOCH, 0, "alpha", true, List.of());
  }

  private ClusterSupervisor supervisor() {
    return fixture.supervisor(this);
  }

  @Test
  void monitorOnlyClusterDoesNotFailOver() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();

    supervisor().evaluate();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).isEmpty();
  }

  /**
   * The last readiness check may be a minute old, but querying the standbys reveals the manager at
   * once.
   */
  @Test
  void abandonsFailoverAfterDetectingAnotherFailoverManager() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    fixture.servers.manager = "Patroni";
    before = Readiness.NO_FINDINGS;
    ClusterSupervisor supervisor = supervisor();

    supervisor.evaluate();
    fixture.advance(Duration.ofMinutes(1));
    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).containsOnlyOnce("claim", "abandoned");
  }

  /**
   * The installation that began the failover lost its control database for long, and another one
   * took over.
   */
  @Test
  void endsEarlierFailoverWithoutChangingServers() throws InterruptedException {
    fixture.repository.progress =
        new FailoverProgress(fixture.testCluster.node("beta").id(), true, Map.of());
    ClusterSupervisor supervisor = supervisor();
    supervisor.resume(fixture.claim());

    supervisor.evaluate();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).containsExactly("abandoned");
  }

  @Test
  void doesNotFailOverWhileOwnershipIsUnknown() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    recentReadiness = Readiness.UNCHECKED;
    before = Readiness.UNCHECKED;

    supervisor().evaluate();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).doesNotContain("claim");
  }

  @Test
  void resumesFailoverOnlyOnceOwnershipIsKnown() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary().detached("beta", 1000).detached("gamma", 1000);
    fixture.repository.progress =
        new FailoverProgress(fixture.testCluster.node("beta").id(), true, Map.of());
    before = Readiness.UNCHECKED;
    ClusterSupervisor supervisor = supervisor();
    supervisor.resume(fixture.claim());

    supervisor.evaluate();
    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).isEmpty();

    before = Readiness.NO_FINDINGS;
    supervisor.evaluate();
    assertThat(fixture.servers.log).contains("promote beta");
  }

  @Test
  void repointsOnlyOnceOwnershipIsKnown() throws InterruptedException {
    fixture.testCluster = TestCluster.failedOver().receivesNothing("gamma", 900);
    fixture.servers.upstreams.put("gamma", "host=elsewhere");
    recentReadiness = Readiness.UNCHECKED;
    ClusterSupervisor supervisor = supervisor();

    evaluateTwice(supervisor);
    assertThat(fixture.servers.log).isEmpty();

    recentReadiness = Readiness.NO_FINDINGS;
    evaluateTwice(supervisor);
    assertThat(fixture.servers.log).contains("follow gamma");
  }

  private void evaluateTwice(ClusterSupervisor supervisor) throws InterruptedException {
    supervisor.evaluate();
    fixture.advance(Duration.ofMillis(400));
    supervisor.evaluate();
  }

  @Test
  void fencesAFormerPrimaryBeforeTheFirstPeriodicCheck() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().writes("beta", 1100, 2).withPrimary("beta");
    fixture.servers.downNodes.clear();
    recentReadiness = Readiness.UNCHECKED;
    before = Readiness.NO_FINDINGS;

    supervisor().evaluate();

    assertThat(fixture.servers.log).anyMatch(step -> step.matches("fence.* alpha.*"));
  }

  @Test
  void checksUnknownOwnershipWhileThePrimaryIsLost() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    recentReadiness = Readiness.UNCHECKED;

    supervisor().evaluate();

    assertThat(fixture.externallyManaged).isTrue();
  }

  @Test
  void doesNotReattachStandbys() throws InterruptedException {
    fixture.testCluster = TestCluster.leftDetached().detached("gamma", 1000);

    supervisor().evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void monitoringIsReadOnlyInMonitorOnlyCluster() throws InterruptedException {
    supervisor().evaluate();
    assertThat(fixture.externallyManaged).isFalse();

    recentReadiness = monitorOnlyReadiness();
    supervisor().evaluate();

    assertThat(fixture.externallyManaged).isTrue();
  }

  @Test
  void doesNotFenceAFormerPrimary() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().writes("beta", 1100, 2).withPrimary("beta");

    supervisor().evaluate();

    assertThat(fixture.servers.log).isEmpty();
  }

  /**
   * Patroni may promote a standby that lags slightly. Without such a manager, a user must decide.
   */
  @Test
  void publishesAnExternalPromotionDespiteDataLoss() throws InterruptedException {
    fixture.testCluster =
        new TestCluster()
            .withoutNodes("gamma")
            .writes("alpha", 1000)
            .streams("beta", 900)
            .refuses("alpha")
            .receivesNothing("beta", 900)
            .writes("beta", 910, 2)
            .withHistory("alpha", 1, "")
            .withHistory("beta", 2, "1\t0/384\tno recovery target specified");
    fixture.supervisor().evaluate();
    assertThat(fixture.repository.log).doesNotContain("adopt");

    supervisor().evaluate();

    assertThat(fixture.repository.log).contains("adopt");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void adoptsNewPrimaryWithoutFencingOtherNodes() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().writes("gamma", 1100, 2);
    ClusterSupervisor supervisor = supervisor();
    supervisor.submit(fixture.operation(PendingOperation.Kind.ADOPT, "gamma", "it is"));

    supervisor.evaluate();

    assertThat(fixture.repository.log).contains("adopt");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void doesNotRejoinAFormerPrimary() throws FailoverLogException {
    fixture.testCluster =
        TestCluster.healthy()
            .writes("beta", 1100, 2)
            .readOnly("alpha", 1000, 1)
            .withPrimary("beta");
    fixture.addRejoinCandidate(
        new UUID(0, 8), fixture.testCluster.node("alpha").id(), false, false);
    List<String> startedRejoins = new ArrayList<>();
    RejoinAction rejoinAction = (request, _) -> startedRejoins.add(request.node().name());
    recentReadiness = monitorOnlyReadiness();
    RejoinCoordinator rejoinCoordinator =
        fixture.rejoinCoordinator(fixture.snapshotFactory(), this, Optional.of(rejoinAction), 4);

    rejoinCoordinator.reconcile();
    fixture.advance(Duration.ofMinutes(1));
    rejoinCoordinator.reconcile();

    assertThat(startedRejoins).isEmpty();
  }
}
