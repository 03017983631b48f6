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
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

/** When a supervisor is woken, and what it does between two waits. */
class ClusterSupervisorWakeUpTest implements ClusterSupervisor.WakeSignal {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final ClusterId cluster = fixture.testCluster.cluster().id();
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final List<String> log = new ArrayList<>();
  private final List<RuntimeException> failures = new ArrayList<>();

  /** The actions to run during each wait. The supervisor is stopped when none is left. */
  private final Queue<Runnable> pendingActions = new ArrayDeque<>();

  private final Queue<RuntimeException> errors = new ArrayDeque<>();
  private final ClusterSupervisor supervisor =
      new ClusterSupervisor(
          cluster,
          fixture.supervisorContext(),
          snapshotFactory,
          PreflightChecks.NONE,
          (_, _) -> onDecision(),
          this);

  @Override
  public void signal() {
    log.add("ring");
  }

  @Override
  public void await() {
    assertThat(log).as("it comes to an end").hasSizeLessThan(20);
    log.add("wait");
    if (pendingActions.isEmpty()) {
      supervisor.stop();
    } else {
      pendingActions.remove().run();
    }
  }

  private void onDecision() {
    log.add("decide");
    if (!errors.isEmpty()) {
      throw errors.remove();
    }
  }

  @Test
  void operationRequestWakesSupervisor() {
    supervisor.submit(fixture.operation(PendingOperation.Kind.SWITCHOVER, "beta", "maintenance"));

    assertThat(log).containsExactly("ring");
  }

  @Test
  void runningFailoverWakesSupervisor() {
    supervisor.resume(fixture.claim());

    assertThat(log).containsExactly("ring");
  }

  @Test
  void openIncidentWakesSupervisor() {
    supervisor.takeOverIncident(new RecordedIncident(new UUID(0, 1), cluster, "alpha"));

    assertThat(log).containsExactly("ring");
  }

  @Test
  void decidesOncePerWakeUpUntilStopped() throws InterruptedException {
    runSupervisor(() -> {}, () -> {});

    assertThat(log).containsExactly("wait", "decide", "wait", "decide", "wait", "ring");
  }

  @Test
  void supervisorDoesNotStopDuringFailover() throws InterruptedException {
    snapshotFactory.failoverBegan(cluster);

    runSupervisor(supervisor::stop, () -> snapshotFactory.failoverAbandoned(cluster));

    assertThat(log).containsExactly("wait", "ring", "decide", "wait");
  }

  @Test
  void reevaluatesASuspicionWithoutAWakeUp() throws InterruptedException {
    fixture.testCluster.fails("alpha", FailureKind.TIMED_OUT);

    runSupervisor(() -> {});

    assertThat(log).startsWith("wait", "decide", "ring", "wait");
  }

  @Test
  void timerWakesSupervisorOfHealthyClusterAfterOneSecond() throws InterruptedException {
    runSupervisor(() -> {});
    log.clear();

    fixture.advance(Duration.ofSeconds(1).minusNanos(1));
    supervisor.onTick();
    assertThat(log).isEmpty();

    fixture.advance(Duration.ofNanos(1));
    supervisor.onTick();
    assertThat(log).containsExactly("ring");
  }

  @Test
  void timerWakesSupervisorImmediatelyWhenVoteIsAwaited() throws InterruptedException {
    runSupervisor(() -> {});
    log.clear();
    snapshotFactory.promoting(Map.of(cluster, fixture.testCluster.node("beta").id()));

    supervisor.onTick();

    assertThat(log).containsExactly("ring");
  }

  @Test
  void healthyProbeWakesSupervisorOnlyAfterOneSecond() throws InterruptedException {
    runSupervisor(() -> {});
    assertThat(observationWakesSupervisor()).isFalse();

    fixture.advance(Duration.ofSeconds(1));
    assertThat(observationWakesSupervisor()).isTrue();
  }

  @Test
  void primaryFailureWakesSupervisor() throws InterruptedException {
    runSupervisor(() -> {});

    fixture.testCluster.fails("alpha", FailureKind.CONNECTION_LOST);

    assertThat(observationWakesSupervisor()).isTrue();
  }

  @Test
  void standbyFailureWakesSupervisor() throws InterruptedException {
    runSupervisor(() -> {});

    fixture.testCluster.refuses("beta");

    assertThat(observationWakesSupervisor()).isTrue();
  }

  @Test
  void nodeRecoveryWakesSupervisor() throws InterruptedException {
    runSupervisor(() -> {});
    fixture.forcedDiagnosis = Kind.DEGRADED;
    supervisor.evaluate();

    fixture.forcedDiagnosis = null;

    assertThat(observationWakesSupervisor()).isTrue();
  }

  @Test
  void inventoryChangeWakesSupervisor() throws InterruptedException {
    runSupervisor(() -> {});

    fixture.testCluster.paused();

    assertThat(fixture.observed().diagnosis().kind()).isEqualTo(Kind.HEALTHY);
    assertThat(observationWakesSupervisor()).isTrue();
  }

  @Test
  void ownershipChangeWakesSupervisor() throws InterruptedException {
    runSupervisor(() -> {});
    log.clear();
    ClusterObserved observed = fixture.observed();

    supervisor.observed(
        new ClusterObserved(
            observed.observations().withExternalManagement(true), observed.diagnosis()));

    assertThat(log).containsExactly("ring");
  }

  @Test
  void reportsAnErrorAndFailsOverOneSecondLater() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    RuntimeException error = new IllegalStateException("unexpected");
    errors.add(error);

    runSupervisor(
        () -> {},
        () -> fixture.advance(Duration.ofSeconds(1).minusNanos(1)),
        () -> {
          assertThat(fixture.repository.log).isEmpty();
          fixture.advance(Duration.ofNanos(1));
        });

    assertThat(failures).containsExactly(error);
    assertThat(fixture.repository.log).endsWith("completed");
  }

  /** Whether an observation of what is seen now rings the bell. */
  private boolean observationWakesSupervisor() {
    log.clear();
    supervisor.observed(fixture.observed());
    return log.contains("ring");
  }

  private void runSupervisor(Runnable... waitActions) throws InterruptedException {
    pendingActions.addAll(List.of(waitActions));
    supervisor.run(failures::add);
  }
}
