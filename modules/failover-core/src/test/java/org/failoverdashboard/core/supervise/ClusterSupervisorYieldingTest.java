package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how the supervisor yields to another manager, to Patroni or to a user. */
class ClusterSupervisorYieldingTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());

  @Test
  void yieldsToAnotherManagerOnlyAfterProbingAllNodes() throws InterruptedException {
    room.seen = new TestCluster().refuses("alpha").receivesNothing("beta", 1000);
    ClusterSupervisor supervisor = room.supervisor(new WatchedOnly());
    supervisor.resume(room.claim());
    supervisor.evaluate();
    assertThat(room.records.log).isEmpty();

    room.seen.receivesNothing("gamma", 1000);

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);
    assertThat(room.records.log).containsExactly("abandoned");
  }

  @Test
  void refusesCommitAloneInAMonitorOnlyCluster() throws InterruptedException {
    room.diagnosed = Kind.COMMITS_STALLED;
    room.servers.down.clear();
    ClusterSupervisor supervisor = room.supervisor(new WatchedOnly());
    supervisor.submit(room.order(PendingOperation.Kind.COMMIT_ALONE, "alpha", "both are gone"));

    supervisor.evaluate();

    assertThat(room.records.log).containsExactly("refuse watched-only");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void reevaluatesAtOnceAfterARequestEndsAFailover() throws InterruptedException {
    room.seen.refusesForLong("gamma");
    room.servers.down.clear();
    room.servers.down.add("gamma");
    room.records.progress = new FailoverProgress(room.seen.node("gamma").id(), true, Map.of());
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(room.claim());
    supervisor.submit(room.order(PendingOperation.Kind.ADOPT, "alpha", "gamma burnt down"));

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(room.records.log).contains("abandoned");
  }

  @Test
  void reevaluatesAtOnceAfterAPatroniOperation() throws InterruptedException {
    ClusterSupervisor supervisor =
        room.supervisor(
            new SupervisorContext(
                room,
                room.records,
                room.records,
                room.servers,
                room,
                room.emitter(),
                room,
                StepTimeouts.DEFAULT,
                new UnconfiguredPatroni(),
                Poolers.NONE,
                HookRunner.NONE,
                SlotHandover.Factory.NONE,
                Optional.empty(),
                SupervisorContext.ErrorListener.NONE));
    supervisor.submit(room.order(PendingOperation.Kind.SWITCHOVER, "beta", "maintenance"));

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(room.servers.log).isEmpty();
  }

  private static final class WatchedOnly implements PreflightChecks {
    @Override
    public Readiness cached(ClusterId cluster) {
      return Readiness.CLEAR.asMonitorOnly();
    }

    @Override
    public Readiness checkNow(ClusterObserved seen) {
      return Readiness.CLEAR.asMonitorOnly();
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
        Cluster cluster, DecisionOutcome wanted, ManagerStatus known, @Nullable Node target) {
      throw new AssertionError("there is nobody to switch over to");
    }
  }
}
