package org.failoverdashboard.core.supervise.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.ReturnedPrimaries;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OneIncidentPerOutageTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.deadPrimary());
  private final ClusterSupervisor supervisor = fixture.supervisor();

  @Test
  void newLeaderFailsOverInTheStoredIncident() throws Exception {
    UUID stored = new UUID(0, 9);
    fixture.repository.openIncident(
        new RecordedIncident(stored, fixture.testCluster.cluster().id(), "alpha"));
    long token = fixture.repository.ownToken;
    fixture.repository.ownToken = 2;
    supervisor.evaluate();

    fixture.repository.ownToken = token;
    supervisor.evaluate();

    assertThat(fixture.eventTypes()).contains("incident.promoted");
    assertThat(fixture.events).extracting(DomainEvent::incident).containsOnly(stored);
  }

  @Test
  void doesNotResumeAFailoverThatWasReadBeforeItsClaimReturned() throws InterruptedException {
    FailoverClaim template = fixture.claim();
    UUID firstId = new UUID(1, 1);
    fixture.repository.afterRecord =
        () ->
            supervisor.resume(
                new FailoverClaim(
                    firstId, template.incident(), 8, template.topology(), template.token()));
    supervisor.evaluate();
    fixture.testCluster = TestCluster.healthy();

    supervisor.evaluate();

    assertThat(fixture.eventTypes()).endsWith("incident.streaming_again");
  }

  @ParameterizedTest
  @CsvSource({"9, 1", "11, 2"})
  void briefRelapseContinuesTheIncident(int seconds, int incidents) throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().standbyNames("").writes("alpha", 1000);
    for (int stall = 0; stall < 2; stall++) {
      fixture.forcedDiagnosis = Diagnosis.Kind.COMMITS_STALLED;
      evaluateFor(Duration.ofSeconds(1));
      fixture.repository.openIncidents().forEach(supervisor::takeOverIncident);
      supervisor.evaluate();
      assertThat(fixture.repository.openIncidents).hasSize(1);
      fixture.forcedDiagnosis = null;
      evaluateFor(Duration.ofSeconds(seconds));
    }

    assertThat(fixture.events.stream().map(DomainEvent::incident).distinct()).hasSize(incidents);
    assertThat(fixture.eventTypes()).hasSize(6).endsWith("incident.recovered");
    assertThat(fixture.repository.openIncidents).isEmpty();
  }

  @Test
  void waitForAVoteIsARefusalOnlyWhenItOverruns() throws InterruptedException {
    fixture.testCluster.observersRequired(2);
    evaluateFor(ProgressGrace.VOTE_WAIT.minusSeconds(1));
    assertThat(fixture.eventTypes()).containsExactly("incident.suspected");

    evaluateFor(Duration.ofSeconds(1));

    assertThat(fixture.eventTypes()).endsWith("incident.blocked");
  }

  @Test
  void fencingIsAnIncidentOnlyWhenItOverruns() throws InterruptedException {
    fixture.testCluster = returned(TestCluster.healthy());
    fixture.servers.failingCalls.add("fence alpha");
    for (int i = 0; i < 39; i++) {
      evaluateFor(Duration.ofMillis(500));
    }
    assertThat(fixture.events).isEmpty();

    for (int i = 0; i < 6; i++) {
      evaluateFor(Duration.ofMillis(500));
    }

    assertThat(fixture.eventTypes()).contains("incident.blocked");
  }

  @Test
  void advisesKeepingThePrimaryOnlyIfTheFormerOneCannotCommit() {
    assertThat(returned(TestCluster.healthy()).snapshot().diagnosis().evidence())
        .contains("keep beta")
        .doesNotContain("adopt");
    assertThat(
            List.of(
                returned(TestCluster.healthy().standbyNames("")),
                returned(TestCluster.healthy().synchronousCommit("local")),
                returned(TestCluster.healthy().withExemptions("ROLE app")),
                returned(TestCluster.healthy().paused()),
                returned(TestCluster.healthy().maintenance("alpha")),
                returned(TestCluster.healthy()).sendsTo("alpha", 1, "gamma", "quorum"),
                returned(TestCluster.healthy()).sendsTo("alpha", 1, "unknown", "quorum"),
                returned(TestCluster.healthy()).sendsTo("alpha", 3, "beta", "quorum")))
        .noneMatch(cluster -> ReturnedPrimaries.onlyAwaitFencing(cluster.observations()));
  }

  /** The former primary still lists the node that replaced it. */
  private static TestCluster returned(TestCluster cluster) {
    return cluster
        .writes("beta", 1100, 2)
        .withPrimary("beta")
        .sendsTo("alpha", 1, "beta", "quorum");
  }

  private void evaluateFor(Duration time) throws InterruptedException {
    supervisor.evaluate();
    fixture.advance(time);
    supervisor.evaluate();
  }
}
