package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeView;

/** Exports each standby's {@link WalRemovalForecast}. A node without one reports NaN. */
@ApplicationScoped
class WalRemovalMetrics {
  @Inject private ReadinessService readiness;
  @Inject private Time time;

  /** Registers the gauges of one node, which read the cluster's latest view. */
  void register(MetricRegistry registry, Supplier<ClusterView> cluster, NodeView node) {
    Tag[] tags = {
      new Tag("cluster", cluster.get().name()),
      new Tag("node", node.name()),
      new Tag("region", node.region())
    };
    registry.gauge(
        Metadata.builder()
            .withName("failover_node_wal_removal_seconds")
            .withDescription("Time until the standby can lose the WAL it needs")
            .build(),
        () ->
            forecast(cluster.get(), node)
                .map(WalRemovalForecast::remainingMs)
                .map(millis -> millis / 1e3)
                .orElse(Double.NaN),
        tags);
    registry.gauge(
        Metadata.builder()
            .withName("failover_node_wal_remaining_bytes")
            .withDescription("How much further the standby may fall behind before it can lose WAL")
            .build(),
        () ->
            forecast(cluster.get(), node)
                .map(WalRemovalForecast::remainingBytes)
                .map(Long::doubleValue)
                .orElse(Double.NaN),
        tags);
  }

  private Optional<WalRemovalForecast> forecast(ClusterView cluster, NodeView node) {
    return WalRemovalForecast.of(cluster, readiness.latest(cluster.id()).orElse(null), time.now())
        .stream()
        .filter(it -> it.node().equals(node.name()))
        .findFirst();
  }
}
