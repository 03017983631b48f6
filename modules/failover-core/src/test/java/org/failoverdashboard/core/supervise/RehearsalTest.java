package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.plan.FailoverEnd;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class RehearsalTest {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());

  @Test
  void completesAFailover() throws InterruptedException {
    assertThat(Rehearsal.of(room.seen.electorate(), room, room))
        .isInstanceOf(FailoverEnd.Completed.class);
  }

  @Test
  void completesASwitchover() throws InterruptedException {
    Electorate electorate = room.seen.electorate();
    Node target = electorate.standbys().getLast();

    assertThat(Rehearsal.of(electorate, target, room, room))
        .isEqualTo(new FailoverEnd.Completed(target));
  }

  @Test
  void hasNoSideEffects() throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();

    supervisor.rehearse();

    assertThat(room.begun).as("a whole failover").isGreaterThan(3);
    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).isEmpty();
    assertThat(room.toldTypes()).isEmpty();
  }

  @Test
  void skipsAClusterWithoutAPrimary() throws InterruptedException {
    room.seen.published(null);
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.rehearse();
    room.blind = true;
    supervisor.rehearse();

    assertThat(room.begun).isZero();
  }
}
