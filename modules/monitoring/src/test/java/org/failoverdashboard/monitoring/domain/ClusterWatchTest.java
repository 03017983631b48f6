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
import org.failoverdashboard.lab.fixture.ManualTime;
import org.failoverdashboard.monitoring.Scene;
import org.failoverdashboard.monitoring.Servers;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.domain.ClusterWatch.Announcer;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.time.SystemTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Tests how views are published, including while a slow listener holds the lock. */
@Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
class ClusterWatchTest {
  private final SystemTime time = new SystemTime();
  private final Cluster cluster = Scene.cluster("eu");
  private final Slow slow = new Slow();
  private final ClusterWatch watch = new ClusterWatch(cluster, slow, time);

  @BeforeEach
  void somethingIsBeingAnnounced() throws InterruptedException {
    Thread.ofVirtual().start(() -> watch.observed(answeredTwoSecondsAgo()));
    assertThat(slow.listening.await(10, TimeUnit.SECONDS)).isTrue();
  }

  @AfterEach
  void end() {
    slow.mayGoOn.countDown();
  }

  @Test
  void readersAreNotBlockedBySlowListener() {
    assertThat(watch.view().diagnosis().kind()).isEqualTo(Diagnosis.Kind.HEALTHY);
    assertThat(watch.current().diagnosis().kind()).isEqualTo(Diagnosis.Kind.HEALTHY);
    assertThat(watch.observations().cluster()).isEqualTo(cluster);
  }

  @Test
  void reevaluationIsNotBlockedBySlowListener() {
    assertThat(ClusterWatch.ages(watch.observations(), time.nanoTime())).isTrue();

    watch.reconsider();
    watch.changed(cluster);

    assertThat(slow.mayGoOn.getCount()).isEqualTo(1);
  }

  @Test
  void unchangedViewIsNotPublishedWhilePrimaryResponds() {
    AtomicInteger told = new AtomicInteger();
    ClusterWatch quick = new ClusterWatch(cluster, counting(told), time);
    quick.observed(answeredTwoSecondsAgo());
    assertThat(ClusterWatch.ages(quick.observations(), time.nanoTime())).isTrue();

    quick.reconsider();
    assertThat(told).hasValue(1);

    quick.observed(failedTwoSecondsAgo());
    quick.reconsider();
    assertThat(told).as("an outage is re-evaluated as time passes").hasValue(3);
  }

  @Test
  void viewIsTimestampedBeforeListenersRun() {
    ManualTime manual = new ManualTime();
    Instant known = manual.now();
    List<ClusterViewChanged> told = new ArrayList<>();
    var events =
        new ClusterWatch.Events(
            _ -> manual.pass(Duration.ofMillis(5)),
            told::add,
            _ -> {},
            new ViewTransitions("fra-1", UUID::randomUUID, manual));

    new ClusterWatch(cluster, events, manual).observed(answeredTwoSecondsAgo());

    assertThat(told).extracting(ClusterViewChanged::at).containsExactly(known);
  }

  /** A cluster that was imported paused has no published primary until it is resumed. */
  @Test
  void newPausedClusterRoutesToItsOnlyWriter() {
    Cluster added = Scene.of("eu").unpublished().paused().seen().cluster();
    ClusterWatch quick = new ClusterWatch(added, counting(new AtomicInteger()), time);
    assertThat(quick.view().successor()).isNull();

    quick.observed(answeredTwoSecondsAgo());
    assertThat(quick.view().successor()).isEqualTo(added.nodes().getFirst().id());
  }

  private Observation answeredTwoSecondsAgo() {
    return observation(new ProbeResult.Answered(Servers.primary("0/1000")));
  }

  private Observation failedTwoSecondsAgo() {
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

  private static Announcer counting(AtomicInteger told) {
    return new Announcer() {
      @Override
      public void observed(ClusterObserved observed) {
        told.incrementAndGet();
      }

      @Override
      public void changed(ClusterView before, ClusterViewChanged after) {}
    };
  }

  private static final class Slow implements Announcer {
    final CountDownLatch listening = new CountDownLatch(1);
    final CountDownLatch mayGoOn = new CountDownLatch(1);

    @Override
    public void observed(ClusterObserved observed) {
      listening.countDown();
      try {
        mayGoOn.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void changed(ClusterView before, ClusterViewChanged after) {}
  }
}
