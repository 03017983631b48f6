package org.failoverdashboard.history.domain.playback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.history.TestViews.STANDBY;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.TestViews;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.api.playback.PastNode;
import org.failoverdashboard.history.api.playback.PastNode.SampledMetrics;
import org.failoverdashboard.history.domain.playback.PointInTimeProjection.Existence;
import org.failoverdashboard.history.domain.playback.PointInTimeProjection.Series;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PointInTimeProjectionTest {
  private static final Instant QUERY_TIME = Instant.parse("2026-11-24T12:10:00Z");

  private final Map<Series, SampledMetrics> metrics = new HashMap<>();
  private final Map<String, Instant> creationTimes = new HashMap<>();
  private final Map<String, Instant> deletionTimes = new HashMap<>();

  @Test
  void viewSurvivesRoundTrip() {
    PastCluster pastCluster = pastView(TestViews.healthyView(), "here", QUERY_TIME);

    assertThat(pastCluster.name()).isEqualTo("orders");
    assertThat(pastCluster.term()).isEqualTo(3);
    assertThat(pastCluster.primary()).isEqualTo("orders-eu");
    assertThat(pastCluster.diagnosis()).isEqualTo(Diagnosis.Kind.HEALTHY);
    assertThat(pastCluster.evidence()).isEqualTo("it is HEALTHY");
    assertThat(pastCluster.tags()).containsExactly("tier-1");
    assertThat(pastCluster.since()).isEqualTo(TestViews.START_TIME);
    assertThat(pastCluster.nodes())
        .containsExactly(
            node(TestViews.PRIMARY.toString(), "eu", "primary", NodeState.PRIMARY, null),
            node(STANDBY.toString(), "us", "standby", NodeState.STREAMING, "sync"));
  }

  @Test
  void readsKnownFieldsOfViewFromNewerVersion() {
    DomainEvent newerVersionEvent =
        event(
            "cluster.view_changed", QUERY_TIME, Map.of("name", "orders", "diagnosis", "SPLENDID"));

    PastCluster pastCluster = ViewEvents.read(newerVersionEvent);
    assertThat(pastCluster.diagnosis()).isEqualTo(Diagnosis.Kind.UNKNOWN);
    assertThat(pastCluster.nodes()).isEmpty();
  }

  @Test
  void nodesGetMetricsOfObservingInstance() {
    SampledMetrics localMetrics = new SampledMetrics(QUERY_TIME.minusMillis(300), 77L, 1.5, 20.0);
    metrics.put(new Series("here", STANDBY.toString()), localMetrics);
    metrics.put(
        new Series("there", STANDBY.toString()), new SampledMetrics(QUERY_TIME, 1L, 1.0, 1.0));

    PastCluster cluster =
        projectSingle(pastView(TestViews.healthyView(), "here", QUERY_TIME.minusSeconds(3_600)));
    assertThat(cluster.monitored()).isTrue();
    assertThat(cluster.nodes().get(1).numbers()).isEqualTo(localMetrics);
    assertThat(cluster.nodes().get(0).numbers()).isNull();
  }

  @Test
  void clusterIsUnmonitoredWithoutSamplesOrChanges() {
    assertThat(
            projectSingle(pastView(TestViews.healthyView(), "here", QUERY_TIME.minusSeconds(16)))
                .monitored())
        .isFalse();
    assertThat(
            projectSingle(pastView(TestViews.healthyView(), "here", QUERY_TIME.minusSeconds(14)))
                .monitored())
        .isTrue();
  }

  @Test
  void prefersViewOfMonitoringInstanceThenOfLocalInstance() {
    PastCluster staleView = pastView(TestViews.healthyView(), "here", QUERY_TIME.minusSeconds(600));
    PastCluster remoteView =
        pastView(TestViews.deadPrimaryView(), "there", QUERY_TIME.minusSeconds(5));
    PastCluster localView = pastView(TestViews.healthyView(), "here", QUERY_TIME.minusSeconds(9));

    assertThat(projectSingle(staleView, remoteView).instance()).isEqualTo("there");
    assertThat(projectSingle(localView, remoteView).instance()).isEqualTo("here");
  }

  @Test
  void omitsDeletedClusterUnlessRecreated() {
    deletionTimes.put("orders", QUERY_TIME.minusSeconds(10));

    assertThat(project(pastView(TestViews.healthyView(), "here", QUERY_TIME.minusSeconds(60))))
        .isEmpty();
    creationTimes.put("orders", QUERY_TIME.minusSeconds(7));
    assertThat(project(pastView(TestViews.healthyView(), "here", QUERY_TIME.minusSeconds(5))))
        .hasSize(1);
  }

  @Test
  void lateViewDoesNotRestoreDeletedCluster() {
    PastCluster lateView = pastView(TestViews.healthyView(), "there", QUERY_TIME.minusSeconds(9));
    creationTimes.put("orders", QUERY_TIME.minusSeconds(600));
    deletionTimes.put("orders", QUERY_TIME.minusSeconds(10));
    assertThat(project(lateView)).isEmpty();

    creationTimes.put("orders", QUERY_TIME.minusSeconds(7));
    assertThat(project(lateView)).isEmpty();
  }

  @Test
  void restoresRegionStateFromBeforeLaterChanges() {
    Region now = new Region("eu", "Frankfurt", 50.1, 8.6, "alps", List.of("emea"), 4);
    Region newRegion = new Region("us", "Ashburn", 39, -77, "us", List.of(), 1);
    Map<String, Object> latitudeChange = Map.of("field", "latitude", "from", 1.5, "to", 50.1);
    Map<String, Object> nameChange = Map.of("field", "name", "from", "Bonn", "to", "Frankfurt");

    Map<String, Object> tagsChange =
        Map.of("field", "tags", "from", List.of("new"), "to", List.of("emea"));

    List<Region> before =
        PastRegions.before(
            List.of(
                regionEvent("changed", "eu", tagsChange),
                regionEvent("changed", "eu", nameChange),
                regionEvent("created", "us", Map.of()),
                regionEvent("changed", "eu", latitudeChange)),
            List.of(now, newRegion));

    assertThat(before)
        .containsExactly(new Region("eu", "Bonn", 1.5, 8.6, "alps", List.of("new"), 4));
  }

  private static DomainEvent regionEvent(String action, String code, Map<String, Object> change) {
    return event(
        "inventory.region_" + action, QUERY_TIME, Map.of("name", code, "changes", List.of(change)));
  }

  private List<PastCluster> project(PastCluster... views) {
    return PointInTimeProjection.clusters(
        List.of(views), new Existence(creationTimes, deletionTimes), metrics, "here", QUERY_TIME);
  }

  private PastCluster projectSingle(PastCluster... views) {
    assertThat(project(views)).hasSize(1);
    return project(views).getFirst();
  }

  private static PastCluster pastView(ClusterView view, String instanceName, Instant observedAt) {
    return ViewEvents.read(TestViews.viewEvent(new UUID(0, 1), observedAt, instanceName, view));
  }

  private static DomainEvent event(String type, Instant occurredAt, Map<String, Object> payload) {
    return new DomainEvent(
        new UUID(0, 1), "view:orders", type, occurredAt, Actor.instance("here"), null, "", payload);
  }

  private static PastNode node(
      String id, String region, String role, NodeState state, @Nullable String syncState) {
    String name = "orders-" + region;
    return new PastNode(
        id,
        name,
        region,
        role,
        state,
        name + " is " + state,
        7,
        syncState,
        TestViews.START_TIME,
        null);
  }
}
