package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.Patience;
import org.failoverdashboard.core.plan.Progress;
import org.failoverdashboard.core.supervise.ClusterSupervisor.Next;
import org.failoverdashboard.core.supervise.orders.Patroni;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how the supervisor yields to another manager, to Patroni or to a user. */
class ClusterSupervisorGivingWayTest {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());

  @Test
  void yieldsToAnotherManagerOnlyAfterProbingAllNodes() throws InterruptedException {
    room.seen = new TestCluster().refuses("alpha").receivesNothing("beta", 1000);
    ClusterSupervisor supervisor = room.supervisor(new WatchedOnly());
    supervisor.carryOn(room.claim());
    supervisor.consider();
    assertThat(room.records.log).isEmpty();

    room.seen.receivesNothing("gamma", 1000);

    assertThat(supervisor.consider()).isEqualTo(Next.AT_ONCE);
    assertThat(room.records.log).containsExactly("abandoned");
  }

  @Test
  void refusesCommitAloneInAMonitorOnlyCluster() throws InterruptedException {
    room.diagnosed = Kind.COMMITS_STALLED;
    room.servers.down.clear();
    ClusterSupervisor supervisor = room.supervisor(new WatchedOnly());
    supervisor.carryOut(room.order(PlacedOrder.Kind.COMMIT_ALONE, "alpha", "both are gone"));

    supervisor.consider();

    assertThat(room.records.log).containsExactly("refuse watched-only");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void reevaluatesAtOnceAfterARequestEndsAFailover() throws InterruptedException {
    room.seen.refusesForLong("gamma");
    room.servers.down.clear();
    room.servers.down.add("gamma");
    room.records.progress = new Progress(room.seen.node("gamma").id(), true, Map.of());
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.carryOn(room.claim());
    supervisor.carryOut(room.order(PlacedOrder.Kind.ADOPT, "alpha", "gamma burnt down"));

    assertThat(supervisor.consider()).isEqualTo(Next.AT_ONCE);

    assertThat(room.records.log).contains("abandoned");
  }

  @Test
  void reevaluatesAtOnceAfterAPatroniOperation() throws InterruptedException {
    ClusterSupervisor supervisor =
        room.supervisor(
            new Means(
                room,
                room.records,
                room.records,
                room.servers,
                room,
                room.emitter(),
                room,
                Patience.DEFAULT,
                new UnconfiguredPatroni(),
                Means.ErrorListener.NONE));
    supervisor.carryOut(room.order(PlacedOrder.Kind.SWITCHOVER, "beta", "maintenance"));

    assertThat(supervisor.consider()).isEqualTo(Next.AT_ONCE);

    assertThat(room.servers.log).isEmpty();
  }

  private static final class WatchedOnly implements Preflight {
    @Override
    public Readiness lately(ClusterId cluster) {
      return Readiness.CLEAR.asWatchedOnly();
    }

    @Override
    public Readiness now(ClusterObserved seen) {
      return Readiness.CLEAR.asWatchedOnly();
    }
  }

  private static final class UnconfiguredPatroni implements Patroni {
    @Override
    public boolean decides(ClusterId cluster) {
      return true;
    }

    @Override
    public PatroniCluster look(Cluster cluster) {
      return new PatroniCluster(false, List.of(), null);
    }

    @Override
    public Answer order(
        Cluster cluster, Outcome wanted, PatroniCluster known, @Nullable Node target) {
      throw new AssertionError("there is nobody to switch over to");
    }
  }
}
