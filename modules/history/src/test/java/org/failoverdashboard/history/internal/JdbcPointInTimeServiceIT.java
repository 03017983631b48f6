package org.failoverdashboard.history.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.history.TestViews;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.history.api.charts.SampleResolution;
import org.failoverdashboard.history.api.playback.ClusterPlayback;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.api.playback.PastFleet;
import org.failoverdashboard.history.api.playback.PastNode.SampledMetrics;
import org.failoverdashboard.history.internal.playback.JdbcPointInTimeService;
import org.failoverdashboard.history.internal.samples.SamplePartitions;
import org.failoverdashboard.history.internal.samples.SampleStore;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.regions.api.inventory.Region;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("storage")
class JdbcPointInTimeServiceIT extends StoredHistory {
  private final Instant start = TIME.now().minus(Duration.ofMinutes(10));
  private RecordingInstance instance;
  private JdbcPointInTimeService service;

  @BeforeAll
  void createService() {
    service =
        pointInTimeService(
            new FixedInventory() {
              @Override
              public List<Region> regions() {
                return List.of(new Region("eu", "Frankfurt", 50.1, 8.6, "eu", List.of(), 1));
              }
            });
  }

  @BeforeEach
  void setUp() throws SQLException {
    controlDatabase.execute("truncate sample, sample_series");
    new SamplePartitions(controlDatabase.dataSource())
        .make(SampleResolution.RAW, start, TIME.now());
    instance = new RecordingInstance(controlDatabase, 10_000);
  }

  @AfterEach
  void stopInstance() throws InterruptedException {
    instance.close();
  }

  @Test
  void showsLastRecordedViewOfCluster() throws InterruptedException {
    recordView(0, "here", TestViews.healthyView());
    recordView(10, "here", TestViews.deadPrimaryView());
    recordView(20, "here", TestViews.healthyView());
    instance.awaitWritten();

    assertThat(diagnosisAt(0)).isEqualTo(Kind.HEALTHY);
    assertThat(diagnosisAt(9.999)).isEqualTo(Kind.HEALTHY);
    assertThat(diagnosisAt(10)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(diagnosisAt(19.999)).isEqualTo(Kind.PRIMARY_DEAD);
    assertThat(diagnosisAt(500)).isEqualTo(Kind.HEALTHY);
  }

  @Test
  void usesMetricsOfNearestEarlierSample() throws Exception {
    recordView(0, "here", TestViews.healthyView());
    instance.awaitWritten();
    SampleStore store = new SampleStore(controlDatabase.dataSource(), "here");
    store.append(
        List.of(
            new NodeSample(TestViews.STANDBY, atSecond(99), true, 10L, 1.0, 1.0, 1.0),
            new NodeSample(TestViews.STANDBY, atSecond(100), true, 77L, 2.5, 20.25, 1.0),
            new NodeSample(TestViews.STANDBY, atSecond(101), true, 99L, 9.0, 9.0, 1.0)));

    PastCluster pastCluster = service.cluster("orders", atSecond(100.5)).orElseThrow();
    assertThat(pastCluster.monitored()).isTrue();
    assertThat(pastCluster.nodes().get(1).numbers())
        .isEqualTo(new SampledMetrics(atSecond(100), 77L, 2.5, 20.25));
    assertThat(service.cluster("orders", atSecond(200)).orElseThrow().monitored()).isFalse();
  }

  @Test
  void readsStateOfAllClustersWithoutScanningUnrelatedEvents() throws InterruptedException {
    recordView(0, "here", TestViews.healthyView());
    recordView(1, "there", TestViews.deadPrimaryView());
    recordView(
        2, "there", TestViews.view("billing", Kind.DEGRADED, NodeState.PRIMARY, NodeState.DOWN));
    Map<String, Object> billing = Map.of("name", "billing");
    instance.record(event(atSecond(3), "cluster:billing", "inventory.cluster_deleted", billing));
    instance.awaitWritten();

    PastFleet pastFleet = service.fleet(atSecond(2.5));
    assertThat(pastFleet.clusters())
        .extracting(PastCluster::name)
        .containsExactly("billing", "orders");
    assertThat(pastFleet.clusters())
        .extracting(PastCluster::instance)
        .containsExactly("there", "here");
    assertThat(pastFleet.regions()).hasSize(1);
    assertThat(service.fleet(atSecond(3.5)).clusters())
        .extracting(PastCluster::name)
        .containsExactly("orders");
    assertThat(service.cluster("billing", atSecond(3.5))).isEmpty();
    assertThat(service.cluster("nobody", atSecond(3.5))).isEmpty();
  }

  @Test
  void viewEventsAreExcludedFromRecentEvents() throws InterruptedException {
    recordView(0, "here", TestViews.healthyView());
    instance.record(event(atSecond(1), "cluster:orders", "cluster.paused", Map.of()));
    instance.awaitWritten();

    assertThat(instance.log.recent(10)).hasSize(1);
    assertThat(instance.log.page(null, null, 10)).hasSize(1);
    assertThat(instance.log.page("view:orders", null, 10)).hasSize(1);
    assertThat(instance.notifiedEvents).hasSize(1);
  }

  @Test
  void playbackHasInitialViewAndEveryChange() throws InterruptedException {
    recordView(0, "here", TestViews.healthyView());
    recordView(10, "here", TestViews.deadPrimaryView());
    recordView(11, "there", TestViews.deadPrimaryView());
    recordView(20, "here", TestViews.healthyView());
    recordView(30, "here", TestViews.deadPrimaryView());
    instance.awaitWritten();

    ClusterPlayback playback = service.playback("orders", atSecond(5), atSecond(25)).orElseThrow();
    assertThat(playback.complete()).isTrue();
    assertThat(playback.frames())
        .extracting(PastCluster::diagnosis)
        .containsExactly(Kind.HEALTHY, Kind.PRIMARY_DEAD, Kind.HEALTHY);
    assertThat(playback.frames())
        .extracting(PastCluster::changedAt)
        .containsExactly(atSecond(0), atSecond(10), atSecond(20));
    assertThat(playback.charts()).hasSize(2);
    assertThat(service.playback("nobody", atSecond(5), atSecond(25))).isEmpty();
  }

  @Test
  void playbackSkipsInstanceThatWasNotMonitoring() throws Exception {
    recordView(0, "here", TestViews.healthyView());
    recordView(1, "there", TestViews.healthyView());
    recordView(110, "there", TestViews.deadPrimaryView());
    instance.awaitWritten();
    new SampleStore(controlDatabase.dataSource(), "here")
        .append(
            List.of(new NodeSample(TestViews.STANDBY, atSecond(200), true, 10L, 1.0, 1.0, 1.0)));
    new SampleStore(controlDatabase.dataSource(), "there")
        .append(List.of(new NodeSample(TestViews.STANDBY, atSecond(60), true, 10L, 1.0, 1.0, 1.0)));

    assertThat(playbackInstance(100, 120)).isEqualTo("there");
    assertThat(playbackInstance(50, 70)).isEqualTo("there");
    assertThat(playbackInstance(100, 201)).isEqualTo("here");
    assertThat(playbackInstance(20, 30)).isEqualTo("here");
  }

  @Test
  void rejectsTimesBeforeHistoryOrInFuture() throws InterruptedException {
    recordView(0, "here", TestViews.healthyView());
    instance.awaitWritten();

    assertThatThrownBy(() -> service.fleet(atSecond(-1)))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("is before the stored history, which begins at " + atSecond(0));
    assertThatThrownBy(() -> service.cluster("orders", TIME.now().plusSeconds(60)))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageContaining("is in the future");
    assertThatThrownBy(() -> service.playback("orders", atSecond(-9), atSecond(-1)))
        .isInstanceOf(InvalidInputException.class);
  }

  private String playbackInstance(double from, double to) {
    return service
        .playback("orders", atSecond(from), atSecond(to))
        .orElseThrow()
        .frames()
        .getFirst()
        .instance();
  }

  private Kind diagnosisAt(double second) {
    return service.cluster("orders", atSecond(second)).orElseThrow().diagnosis();
  }

  private Instant atSecond(double second) {
    return start.truncatedTo(ChronoUnit.MILLIS).plusMillis(Math.round(second * 1_000));
  }

  private void recordView(double second, String instanceName, ClusterView view) {
    instance.record(TestViews.viewEvent(idGenerator.next(), atSecond(second), instanceName, view));
  }
}
