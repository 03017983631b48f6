package org.failoverdashboard.web.metrics;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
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
  private static final String CAUSE_METRIC = "failover_node_replication_lag_cause";
  private static final String STAGE_METRIC = "failover_node_replication_lag_stage_bytes";
  private static final String CATCH_UP_METRIC = "failover_node_catch_up_seconds";
  private static final String PROMOTION_DELAY_METRIC = "failover_node_promotion_delay_seconds";
  static final Set<String> METRIC_NAMES =
      Set.of(CAUSE_METRIC, STAGE_METRIC, CATCH_UP_METRIC, PROMOTION_DELAY_METRIC);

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
  private final Map<NodeId, LagCause> exportedCauses = new HashMap<>();

  LagGauges(MetricRegistry registry, ClusterMetrics.GaugeSource source) {
    this.registry = registry;
    this.source = source;
  }

  void update(NodeView node) {
    LagCause cause = node.lagAnalysis() == null ? null : node.lagAnalysis().cause();
    LagCause previousCause =
        cause == null ? exportedCauses.remove(node.id()) : exportedCauses.put(node.id(), cause);
    if (cause == previousCause) {
      return;
    }
    Set<String> obsoleteMetrics = cause == null ? METRIC_NAMES : Set.of(CAUSE_METRIC);
    registry.removeMatching((id, _) ->
        obsoleteMetrics.contains(id.getName()) && node.name().equals(id.getTags().get("node")));
    Metrics.Gauges<NodeView> gauges = source.nodeGauges(registry, node);
    if (cause != null) {
      gauges.add(
          CAUSE_METRIC,
          "1 for the cause of the standby's lag",
          _ -> 1,
          new Tag("cause", Metrics.label(cause)));
    }
    if (previousCause == null) {
      STAGES.forEach((stage, bytes) ->
          gauges.add(
              STAGE_METRIC,
              "Bytes of WAL that wait at each stage of replication",
              it -> it.lagStages() == null ? Double.NaN : bytes.applyAsLong(it.lagStages()),
              new Tag("stage", stage)));
      gauges.add(
          CATCH_UP_METRIC,
          "Estimated time until the standby catches up; +Inf if it is not catching up",
          it ->
              forecast(it).trend() == Trend.NOT_CATCHING_UP
                  ? Double.POSITIVE_INFINITY
                  : ClusterMetrics.seconds(forecast(it).catchUp()));
      gauges.add(
          PROMOTION_DELAY_METRIC,
          "Estimated time that replay would add to a failover to the standby",
          it -> ClusterMetrics.seconds(forecast(it).failoverDelay()));
    }
  }

  private static LagForecast forecast(NodeView node) {
    return node.lagAnalysis() == null ? LagForecast.UNKNOWN : node.lagAnalysis().forecast();
  }
}
