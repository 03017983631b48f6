package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the supervisor polls and repoints standbys. */
class ClusterSupervisorStandbysTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final ClusterSupervisor supervisor = fixture.supervisor();

  /** Nothing may be pointed anywhere while standbys are cut. */
  @ParameterizedTest
  @ValueSource(strings = {"a running failover", "a request", "a suspicion"})
  void stopsRepointingWhenThePrimaryMayChange(String trigger) throws InterruptedException {
    fixture
        .testCluster
        .withPrimary("beta")
        .writes("beta", 2000, 2)
        .withHistory("beta", 2, "1\t0/3E8\t")
        .refuses("alpha")
        .withHistory("gamma", 1, "")
        .receivesNothing("gamma", 900);
    supervisor.evaluate();
    fixture.advance(Duration.ofSeconds(2));
    supervisor.evaluate();
    assertThat(fixture.servers.log).containsExactly("follow gamma");
    assertThat(fixture.canceledTasks).isEmpty();

    switch (trigger) {
      case "a running failover" -> supervisor.resume(fixture.claim());
      case "a request" ->
          supervisor.submit(fixture.operation(PendingOperation.Kind.ADOPT, "beta", "it is"));
      default -> fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    }
    supervisor.evaluate();

    assertThat(fixture.canceledTasks).startsWith(List.of("gamma"));
  }

  @Test
  void retriesAFailedReattachAfterOneSecond() throws InterruptedException {
    fixture
        .testCluster
        .refusesPastSilenceLimit("alpha")
        .detached("beta", 1000)
        .detached("gamma", 1000);
    for (int attempt = 0; attempt < 2; attempt++) {
      fixture.servers.failingCalls.add("restore gamma");
      supervisor.evaluate();
      fixture.servers.failingCalls.clear();
      fixture.servers.log.clear();

      fixture.advance(Duration.ofMillis(900));
      supervisor.evaluate();
      assertThat(fixture.servers.log).isEmpty();

      fixture.advance(Duration.ofMillis(100));
      supervisor.evaluate();
      assertThat(fixture.servers.log).containsExactly("restore beta", "restore gamma");
    }
  }

  /** Their answers may prove it dead at once. */
  @Test
  void pollsAtShortIntervalWhenPrimaryRefusesConnections() throws InterruptedException {
    fixture.testCluster.refuses("alpha");
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    SnapshotFactory snapshotFactory = fixture.snapshotFactory();
    fixture.nanos = TestCluster.NOW + Duration.ofMillis(100).toNanos();
    ClusterSupervisor newSupervisor = fixture.supervisor(snapshotFactory);

    newSupervisor.evaluate();
    newSupervisor.evaluate();

    assertThat(fixture.sleeps).containsExactly(Duration.ofMillis(2));
  }

  @Test
  void cancelsUpstreamQueriesWhenFailoverClaimFails() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    fixture.repository.failingCalls.add("claim");

    supervisor.evaluate();

    assertThat(fixture.canceledTasks).containsExactly(List.of("beta", "gamma"), List.of());
  }

  /** Nothing of them runs for the first time when it counts. */
  @Test
  void warmUpCoversDetectionFailoverAndSwitchover() throws InterruptedException {
    SupervisorFixture referenceFixture = new SupervisorFixture(fixture.testCluster);
    FailoverWarmUp.run(fixture.testCluster.topology(), referenceFixture, referenceFixture);
    FailoverWarmUp.run(
        fixture.testCluster.topology(),
        fixture.testCluster.node("beta"),
        referenceFixture,
        referenceFixture);

    supervisor.warmUp();

    assertThat(fixture.diagnoses).anyMatch(Kind::primaryLost);
    assertThat(fixture.startedTasks).isEqualTo(referenceFixture.startedTasks);
  }
}
