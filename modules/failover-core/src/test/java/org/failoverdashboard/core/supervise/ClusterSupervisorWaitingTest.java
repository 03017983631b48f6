package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.junit.jupiter.api.Test;

/** Tests witness polling and timed vetoes on a simulated clock. */
class ClusterSupervisorWaitingTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final ClusterSupervisor supervisor = fixture.supervisor(snapshotFactory);

  @Test
  void pollingBacksOffToTheProbeIntervalWithoutBlocking() throws InterruptedException {
    fixture.testCluster.fails("alpha", FailureKind.TIMED_OUT);
    assertThat(runFor(Duration.ofSeconds(1))).isGreaterThan(400);
    runFor(Duration.ofSeconds(10));
    fixture.sleeps.clear();

    assertThat(runFor(fixture.testCluster.cluster().policy().probeInterval().multipliedBy(100)))
        .isBetween(10, 101);
    assertThat(fixture.sleeps).isEmpty();
  }

  @Test
  void pollingIntervalResetsWhenLongSilenceLimitExpires() throws InterruptedException {
    fixture.testCluster.fails("alpha", FailureKind.TIMED_OUT);
    long failedNanos = fixture.primaryFailedNanos();
    fixture.nanos =
        failedNanos
            + fixture.testCluster.cluster().policy().silenceLimit().minusSeconds(30).toNanos();

    assertThat(runFor(Duration.ofSeconds(30))).isLessThan(250);
    assertThat(runFor(Duration.ofMillis(100))).isGreaterThan(40);
  }

  @Test
  void pollingIntervalResetsWhenFailureKindChanges() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    fixture.testCluster.fails("alpha", FailureKind.UNTRUSTED);
    runFor(Duration.ofSeconds(10));

    fixture.testCluster.refuses("alpha");

    assertThat(runFor(Duration.ofMillis(100))).isGreaterThan(40);
  }

  @Test
  void failsOverWhenATimedVetoExpiresBetweenTimerTicks() throws InterruptedException {
    fixture.advance(startWaiting().minusMillis(120));

    runFor(Duration.ofMillis(100));
    assertThat(fixture.repository.log).isEmpty();

    runFor(Duration.ofMillis(25));
    assertThat(fixture.repository.log).startsWith("claim").endsWith("completed");
  }

  @Test
  void incidentRecoversWhenThePrimaryRestartsDuringTheWait() throws InterruptedException {
    startWaiting();
    fixture.testCluster.fails("alpha", FailureKind.STARTING_UP);
    runFor(Duration.ofSeconds(2));
    fixture.forcedDiagnosis = Kind.PRIMARY_SUSPECTED;
    fixture.testCluster.refuses("alpha");
    supervisor.evaluate();
    fixture.forcedDiagnosis = null;

    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(fixture.eventTypes())
        .containsExactly("incident.suspected", "incident.blocked", "incident.recovered");
    assertThat(fixture.repository.openIncidents).isEmpty();
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void incidentIsBlockedWhenTheRestartOutlastsTheWait() throws InterruptedException {
    fixture.advance(startWaiting());
    fixture.testCluster.fails("alpha", FailureKind.STARTING_UP);

    supervisor.evaluate();

    assertThat(fixture.events.getLast().payload())
        .containsEntry("rule", "primary-rejecting")
        .doesNotContainKey("acts_in_ms");
  }

  @Test
  void stalledCommitsAfterRestartBlockIncidentOnlyIfPersistent() throws InterruptedException {
    startWaiting();
    fixture.testCluster = TestCluster.healthy();
    fixture.forcedDiagnosis = Kind.COMMITS_STALLED;

    runFor(Duration.ofSeconds(9));
    assertThat(fixture.events.getLast().payload()).containsKey("acts_in_ms");

    runFor(Duration.ofSeconds(2));
    assertThat(fixture.events.getLast().payload()).containsEntry("rule", "commits-stalled");
  }

  /** Kills the primary during a cool-down, and returns the announced delay. */
  private Duration startWaiting() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    snapshotFactory.failoverCompleted(fixture.testCluster.cluster().id());
    supervisor.evaluate();
    return Duration.ofMillis(
        Long.parseLong(String.valueOf(fixture.events.getLast().payload().get("acts_in_ms"))));
  }

  /** Runs the loop with a timer tick of 250 ms, and returns the number of polling rounds. */
  private int runFor(Duration duration) throws InterruptedException {
    fixture.probes.clear();
    long end = fixture.nanos + duration.toNanos();
    while (fixture.nanos < end) {
      if (supervisor.evaluate() != NextEvaluation.AT_ONCE) {
        fixture.advance(Duration.ofMillis(250));
      }
    }
    return fixture.probes.size();
  }
}
