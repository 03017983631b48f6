package org.failoverdashboard.web.lb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;
import static org.failoverdashboard.web.Clusters.ordersCluster;
import static org.failoverdashboard.web.Clusters.primary;
import static org.failoverdashboard.web.Clusters.standby;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.monitoring.api.routing.MaxLag;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision;
import org.failoverdashboard.monitoring.api.routing.RoutingDecision.TrafficType;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.web.Clusters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class VerdictTest {
  @Test
  void thePublishedPrimaryTakesWrites() {
    assertThat(isUsable(ordersCluster(3, primary()), primary(), TrafficType.PRIMARY)).isTrue();
  }

  @Test
  void unpublishedPrimaryGetsNoWrites() {
    NodeView impostor = Clusters.node(2, "primary", NodeState.PRIMARY, 1_000, null, null);
    ClusterView cluster = ordersCluster(3, primary(), impostor);

    assertThat(
            cluster.nodes().stream().filter(node -> isUsable(cluster, node, TrafficType.PRIMARY)))
        .extracting(NodeView::name)
        .containsExactly("orders-1");
  }

  /** This happens while the cluster is paused or the control database is unavailable. */
  @Test
  void successorOfPublishedPrimaryGetsWrites() {
    NodeView successor = Clusters.node(2, "primary", NodeState.PRIMARY, 1_000, null, null);
    ClusterView observed = ordersCluster(3, primary(), successor);
    ClusterView cluster =
        with(with(observed, ClusterView::paused, true), ClusterView::successor, successor.id());

    assertThat(
            cluster.nodes().stream().filter(node -> isUsable(cluster, node, TrafficType.PRIMARY)))
        .extracting(NodeView::name)
        .containsExactly("orders-2");
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"PRIMARY", "MAINTENANCE"})
  void publishedPrimaryInNonPrimaryStateGetsNoWrites(NodeState state) {
    NodeView primary = Clusters.node(1, "primary", state, 1_000, null, null);

    assertThat(isUsable(ordersCluster(3, primary), primary, TrafficType.PRIMARY)).isFalse();
  }

  /** No other node can accept the writes. */
  @Test
  void primaryInMaintenanceStillGetsWrites() {
    NodeView primary = Clusters.node(1, "primary", NodeState.MAINTENANCE, 1_000, null, null);
    NodeView oldPrimary = Clusters.node(2, "primary", NodeState.MAINTENANCE, 1_000, null, null);
    ClusterView cluster = ordersCluster(3, primary, oldPrimary);

    assertThat(isUsable(cluster, primary, TrafficType.PRIMARY)).isTrue();
    assertThat(isUsable(cluster, oldPrimary, TrafficType.PRIMARY)).isFalse();
  }

  @Test
  void readsGoToAStreamingStandbyAndNotToThePrimary() {
    ClusterView cluster = ordersCluster(3, primary(), standby(2, NodeState.STREAMING));

    assertThat(isUsable(cluster, cluster.nodes().get(1), TrafficType.REPLICA)).isTrue();
    assertThat(isUsable(cluster, primary(), TrafficType.REPLICA)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"PRIMARY", "STREAMING", "LAGGING"})
  void nonStreamingNodeGetsNoTraffic(NodeState state) {
    NodeView node = standby(2, state);
    ClusterView cluster = ordersCluster(3, primary(), node);

    assertThat(isUsable(cluster, node, TrafficType.REPLICA)).isFalse();
    assertThat(isUsable(cluster, node, TrafficType.ANY)).isFalse();
  }

  @Test
  void trafficTypeAnyAcceptsPrimaryAndStandbys() {
    ClusterView cluster = ordersCluster(3, primary(), standby(2, NodeState.LAGGING));

    assertThat(cluster.nodes()).allMatch(node -> isUsable(cluster, node, TrafficType.ANY));
  }

  @Test
  void rejectsStandbyBeyondMaxLag() {
    NodeView node = standby(2, 4_096L, Duration.ofMillis(600));

    assertThat(isWithinLag(node, "500ms")).isFalse();
    assertThat(isWithinLag(node, "600ms")).isTrue();
    assertThat(isWithinLag(node, "4095B")).isFalse();
    assertThat(isWithinLag(node, "4kB")).isTrue();
  }

  @Test
  void unknownLagExceedsEveryLimit() {
    NodeView node = standby(2, null, null);

    assertThat(isWithinLag(node, "1h")).isFalse();
    assertThat(isWithinLag(node, "1GB")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1s", "10", "s", "", "1.5s", "10 parsecs", "9999999999999MB", "1e3ms"})
  void rejectsMalformedMaxLag(String text) {
    assertThat(MaxLag.parse(text)).isEmpty();
  }

  @Test
  void overflowingByteLimitMeansUnlimited() {
    assertThat(MaxLag.parse("999999999999GB"))
        .isEqualTo(Optional.of(new MaxLag.OfBytes(Long.MAX_VALUE)));
  }

  private static boolean isWithinLag(NodeView node, String lag) {
    return RoutingDecision.of(
            ordersCluster(3, primary(), node), node, TrafficType.REPLICA, MaxLag.parse(lag).get())
        .usable();
  }

  private static boolean isUsable(ClusterView cluster, NodeView node, TrafficType trafficType) {
    return RoutingDecision.of(cluster, node, trafficType, null).usable();
  }
}
