package org.failoverdashboard.monitoring.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.monitoring.ObservationScenario;
import org.failoverdashboard.monitoring.ServerStates;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.domain.ClusterMonitor.MonitoringListener;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Tests how views are published, including while a slow listener holds the lock. */
@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
class ClusterMonitorTest {
  private final SystemTime time = new SystemTime();
  private final Cluster cluster = ObservationScenario.cluster("eu");
  private final Slow slow = new Slow();
  private final ClusterMonitor clusterMonitor = new ClusterMonitor(cluster, slow, time);

  @BeforeEach
  void blockListener() throws InterruptedException {
    Thread.ofVirtual().start(() -> clusterMonitor.observed(successTwoSecondsAgo()));
    assertThat(slow.entered.await(10, TimeUnit.SECONDS)).isTrue();
  }

  @AfterEach
  void releaseListener() {
    slow.release.countDown();
  }

  @Test
  void readersAreNotBlockedBySlowListener() {
    assertThat(clusterMonitor.view().diagnosis().kind()).isEqualTo(Diagnosis.Kind.HEALTHY);
    assertThat(clusterMonitor.current().diagnosis().kind()).isEqualTo(Diagnosis.Kind.HEALTHY);
    assertThat(clusterMonitor.observations().cluster()).isEqualTo(cluster);
  }

  @Test
  void reevaluationIsNotBlockedBySlowListener() {
    assertThat(ClusterMonitor.needsReevaluation(clusterMonitor.observations(), time.nanoTime()))
        .isTrue();

    clusterMonitor.reevaluate();
    clusterMonitor.changed(cluster);

    assertThat(slow.release.getCount()).isEqualTo(1);
  }

  @Test
  void unchangedViewIsNotPublishedWhilePrimaryResponds() {
    AtomicInteger notifications = new AtomicInteger();
    ClusterMonitor fastMonitor = new ClusterMonitor(cluster, countingListener(notifications), time);
    fastMonitor.observed(successTwoSecondsAgo());
    assertThat(ClusterMonitor.needsReevaluation(fastMonitor.observations(), time.nanoTime()))
        .isTrue();

    fastMonitor.reevaluate();
    assertThat(notifications).hasValue(1);

    fastMonitor.observed(failureTwoSecondsAgo());
    fastMonitor.reevaluate();
    assertThat(notifications).as("an outage is re-evaluated as time passes").hasValue(3);
  }

  @Test
  void viewIsTimestampedBeforeListenersRun() {
    ManualTime manual = new ManualTime();
    Instant observedAt = manual.now();
    List<ClusterViewChanged> viewChanges = new ArrayList<>();
    var events =
        new ClusterMonitor.Events(
            _ -> manual.pass(Duration.ofMillis(5)),
            viewChanges::add,
            _ -> {},
            new StateChangeEvents("fra-1", UUID::randomUUID, manual));

    new ClusterMonitor(cluster, events, manual).observed(successTwoSecondsAgo());

    assertThat(viewChanges).extracting(ClusterViewChanged::at).containsExactly(observedAt);
  }

  /** A cluster that was imported paused has no published primary until it is resumed. */
  @Test
  void newPausedClusterRoutesToItsOnlyWriter() {
    Cluster newCluster =
        ObservationScenario.withNodes("eu").withoutPrimary().paused().observations().cluster();
    ClusterMonitor fastMonitor =
        new ClusterMonitor(newCluster, countingListener(new AtomicInteger()), time);
    assertThat(fastMonitor.view().successor()).isNull();

    fastMonitor.observed(successTwoSecondsAgo());
    assertThat(fastMonitor.view().successor()).isEqualTo(newCluster.nodes().getFirst().id());
  }

  @Test
  void reusesHealthyDiagnosisUntilTheProbeIsStale() {
    ManualTime clock = new ManualTime();
    ClusterMonitor monitor =
        new ClusterMonitor(cluster, countingListener(new AtomicInteger()), clock);
    monitor.observed(
        new Observation(
            cluster.nodes().getFirst().id(),
            "fra-1",
            clock.now(),
            clock.nanoTime(),
            new ProbeResult.Answered(ServerStates.primary("0/1000"))));

    clock.pass(monitor.observations().staleAfter().minusMillis(1));
    assertThat(monitor.current().diagnosis()).isSameAs(monitor.view().diagnosis());

    clock.pass(Duration.ofMillis(2));
    assertThat(monitor.current().diagnosis().kind()).isEqualTo(Diagnosis.Kind.UNKNOWN);
  }

  @Test
  void lagCountsWalThatOnlyAnotherStandbyReceivedFromALostPrimary() {
    ManualTime clock = new ManualTime();
    Cluster three = ObservationScenario.cluster("eu", "us", "ap");
    ClusterMonitor monitor =
        new ClusterMonitor(three, countingListener(new AtomicInteger()), clock);
    BiConsumer<Integer, ProbeResult> probe =
        (node, result) ->
            monitor.observed(
                new Observation(
                    three.nodes().get(node).id(), "fra-1", clock.now(), clock.nanoTime(), result));
    probe.accept(0, new ProbeResult.Answered(ServerStates.primary("0/1000")));
    probe.accept(0, new ProbeResult.Failed(FailureKind.TIMED_OUT, "no answer"));
    probe.accept(1, new ProbeResult.Answered(ServerStates.standbyOf("eu", "0/2000")));

    clock.pass(Duration.ofSeconds(20));
    probe.accept(2, new ProbeResult.Answered(ServerStates.standbyOf("us", "0/1000")));

    assertThat(monitor.view().nodes().getLast().lagTime()).isEqualTo(Duration.ofSeconds(20));
  }

  private Observation successTwoSecondsAgo() {
    return observation(new ProbeResult.Answered(ServerStates.primary("0/1000")));
  }

  private Observation failureTwoSecondsAgo() {
    return observation(new ProbeResult.Failed(FailureKind.TIMED_OUT, "no answer"));
  }

  private Observation observation(ProbeResult result) {
    return new Observation(
        cluster.nodes().getFirst().id(),
        "fra-1",
        time.now(),
        time.nanoTime() - Duration.ofSeconds(2).toNanos(),
        result);
  }

  private static MonitoringListener countingListener(AtomicInteger notifications) {
    return new MonitoringListener() {
      @Override
      public void observed(ClusterObserved observed) {
        notifications.incrementAndGet();
      }

      @Override
      public void changed(ClusterView before, ClusterViewChanged after) {}
    };
  }

  private static final class Slow implements MonitoringListener {
    final CountDownLatch entered = new CountDownLatch(1);
    final CountDownLatch release = new CountDownLatch(1);

    @Override
    public void observed(ClusterObserved observed) {
      entered.countDown();
      try {
        release.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void changed(ClusterView before, ClusterViewChanged after) {}
  }
}
