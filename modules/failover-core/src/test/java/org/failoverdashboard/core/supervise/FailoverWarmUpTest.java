package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverResult;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class FailoverWarmUpTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());

  @Test
  void completesAFailover() throws InterruptedException {
    assertThat(FailoverWarmUp.run(room.seen.electorate(), room, room))
        .isInstanceOf(FailoverResult.Completed.class);
  }

  @Test
  void completesASwitchover() throws InterruptedException {
    PreFailoverTopology preFailoverTopology = room.seen.electorate();
    Node target = preFailoverTopology.standbys().getLast();

    assertThat(FailoverWarmUp.run(preFailoverTopology, target, room, room))
        .isEqualTo(new FailoverResult.Completed(target));
  }

  @Test
  void hasNoSideEffects() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.warmUp();

    assertThat(room.begun).as("a whole failover").isGreaterThan(3);
    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).isEmpty();
    assertThat(room.eventTypes()).isEmpty();
  }

  @Test
  void skipsAClusterWithoutAPrimary() throws InterruptedException {
    room.seen.published(null);
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.warmUp();
    room.blind = true;
    supervisor.warmUp();

    assertThat(room.begun).isZero();
  }
}
