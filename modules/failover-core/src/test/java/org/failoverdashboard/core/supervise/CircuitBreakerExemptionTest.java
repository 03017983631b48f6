package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.supervise.fleet.FailoverQueueTest;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.junit.jupiter.api.Test;

class CircuitBreakerExemptionTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.deadPrimary());

  @Test
  void losslessFailoverThatTwoInstancesConfirmProceeds() throws InterruptedException {
    assertThat(eventsWithVote(Diagnosis.Kind.PRIMARY_DEAD)).contains("incident.promoted");
  }

  @Test
  void oneInstanceIsNoQuorum() throws InterruptedException {
    assertThat(eventsWithVote(Diagnosis.Kind.PRIMARY_SUSPECTED))
        .doesNotContain("incident.confirmed");
  }

  @Test
  void possibleLossStaysBlocked() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary("").maxLossBytes(10_000);

    assertThat(eventsWithVote(Diagnosis.Kind.PRIMARY_DEAD)).doesNotContain("incident.confirmed");
  }

  @Test
  void lossThatAppearsDuringTheFailoverStopsIt() throws InterruptedException {
    fixture.testCluster.maxLossBytes(10_000);
    fixture.servers.failingCalls.add("cut gamma");

    assertThat(eventsWithVote(Diagnosis.Kind.PRIMARY_DEAD))
        .contains("incident.confirmed")
        .doesNotContain("incident.promoted");
  }

  private List<String> eventsWithVote(Diagnosis.Kind vote) throws InterruptedException {
    fixture.repository.otherVotes.add(new InstanceVote("there", vote));
    ClusterObservations unreachable =
        TestCluster.deadPrimary().refuses("beta").refuses("gamma").observations();
    for (int number = 0; number < 3; number++) {
      fixture.fleet.add(
          new ClusterObserved(
              new ClusterObservations(
                  FailoverQueueTest.cluster(number, "c" + number), unreachable.nodes()),
              fixture.observed().diagnosis()));
    }
    ClusterSupervisor supervisor = fixture.evaluatedSupervisor();
    supervisor.evaluate();
    assertThat(fixture.eventTypes()).contains("fleet.storm_brake_engaged");
    return fixture.eventTypes();
  }
}
