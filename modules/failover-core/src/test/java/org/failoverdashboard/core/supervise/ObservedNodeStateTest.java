package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class ObservedNodeStateTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final ObservedNodeState knowledge = new ObservedNodeState(room, room.seen.cluster().id());
  private final Node beta = room.seen.node("beta");

  @Test
  void refusingNodeIsDownButUnresponsiveNodeIsNot() {
    assertThat(knowledge.isDown(beta)).isFalse();

    room.seen.fails("beta", FailureKind.TIMED_OUT);
    assertThat(knowledge.isDown(beta)).isFalse();

    room.seen.refuses("beta");
    assertThat(knowledge.isDown(beta)).isTrue();
  }

  @Test
  void remembersTheTimelineOfAFailedStandby() {
    room.seen.streams("beta", 1200, 3, "alpha").refuses("beta");

    assertThat(knowledge.timeline(beta)).isEqualTo(3);
  }

  @Test
  void minimumPositionIncludesThePrimarysReport() {
    room.seen.sends("alpha", 1, "beta", "quorum");

    assertThat(knowledge.minimumPosition(beta)).isEqualTo(new Lsn(1000));
  }

  @Test
  void returnsDefaultsForAnUnmonitoredCluster() {
    room.seen.refuses("beta");
    room.blind = true;

    assertThat(knowledge.isDown(beta)).isFalse();
    assertThat(knowledge.timeline(beta)).isZero();
    assertThat(knowledge.minimumPosition(beta)).isEqualTo(Lsn.ZERO);
  }
}
