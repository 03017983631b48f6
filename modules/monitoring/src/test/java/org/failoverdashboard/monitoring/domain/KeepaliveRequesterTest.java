package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.monitoring.ServerStates.connectingStandby;
import static org.failoverdashboard.monitoring.ServerStates.standbyOf;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KeepaliveRequesterTest {
  private final ManualTime time = new ManualTime();
  private final Standby standby = new Standby();
  private final KeepaliveRequester requester = new KeepaliveRequester(standby, time);

  @Test
  void restoresReceiverTimeoutImmediatelyAndReloadsWhenPrimaryResponds() throws Exception {
    standby.writtenValue = "30s";

    requester.observed(withUnresponsivePrimary());
    standby.runPendingTasks();
    assertThat(standby.writtenValue).isEqualTo("30s");
    assertThat(standby.activeValue).isEqualTo("1000000us");

    requester.observed(healthy());
    standby.runPendingTasks();
    assertThat(standby.activeValue).isEqualTo("30s");
  }

  /** Otherwise the receiver would exit without requesting a keepalive. */
  @Test
  void addsLastMessageAgeToReceiverTimeoutBeforePostgres16() throws Exception {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us").at(1_900);
    standby.probeState = standbyOf("eu", "0/1000", Duration.ofSeconds(7), 150_020);
    requester.observed(
        withUnresponsivePrimary(observationScenario.responds("us", standby.probeState)));
    standby.runPendingTasks();

    assertThat(standby.activeValue).isEqualTo("8200000us");
  }

  /** The reload arrives three round trips later. */
  @Test
  void addsNetworkDelayToReceiverTimeoutOfDistantStandby() throws Exception {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us").at(1_900);
    standby.probeState = standbyOf("eu", "0/1000", Duration.ofSeconds(7), 150_020);
    standby.roundTrip = Duration.ofMillis(200);
    requester.observed(
        withUnresponsivePrimary(observationScenario.responds("us", standby.probeState)));
    standby.runPendingTasks();

    assertThat(standby.activeValue).isEqualTo("8800000us");
  }

  @Test
  void detectsReceiverExitWithinMilliseconds() throws Exception {
    ClusterObservations observations = withUnresponsivePrimary();
    long startNanos = time.nanoTime();
    standby.probeState = standbyOf("eu", "0/1000", Duration.ofSeconds(7), 180_000);
    standby.receiverExitNanos = startNanos + Duration.ofMillis(1_004).toNanos();

    requester.observed(observations);
    standby.runPendingTasks();

    assertThat(Duration.ofNanos(time.nanoTime() - startNanos)).hasMillis(1_006);
  }

  @Test
  void removesReceiverTimeoutLeftByStoppedInstance() throws Exception {
    standby.writtenValue = "3500000us";

    requester.observed(withUnresponsivePrimary());
    standby.runPendingTasks();

    assertThat(standby.writtenValue).isNull();
  }

  /** Only the other instance knows the original value. */
  @Test
  void doesNotRepeatKeepaliveThatEndedReplication() throws Exception {
    standby.writtenValue = "1000000us";
    standby.restoredValue = "5min";
    standby.probeState = connectingStandby("0/1000");

    requester.observed(withUnresponsivePrimary());
    standby.runPendingTasks();

    assertThat(standby.activeValue).isNull();
  }

  @Test
  void keepsReceiverTimeoutRestoredByAnotherInstance() throws Exception {
    standby.writtenValue = "1000000us";
    standby.restoredValue = "5min";

    requester.observed(withUnresponsivePrimary());
    standby.runPendingTasks();

    assertThat(standby.writtenValue).isEqualTo("5min");
  }

  @Test
  void retriesRestoringReceiverTimeoutWhenPrimaryResponds() throws Exception {
    standby.writtenValue = "30s";
    standby.unreachableAfterReload = true;

    requester.observed(withUnresponsivePrimary());
    standby.runPendingTasks();
    assertThat(standby.writtenValue).isEqualTo("1000000us");

    standby.unreachableAfterReload = false;
    standby.unreachable = false;
    requester.observed(healthy());
    standby.runPendingTasks();
    assertThat(standby.writtenValue).isEqualTo("30s");
    assertThat(standby.activeValue).isEqualTo("30s");
  }

  @Test
  void changesNothingInExternallyManagedCluster() throws Exception {
    ClusterId cluster = withUnresponsivePrimary().cluster().id();

    requester.setExternallyManaged(cluster, true);
    requester.observed(withUnresponsivePrimary());
    standby.runPendingTasks();
    assertThat(standby.activeValue).isNull();

    requester.setExternallyManaged(cluster, false);
    requester.observed(withUnresponsivePrimary());
    standby.runPendingTasks();
    assertThat(standby.activeValue).isEqualTo("1000000us");
  }

  private static ClusterObservations healthy() {
    return ObservationScenario.healthy("eu", "us").observations();
  }

  private ClusterObservations withUnresponsivePrimary() {
    return withUnresponsivePrimary(ObservationScenario.healthy("eu", "us"));
  }

  private ClusterObservations withUnresponsivePrimary(ObservationScenario observationScenario) {
    observationScenario.at(2_000).fails("eu", FailureKind.TIMED_OUT);
    time.pass(Duration.ofNanos(observationScenario.nowNanos() - time.nanoTime()));
    return observationScenario.observations();
  }

  /** The only standby of the cluster; nothing reaches it from its primary. */
  private final class Standby implements KeepaliveRequester.Standbys {
    private final Deque<KeepaliveRequester.Task> tasks = new ArrayDeque<>();
    private @Nullable String writtenValue;
    private @Nullable String activeValue;

    /** The value that another instance restores at the next probe. */
    private @Nullable String restoredValue;

    private boolean unreachable;
    private boolean unreachableAfterReload;
    private @Nullable ServerState probeState;
    private Duration roundTrip = Duration.ZERO;
    private long receiverExitNanos = Long.MAX_VALUE;

    void runPendingTasks() throws InterruptedException {
      while (!tasks.isEmpty()) {
        try {
          tasks.remove().run();
        } catch (NodeException ignored) {
          assertThat(unreachable).isTrue();
        }
      }
    }

    private void requireReachable() throws NodeException {
      if (unreachable) {
        throw new NodeException(FailureKind.TIMED_OUT, "gone");
      }
    }

    @Override
    public @Nullable String timeout(Node standby) throws NodeException {
      requireReachable();
      return writtenValue;
    }

    @Override
    public void timeout(Node standby, @Nullable String setting) throws NodeException {
      requireReachable();
      writtenValue = setting;
    }

    @Override
    public void reload(Node standby) throws NodeException {
      requireReachable();
      activeValue = writtenValue;
      unreachable = unreachableAfterReload;
    }

    @Override
    public Optional<ServerState> probe(ClusterId cluster, Node standby) {
      time.pass(roundTrip);
      writtenValue = restoredValue == null ? writtenValue : restoredValue;
      restoredValue = null;
      return Optional.ofNullable(probeState).filter(_ -> time.nanoTime() < receiverExitNanos);
    }

    @Override
    public void start(String name, KeepaliveRequester.Task task) {
      tasks.add(task);
    }
  }
}
