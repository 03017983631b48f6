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
  private final KeepaliveRequester timeouts = new KeepaliveRequester(standby, time);

  @Test
  void restoresSettingAtOnceAndReloadsWhenPrimaryResponds() throws Exception {
    standby.written = "30s";

    timeouts.observed(silent());
    standby.doAll();
    assertThat(standby.written).isEqualTo("30s");
    assertThat(standby.read).isEqualTo("1000000us");

    timeouts.observed(healthy());
    standby.doAll();
    assertThat(standby.read).isEqualTo("30s");
  }

  /** Otherwise the receiver would exit without requesting a keepalive. */
  @Test
  void addsLastMessageAgeBeforePostgres16() throws Exception {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us").at(1_900);
    standby.says = standbyOf("eu", "0/1000", Duration.ofSeconds(7), 150_020);
    timeouts.observed(silent(observationScenario.answers("us", standby.says)));
    standby.doAll();

    assertThat(standby.read).isEqualTo("8200000us");
  }

  /** The reload arrives three round trips later. */
  @Test
  void addsNetworkDelayForDistantStandby() throws Exception {
    ObservationScenario observationScenario = ObservationScenario.healthy("eu", "us").at(1_900);
    standby.says = standbyOf("eu", "0/1000", Duration.ofSeconds(7), 150_020);
    standby.away = Duration.ofMillis(200);
    timeouts.observed(silent(observationScenario.answers("us", standby.says)));
    standby.doAll();

    assertThat(standby.read).isEqualTo("8800000us");
  }

  @Test
  void detectsReceiverExitWithinMilliseconds() throws Exception {
    ClusterObservations silent = silent();
    long asked = time.nanoTime();
    standby.says = standbyOf("eu", "0/1000", Duration.ofSeconds(7), 180_000);
    standby.endsAt = asked + Duration.ofMillis(1_004).toNanos();

    timeouts.observed(silent);
    standby.doAll();

    assertThat(Duration.ofNanos(time.nanoTime() - asked)).hasMillis(1_006);
  }

  @Test
  void removesValueLeftByStoppedInstance() throws Exception {
    standby.written = "3500000us";

    timeouts.observed(silent());
    standby.doAll();

    assertThat(standby.written).isNull();
  }

  /** Only the other instance knows the original value. */
  @Test
  void doesNotRepeatACheckThatEndedTheStream() throws Exception {
    standby.written = "1000000us";
    standby.putBack = "5min";
    standby.says = connectingStandby("0/1000");

    timeouts.observed(silent());
    standby.doAll();

    assertThat(standby.read).isNull();
  }

  @Test
  void keepsValueRestoredByAnotherInstance() throws Exception {
    standby.written = "1000000us";
    standby.putBack = "5min";

    timeouts.observed(silent());
    standby.doAll();

    assertThat(standby.written).isEqualTo("5min");
  }

  @Test
  void retriesFailedRestoreWhenPrimaryResponds() throws Exception {
    standby.written = "30s";
    standby.goneAfterReload = true;

    timeouts.observed(silent());
    standby.doAll();
    assertThat(standby.written).isEqualTo("1000000us");

    standby.goneAfterReload = false;
    standby.gone = false;
    timeouts.observed(healthy());
    standby.doAll();
    assertThat(standby.written).isEqualTo("30s");
    assertThat(standby.read).isEqualTo("30s");
  }

  @Test
  void changesNothingInExternallyManagedCluster() throws Exception {
    ClusterId cluster = silent().cluster().id();

    timeouts.setExternallyManaged(cluster, true);
    timeouts.observed(silent());
    standby.doAll();
    assertThat(standby.read).isNull();

    timeouts.setExternallyManaged(cluster, false);
    timeouts.observed(silent());
    standby.doAll();
    assertThat(standby.read).isEqualTo("1000000us");
  }

  private static ClusterObservations healthy() {
    return ObservationScenario.healthy("eu", "us").seen();
  }

  private ClusterObservations silent() {
    return silent(ObservationScenario.healthy("eu", "us"));
  }

  private ClusterObservations silent(ObservationScenario observationScenario) {
    observationScenario.at(2_000).fails("eu", FailureKind.TIMED_OUT);
    time.pass(Duration.ofNanos(observationScenario.nowNanos() - time.nanoTime()));
    return observationScenario.seen();
  }

  /** The only standby of the cluster; nothing reaches it from its primary. */
  private final class Standby implements KeepaliveRequester.Standbys {
    private final Deque<KeepaliveRequester.Task> tasks = new ArrayDeque<>();
    private @Nullable String written;
    private @Nullable String read;

    /** The value that another instance restores at the next probe. */
    private @Nullable String putBack;

    private boolean gone;
    private boolean goneAfterReload;
    private @Nullable ServerState says;
    private Duration away = Duration.ZERO;
    private long endsAt = Long.MAX_VALUE;

    void doAll() throws InterruptedException {
      while (!tasks.isEmpty()) {
        try {
          tasks.remove().run();
        } catch (NodeException told) {
          assertThat(gone).isTrue();
        }
      }
    }

    private void answer() throws NodeException {
      if (gone) {
        throw new NodeException(FailureKind.TIMED_OUT, "gone");
      }
    }

    @Override
    public @Nullable String timeout(Node standby) throws NodeException {
      answer();
      return written;
    }

    @Override
    public void timeout(Node standby, @Nullable String setting) throws NodeException {
      answer();
      written = setting;
    }

    @Override
    public void reload(Node standby) throws NodeException {
      answer();
      read = written;
      gone = goneAfterReload;
    }

    @Override
    public Optional<ServerState> probe(ClusterId cluster, Node standby) {
      time.pass(away);
      written = putBack == null ? written : putBack;
      putBack = null;
      return Optional.ofNullable(says).filter(_ -> time.nanoTime() < endsAt);
    }

    @Override
    public void start(String name, KeepaliveRequester.Task task) {
      tasks.add(task);
    }
  }
}
