package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

/** When a supervisor is woken, and what it does between two waits. */
class ClusterSupervisorWakeUpTest implements ClusterSupervisor.WakeSignal {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final ClusterId cluster = room.seen.cluster().id();
  private final SnapshotFactory snapshotFactory = room.situation();
  private final List<String> log = new ArrayList<>();
  private final List<RuntimeException> failures = new ArrayList<>();

  /** What happens during each wait; when nothing is left the supervisor is told to end. */
  private final Queue<Runnable> meanwhile = new ArrayDeque<>();

  private final Queue<RuntimeException> errors = new ArrayDeque<>();
  private final ClusterSupervisor supervisor =
      new ClusterSupervisor(
          cluster, room.means(), snapshotFactory, PreflightChecks.NONE, (_, _) -> decided(), this);

  @Override
  public void signal() {
    log.add("ring");
  }

  @Override
  public void await() {
    assertThat(log).as("it comes to an end").hasSizeLessThan(20);
    log.add("wait");
    if (meanwhile.isEmpty()) {
      supervisor.stop();
    } else {
      meanwhile.remove().run();
    }
  }

  private void decided() {
    log.add("decide");
    if (!errors.isEmpty()) {
      throw errors.remove();
    }
  }

  @Test
  void wakesOnARequest() {
    supervisor.submit(room.order(PendingOperation.Kind.SWITCHOVER, "beta", "maintenance"));

    assertThat(log).containsExactly("ring");
  }

  @Test
  void wakesOnARunningFailover() {
    supervisor.resume(room.claim());

    assertThat(log).containsExactly("ring");
  }

  @Test
  void wakesOnAnOpenIncident() {
    supervisor.takeOverIncident(new RecordedIncident(new UUID(0, 1), cluster, "alpha"));

    assertThat(log).containsExactly("ring");
  }

  @Test
  void decidesOncePerWakeUpUntilStopped() throws InterruptedException {
    run(() -> {}, () -> {});

    assertThat(log).containsExactly("wait", "decide", "wait", "decide", "wait", "ring");
  }

  @Test
  void doesNotStopDuringAFailover() throws InterruptedException {
    snapshotFactory.failoverBegan(cluster);

    run(supervisor::stop, () -> snapshotFactory.failoverAbandoned(cluster));

    assertThat(log).containsExactly("wait", "ring", "decide", "wait");
  }

  @Test
  void reevaluatesASuspicionWithoutAWakeUp() throws InterruptedException {
    room.seen.fails("alpha", FailureKind.TIMED_OUT);

    run(() -> {});

    assertThat(log).startsWith("wait", "decide", "ring", "wait");
  }

  @Test
  void timerWakesAHealthyClusterAfterOneSecond() throws InterruptedException {
    run(() -> {});
    log.clear();

    room.advance(Duration.ofSeconds(1).minusNanos(1));
    supervisor.onTick();
    assertThat(log).isEmpty();

    room.advance(Duration.ofNanos(1));
    supervisor.onTick();
    assertThat(log).containsExactly("ring");
  }

  @Test
  void timerWakesAtOnceWhenAVoteIsAwaited() throws InterruptedException {
    run(() -> {});
    log.clear();
    snapshotFactory.promoting(Map.of(cluster, room.seen.node("beta").id()));

    supervisor.onTick();

    assertThat(log).containsExactly("ring");
  }

  @Test
  void healthyProbeWakesOnlyAfterOneSecond() throws InterruptedException {
    run(() -> {});
    assertThat(wakes()).isFalse();

    room.advance(Duration.ofSeconds(1));
    assertThat(wakes()).isTrue();
  }

  @Test
  void wakesWhenThePrimaryFails() throws InterruptedException {
    run(() -> {});

    room.seen.fails("alpha", FailureKind.CONNECTION_LOST);

    assertThat(wakes()).isTrue();
  }

  @Test
  void wakesWhenAStandbyFails() throws InterruptedException {
    run(() -> {});

    room.seen.refuses("beta");

    assertThat(wakes()).isTrue();
  }

  @Test
  void wakesOnRecovery() throws InterruptedException {
    run(() -> {});
    room.diagnosed = Kind.DEGRADED;
    supervisor.evaluate();

    room.diagnosed = null;

    assertThat(wakes()).isTrue();
  }

  @Test
  void wakesOnAnInventoryChange() throws InterruptedException {
    run(() -> {});

    room.seen.paused();

    assertThat(room.observed().diagnosis().kind()).isEqualTo(Kind.HEALTHY);
    assertThat(wakes()).isTrue();
  }

  @Test
  void wakesOnAnOwnershipChange() throws InterruptedException {
    run(() -> {});
    log.clear();
    ClusterObserved seen = room.observed();

    supervisor.observed(
        new ClusterObserved(seen.observations().withExternalManagement(true), seen.diagnosis()));

    assertThat(log).containsExactly("ring");
  }

  @Test
  void reportsAnErrorAndFailsOverOneSecondLater() throws InterruptedException {
    room.seen = TestCluster.dead();
    RuntimeException error = new IllegalStateException("unexpected");
    errors.add(error);

    run(
        () -> {},
        () -> room.advance(Duration.ofSeconds(1).minusNanos(1)),
        () -> {
          assertThat(room.records.log).isEmpty();
          room.advance(Duration.ofNanos(1));
        });

    assertThat(failures).containsExactly(error);
    assertThat(room.records.log).endsWith("completed");
  }

  /** Whether an observation of what is seen now rings the bell. */
  private boolean wakes() {
    log.clear();
    supervisor.observed(room.observed());
    return log.contains("ring");
  }

  private void run(Runnable... duringWaits) throws InterruptedException {
    meanwhile.addAll(List.of(duringWaits));
    supervisor.run(failures::add);
  }
}
