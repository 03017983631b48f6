package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.plan.FailoverResult;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;

class FailoverWarmUpTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());

  @Test
  void warmUpCompletesSimulatedFailover() throws InterruptedException {
    assertThat(FailoverWarmUp.run(fixture.testCluster.topology(), fixture, fixture))
        .isInstanceOf(FailoverResult.Completed.class);
  }

  @Test
  void warmUpCompletesSimulatedSwitchover() throws InterruptedException {
    PreFailoverTopology preFailoverTopology = fixture.testCluster.topology();
    Node target = preFailoverTopology.standbys().getLast();

    assertThat(FailoverWarmUp.run(preFailoverTopology, target, fixture, fixture))
        .isEqualTo(new FailoverResult.Completed(target));
  }

  @Test
  void warmUpHasNoSideEffects() throws InterruptedException {
    ClusterSupervisor supervisor = fixture.supervisor();

    supervisor.warmUp();

    assertThat(fixture.startedTasks).as("a whole failover").isGreaterThan(3);
    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).isEmpty();
    assertThat(fixture.eventTypes()).isEmpty();
  }

  @Test
  void warmUpSkipsClusterWithoutPrimary() throws InterruptedException {
    fixture.testCluster.withPrimary(null);
    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.warmUp();
    fixture.unobserved = true;
    supervisor.warmUp();

    assertThat(fixture.startedTasks).isZero();
  }
}
