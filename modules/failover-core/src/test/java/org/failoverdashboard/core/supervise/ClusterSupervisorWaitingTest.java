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
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final SnapshotFactory snapshotFactory = room.situation();
  private final ClusterSupervisor supervisor = room.supervisor(snapshotFactory);

  @Test
  void pollingBacksOffToTheProbeIntervalWithoutBlocking() throws InterruptedException {
    room.seen.fails("alpha", FailureKind.TIMED_OUT);
    assertThat(runFor(Duration.ofSeconds(1))).isGreaterThan(400);
    runFor(Duration.ofSeconds(10));
    room.slept.clear();

    assertThat(runFor(room.seen.cluster().policy().probeInterval().multipliedBy(100)))
        .isBetween(10, 101);
    assertThat(room.slept).isEmpty();
  }

  @Test
  void pollingIsFastAgainWhenALongSilenceLimitExpires() throws InterruptedException {
    room.seen.fails("alpha", FailureKind.TIMED_OUT);
    long lost =
        room.observed().observations().primary().orElseThrow().unusableSince().orElseThrow();
    room.nanos = lost + room.seen.cluster().policy().silenceLimit().minusSeconds(30).toNanos();

    assertThat(runFor(Duration.ofSeconds(30))).isLessThan(250);
    assertThat(runFor(Duration.ofMillis(100))).isGreaterThan(40);
  }

  @Test
  void pollingIsFastAgainWhenTheFailureChanges() throws InterruptedException {
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    room.seen.fails("alpha", FailureKind.UNTRUSTED);
    runFor(Duration.ofSeconds(10));

    room.seen.refuses("alpha");

    assertThat(runFor(Duration.ofMillis(100))).isGreaterThan(40);
  }

  @Test
  void failsOverWhenATimedVetoExpiresBetweenTimerTicks() throws InterruptedException {
    room.advance(startWaiting().minusMillis(120));

    runFor(Duration.ofMillis(100));
    assertThat(room.records.log).isEmpty();

    runFor(Duration.ofMillis(25));
    assertThat(room.records.log).startsWith("claim").endsWith("completed");
  }

  @Test
  void incidentRecoversWhenThePrimaryRestartsDuringTheWait() throws InterruptedException {
    startWaiting();
    room.seen.fails("alpha", FailureKind.STARTING_UP);
    runFor(Duration.ofSeconds(2));
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    room.seen.refuses("alpha");
    supervisor.evaluate();
    room.diagnosed = null;

    room.seen = TestCluster.healthy();
    supervisor.evaluate();

    assertThat(room.eventTypes())
        .containsExactly("incident.suspected", "incident.blocked", "incident.recovered");
    assertThat(room.records.open).isEmpty();
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void incidentIsBlockedWhenTheRestartOutlastsTheWait() throws InterruptedException {
    room.advance(startWaiting());
    room.seen.fails("alpha", FailureKind.STARTING_UP);

    supervisor.evaluate();

    assertThat(room.events.getLast().payload())
        .containsEntry("rule", "primary-rejecting")
        .doesNotContainKey("acts_in_ms");
  }

  @Test
  void stalledCommitsAfterARestartBlockTheIncidentOnlyIfTheyLast() throws InterruptedException {
    startWaiting();
    room.seen = TestCluster.healthy();
    room.diagnosed = Kind.COMMITS_STALLED;

    runFor(Duration.ofSeconds(9));
    assertThat(room.events.getLast().payload()).containsKey("acts_in_ms");

    runFor(Duration.ofSeconds(2));
    assertThat(room.events.getLast().payload()).containsEntry("rule", "commits-stalled");
  }

  /** Kills the primary during a cool-down, and returns the announced delay. */
  private Duration startWaiting() throws InterruptedException {
    room.seen = TestCluster.dead();
    snapshotFactory.failoverCompleted(room.seen.cluster().id());
    supervisor.evaluate();
    return Duration.ofMillis(
        Long.parseLong(String.valueOf(room.events.getLast().payload().get("acts_in_ms"))));
  }

  /** Runs the loop with a timer tick of 250 ms, and returns the number of polling rounds. */
  private int runFor(Duration duration) throws InterruptedException {
    room.probed.clear();
    long end = room.nanos + duration.toNanos();
    while (room.nanos < end) {
      if (supervisor.evaluate() != NextEvaluation.AT_ONCE) {
        room.advance(Duration.ofMillis(250));
      }
    }
    return room.probed.size();
  }
}
