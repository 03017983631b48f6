package org.failoverdashboard.web.metrics;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.api.views.LagForecast;
import org.failoverdashboard.monitoring.api.views.LagForecast.Trend;
import org.failoverdashboard.monitoring.api.views.LagStages;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Exports the lag analyses of one cluster. The gauges exist only during lag, because they would
 * otherwise double the series of every healthy node. Not thread-safe.
 */
final class LagGauges {
  private static final String CAUSE = "failover_node_replication_lag_cause";
  private static final String STAGE = "failover_node_replication_lag_stage_bytes";
  private static final String CATCH_UP = "failover_node_catch_up_seconds";
  private static final String PROMOTION = "failover_node_promotion_delay_seconds";
  static final Set<String> NAMES = Set.of(CAUSE, STAGE, CATCH_UP, PROMOTION);

  private static final Map<String, ToLongFunction<LagStages>> STAGES =
      Map.of(
          "send",
          LagStages::sendBytes,
          "write",
          LagStages::writeBytes,
          "flush",
          LagStages::flushBytes,
          "replay",
          LagStages::replayBytes);

  private final MetricRegistry registry;
  private final ClusterMetrics.GaugeSource source;
  private final String cluster;
  private final Map<NodeId, LagCause> exported = new HashMap<>();

  LagGauges(MetricRegistry registry, ClusterMetrics.GaugeSource source, String cluster) {
    this.registry = registry;
    this.source = source;
    this.cluster = cluster;
  }

  void update(NodeView node) {
    LagCause cause = node.lagAnalysis() == null ? null : node.lagAnalysis().cause();
    LagCause before = cause == null ? exported.remove(node.id()) : exported.put(node.id(), cause);
    if (cause == before) {
      return;
    }
    Set<String> obsolete = cause == null ? NAMES : Set.of(CAUSE);
    registry.removeMatching(
        (id, _) -> obsolete.contains(id.getName()) && node.name().equals(id.getTags().get("node")));
    if (cause != null) {
      gauge(
          node,
          CAUSE,
          "1 for the cause of the standby's lag",
          _ -> 1,
          new Tag("cause", cause.name().toLowerCase(Locale.ROOT)));
    }
    if (before == null) {
      STAGES.forEach((stage, bytes) ->
          gauge(
              node,
              STAGE,
              "Bytes of WAL that wait at each stage of replication",
              it -> it.lagStages() == null ? Double.NaN : bytes.applyAsLong(it.lagStages()),
              new Tag("stage", stage)));
      gauge(
          node,
          CATCH_UP,
          "Estimated time until the standby catches up; +Inf if it is not catching up",
          it ->
              forecast(it).trend() == Trend.NOT_CATCHING_UP
                  ? Double.POSITIVE_INFINITY
                  : ClusterMetrics.seconds(forecast(it).catchUp()));
      gauge(
          node,
          PROMOTION,
          "Estimated time that replay would add to a failover to the standby",
          it -> ClusterMetrics.seconds(forecast(it).failoverDelay()));
    }
  }

  private static LagForecast forecast(NodeView node) {
    return node.lagAnalysis() == null ? LagForecast.UNKNOWN : node.lagAnalysis().forecast();
  }

  private void gauge(
      NodeView node, String name, String help, ToDoubleFunction<NodeView> value, Tag... extra) {
    Tag[] tags =
        Stream.concat(
                Stream.of(
                    new Tag("cluster", cluster),
                    new Tag("node", node.name()),
                    new Tag("region", node.region())),
                Stream.of(extra))
            .toArray(Tag[]::new);
    registry.gauge(
        Metadata.builder().withName(name).withDescription(help).build(),
        source,
        it -> it.of(node.id(), value),
        tags);
  }
}
