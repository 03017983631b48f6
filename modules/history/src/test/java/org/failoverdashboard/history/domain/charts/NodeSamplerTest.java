package org.failoverdashboard.history.domain.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.history.api.charts.NodeSample;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeSamplerTest {
  private static final Instant NOW = Instant.parse("2026-11-24T12:00:00.123456789Z");
  private static final NodeId NODE = new NodeId(new UUID(1, 2));

  private final NodeSampler sampler = new NodeSampler();

  @Test
  void samplesMetricsOfReachableNode() {
    NodeSample sample = takeSample(node(NodeState.STREAMING, 1, 1_000L), 0);

    assertThat(sample.available()).isTrue();
    assertThat(sample.lagBytes()).isEqualTo(77);
    assertThat(sample.lagMs()).isEqualTo(1.5);
    assertThat(sample.latencyMs()).isEqualTo(20.0);
    assertThat(sample.walRate()).isNull();
    assertThat(sample.commitMs()).isEqualTo(7.0);
    assertThat(sample.at()).isEqualTo("2026-11-24T12:00:00.123456Z");
  }

  @Test
  void computesWalRateFromPositionsAndMonotonicClock() {
    takeSample(node(NodeState.PRIMARY, 1, 1_000L), 0);

    assertThat(takeSample(node(NodeState.PRIMARY, 1, 3_000L), 500_000_000).walRate())
        .isEqualTo(4_000);
  }

  @Test
  void noWalRateAcrossTimelinesOrWhenLsnDecreases() {
    takeSample(node(NodeState.PRIMARY, 1, 1_000L), 0);
    assertThat(takeSample(node(NodeState.PRIMARY, 2, 2_000L), 1_000).walRate()).isNull();
    assertThat(takeSample(node(NodeState.PRIMARY, 2, 1_500L), 2_000).walRate()).isNull();
  }

  @Test
  void unavailableNodeIsSampledWithoutMetrics() {
    NodeSample sample = takeSample(node(NodeState.DOWN, 1, 1_000L), 0);

    assertThat(sample.available()).isFalse();
    assertThat(sample.lagBytes()).isNull();
    assertThat(sample.latencyMs()).isNull();
    assertThat(sample.commitMs()).isNull();
  }

  @Test
  void onlyPrimarySamplesIncludeCommitLatency() {
    ClusterView cluster = cluster(node(NodeState.STREAMING, 1, null));
    ClusterView other = with(cluster, ClusterView::primary, new NodeId(new UUID(1, 3)));

    assertThat(sampler.take(List.of(other), NodeSamplerTest::commitTime, NOW, 0))
        .extracting(NodeSample::commitMs)
        .containsOnlyNulls();
  }

  @Test
  void skipsNodeThatWasNeverProbed() {
    assertThat(
            sampler.take(
                List.of(cluster(node(NodeState.UNKNOWN, 1, null))),
                NodeSamplerTest::commitTime,
                NOW,
                0))
        .isEmpty();
  }

  private NodeSample takeSample(NodeView node, long nanos) {
    return sampler.take(List.of(cluster(node)), NodeSamplerTest::commitTime, NOW, nanos).getFirst();
  }

  private static Optional<Duration> commitTime(ClusterId cluster) {
    return Optional.of(Duration.ofMillis(7));
  }

  private static ClusterView cluster(NodeView node) {
    return new ClusterView(
        new ClusterId(new UUID(3, 4)),
        "orders",
        1,
        NODE,
        new Diagnosis(Diagnosis.Kind.HEALTHY, NODE, ""),
        false,
        List.of(),
        List.of(node),
        NOW);
  }

  private static NodeView node(NodeState state, int timeline, @Nullable Long position) {
    return new NodeView(
        NODE,
        "orders-eu",
        "eu-central-1",
        "standby",
        state,
        "",
        timeline,
        position == null ? null : new Lsn(position),
        null,
        null,
        77L,
        Duration.ofNanos(1_500_000),
        Duration.ofMillis(20),
        NOW,
        NOW,
        null);
  }
}
