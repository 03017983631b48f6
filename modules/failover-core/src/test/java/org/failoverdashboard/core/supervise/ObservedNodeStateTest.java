package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class ObservedNodeStateTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final ObservedNodeState nodeState =
      new ObservedNodeState(fixture, fixture.testCluster.cluster().id());
  private final Node beta = fixture.testCluster.node("beta");

  @Test
  void nodeRefusingConnectionsIsDownButUnresponsiveNodeIsNot() {
    assertThat(nodeState.isDown(beta)).isFalse();

    fixture.testCluster.fails("beta", FailureKind.TIMED_OUT);
    assertThat(nodeState.isDown(beta)).isFalse();

    fixture.testCluster.refuses("beta");
    assertThat(nodeState.isDown(beta)).isTrue();
  }

  @Test
  void remembersTheTimelineOfAFailedStandby() {
    fixture.testCluster.streams("beta", 1200, 3, "alpha").refuses("beta");

    assertThat(nodeState.lastState(beta).orElseThrow().timeline()).isEqualTo(3);
  }

  @Test
  void minimumWalPositionIncludesPositionReportedByPrimary() {
    fixture.testCluster.sendsTo("alpha", 1, "beta", "quorum");

    assertThat(nodeState.minimumPosition(beta)).isEqualTo(new Lsn(1000));
  }

  @Test
  void returnsDefaultsForAnUnmonitoredCluster() {
    fixture.testCluster.refuses("beta");
    fixture.unobserved = true;

    assertThat(nodeState.isDown(beta)).isFalse();
    assertThat(nodeState.lastState(beta)).isEmpty();
    assertThat(nodeState.minimumPosition(beta)).isEqualTo(Lsn.ZERO);
  }
}
