package org.failoverdashboard.web.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.web.Clusters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterMetricsTest {
  /** An alert on 0 would never resolve for a monitor-only cluster. */
  @Test
  void readinessMetricMatchesFailoverVerdictUnlessMonitorOnly() {
    Readiness monitorOnly = new Readiness(Instant.EPOCH, 0, null, true, List.of());

    ClusterView view = cluster(NodeState.STREAMING, null);
    assertThat(ClusterMetrics.readinessValue(view, monitorOnly, _ -> false)).isNaN();
    assertThat(ClusterMetrics.readinessValue(view, Readiness.NO_FINDINGS, _ -> true)).isEqualTo(1);
    assertThat(ClusterMetrics.readinessValue(view, Readiness.NO_FINDINGS, _ -> false)).isZero();
  }

  /** Otherwise alert rules on this gauge would page an operator for planned maintenance. */
  @Test
  void nodeInMaintenanceHasNoUpGauge() {
    ClusterView before = cluster(NodeState.MAINTENANCE, Duration.ofMillis(2));
    ClusterView inMaintenance = cluster(NodeState.MAINTENANCE, null);

    assertThat(gaugeNames(before)).contains("failover_node_up", "failover_node_role");
    assertThat(gaugeNames(inMaintenance))
        .doesNotContain("failover_node_up")
        .contains("failover_node_role");
    assertThat(gaugeNames(cluster(NodeState.DOWN, null))).contains("failover_node_up");
    assertThat(new ClusterMetrics.GaugeSource(before).hasSameSeries(inMaintenance)).isFalse();
    assertThat(new ClusterMetrics.GaugeSource(inMaintenance).hasSameSeries(inMaintenance)).isTrue();
  }

  private static Set<String> gaugeNames(ClusterView cluster) {
    Set<String> names = new HashSet<>();
    MetricRegistry registry =
        (MetricRegistry)
            Proxy.newProxyInstance(
                ClusterMetricsTest.class.getClassLoader(),
                new Class<?>[] {MetricRegistry.class},
                (_, _, arguments) -> {
                  names.add(((Metadata) arguments[0]).getName());
                  return null;
                });
    ClusterMetrics.registerNodeGauges(
        registry, new ClusterMetrics.GaugeSource(cluster), cluster.nodes().getFirst());
    return names;
  }

  private static ClusterView cluster(NodeState state, @Nullable Duration roundTrip) {
    NodeView node = with(Clusters.standby(2, state), NodeView::roundTrip, roundTrip);
    return Clusters.ordersCluster(1, node);
  }
}
