package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how the supervisor yields to another manager, to Patroni or to a user. */
class ClusterSupervisorYieldingTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());

  @Test
  void yieldsToAnotherManagerOnlyAfterProbingAllNodes() throws InterruptedException {
    fixture.testCluster = new TestCluster().refuses("alpha").receivesNothing("beta", 1000);
    ClusterSupervisor supervisor = fixture.supervisor(new MonitorOnly());
    supervisor.resume(fixture.claim());
    supervisor.evaluate();
    assertThat(fixture.repository.log).isEmpty();

    fixture.testCluster.receivesNothing("gamma", 1000);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(fixture.repository.log).containsExactly("abandoned");
  }

  @Test
  void refusesCommitsWithoutStandbyInMonitorOnlyCluster() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.COMMITS_STALLED;
    fixture.servers.downNodes.clear();
    ClusterSupervisor supervisor = fixture.supervisor(new MonitorOnly());
    supervisor.submit(
        fixture.operation(PendingOperation.Kind.COMMIT_ALONE, "alpha", "both are gone"));

    supervisor.evaluate();

    assertThat(fixture.repository.log).containsExactly("refuse watched-only");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void reevaluatesAtOnceAfterARequestEndsAFailover() throws InterruptedException {
    fixture.testCluster.refusesPastSilenceLimit("gamma");
    fixture.servers.downNodes.clear();
    fixture.servers.downNodes.add("gamma");
    fixture.repository.progress =
        new FailoverProgress(fixture.testCluster.node("gamma").id(), true, Map.of());
    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.resume(fixture.claim());
    supervisor.submit(fixture.operation(PendingOperation.Kind.ADOPT, "alpha", "gamma burnt down"));

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(fixture.repository.log).contains("abandoned");
  }

  @Test
  void reevaluatesAtOnceAfterAPatroniOperation() throws InterruptedException {
    ClusterSupervisor supervisor =
        fixture.supervisor(fixture.supervisorContext(fixture, fixture, new UnconfiguredPatroni()));
    supervisor.submit(fixture.operation(PendingOperation.Kind.SWITCHOVER, "beta", "maintenance"));

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(fixture.servers.log).isEmpty();
  }

  private static final class MonitorOnly implements PreflightChecks {
    @Override
    public Readiness cached(ClusterId cluster) {
      return Readiness.NO_FINDINGS.asMonitorOnly();
    }

    @Override
    public Readiness checkNow(ClusterObserved observed) {
      return Readiness.NO_FINDINGS.asMonitorOnly();
    }
  }

  private static final class UnconfiguredPatroni implements ManagerClient {
    @Override
    public boolean manages(ClusterId cluster) {
      return true;
    }

    @Override
    public ManagerStatus status(Cluster cluster) {
      return new ManagerStatus(false, List.of(), null);
    }

    @Override
    public ManagerResponse changeLeader(
        Cluster cluster,
        DecisionOutcome requestedOutcome,
        ManagerStatus status,
        @Nullable Node target) {
      throw new AssertionError("there is no switchover target");
    }
  }
}
