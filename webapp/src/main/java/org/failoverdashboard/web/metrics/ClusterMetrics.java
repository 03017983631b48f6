package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.WalRemovalForecast;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Inventory.InventoryChanged;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.web.metrics.Metrics.Gauges;
import org.jspecify.annotations.Nullable;

/**
 * Exports gauges for each cluster and node. Unknown values are NaN, so they do not trigger
 * Prometheus threshold alerts.
 */
@ApplicationScoped
class ClusterMetrics {
  private static final Double UNKNOWN_VALUE = Double.NaN;
  private static final List<String> ROLES = List.of("primary", "standby");

  @Inject private ScopedMetricRegistries registries;
  @Inject private ReadinessService readinessService;
  @Inject private PredictionService predictions;
  @Inject private Inventory inventory;
  @Inject private MonitoringService monitoring;
  @Inject private RegionMoveService moveService;
  @Inject private Time time;

  private final Map<String, GaugeSource> sources = new ConcurrentHashMap<>();

  /** The regions that have a gauge. */
  private final Set<String> registeredRegions = ConcurrentHashMap.newKeySet();

  /** What the gauges of a cluster read: its newest view. */
  static final class GaugeSource {
    private volatile ClusterView view;
    private @Nullable LagGauges lagGauges;
    private @Nullable GateMetrics gateMetrics;

    GaugeSource(ClusterView view) {
      this.view = view;
    }

    private void updateView(ClusterView latestView) {
      view = latestView;
      if (lagGauges != null) {
        latestView.nodes().forEach(lagGauges::update);
      }
      if (gateMetrics != null && latestView.gate() != null) {
        gateMetrics.update(latestView.gate());
      }
    }

    /** Whether the gauges that there are say all of the other view. */
    boolean hasSameSeries(ClusterView other) {
      // This runs after every probe, so it allocates nothing.
      List<NodeView> nodes = view.nodes();
      boolean same =
          nodes.size() == other.nodes().size() && (view.gate() == null) == (other.gate() == null);
      for (int i = 0; same && i < nodes.size(); i++) {
        same = hasSameSeries(nodes.get(i), other.nodes().get(i));
      }
      return same;
    }

    private static boolean hasSameSeries(NodeView node, NodeView other) {
      return node.id().equals(other.id())
          && node.name().equals(other.name())
          && node.region().equals(other.region())
          && isSwitchedOff(node) == isSwitchedOff(other);
    }

    /** Returns the gauges of a node, which read its latest view. */
    Gauges<NodeView> nodeGauges(MetricRegistry registry, NodeView node) {
      Gauges<GaugeSource> gauges =
          Metrics.gauges(
              registry,
              this,
              new Tag("cluster", view.name()),
              new Tag("node", node.name()),
              new Tag("region", node.region()));
      return (name, help, value, tags) ->
          gauges.add(name, help, it -> it.nodeValue(node.id(), value), tags);
    }

    private double nodeValue(NodeId id, ToDoubleFunction<NodeView> value) {
      return view.nodes().stream()
          .filter(node -> node.id().equals(id))
          .mapToDouble(value)
          .findFirst()
          .orElse(Double.NaN);
    }
  }

  void onChanged(@Observes ClusterViewChanged changed) {
    ClusterView view = changed.view();
    sources.compute(
        view.name(),
        (_, before) -> {
          if (before != null && before.hasSameSeries(view)) {
            before.updateView(view);
            return before;
          }
          GaugeSource source = new GaugeSource(view);
          MetricRegistry registry = clearRegistry(view.name());
          registerClusterGauges(registry, source);
          view.nodes().forEach(node -> registerNodeGauges(registry, source, node));
          view.nodes().forEach(node -> registerWalRemovalGauges(registry, source, node));
          view.nodes().stream()
              .map(NodeView::region)
              .filter(registeredRegions::add)
              .forEach(this::registerRegionGauge);
          source.lagGauges = new LagGauges(registry, source);
          if (view.gate() != null) {
            source.gateMetrics = GateMetrics.register(registry, view.name(), view.gate());
          }
          source.updateView(view);
          return source;
        });
  }

  void onChanged(@Observes InventoryChanged changed) {
    Set<String> names =
        inventory.clusters().stream().map(Cluster::name).collect(Collectors.toUnmodifiableSet());
    sources.keySet().stream().filter(name -> !names.contains(name)).forEach(this::removeCluster);
  }

  /** Of a region in which no server stands any more it goes on to say 0. */
  private void registerRegionGauge(String code) {
    var gauges =
        Metrics.gauges(registries.forScope("regions"), moveService, new Tag("region", code));
    gauges.add(
        "failover_region_closed",
        "1 if the region is evacuated, otherwise 0",
        it -> toGaugeValue(it.closed().contains(code)));
  }

  private void removeCluster(String cluster) {
    sources.computeIfPresent(
        cluster,
        (_, _) -> {
          clearRegistry(cluster);
          return null;
        });
  }

  private MetricRegistry clearRegistry(String cluster) {
    MetricRegistry registry = registries.forScope("cluster:" + cluster);
    registry.removeMatching((_, _) -> true);
    return registry;
  }

  private void registerClusterGauges(MetricRegistry registry, GaugeSource cluster) {
    var gauges = Metrics.gauges(registry, cluster, new Tag("cluster", cluster.view.name()));
    for (Diagnosis.Kind kind : Diagnosis.Kind.values()) {
      gauges.add(
          "failover_cluster_diagnosis",
          "1 for the current diagnosis of the cluster, otherwise 0",
          it -> toGaugeValue(it.view.diagnosis().kind() == kind),
          new Tag("diagnosis", Metrics.label(kind)));
    }
    gauges.add(
        "failover_cluster_ready",
        "1 if the cluster is ready for automatic failover, otherwise 0",
        it ->
            readinessService
                .latest(it.view.id())
                .map(readiness -> readinessValue(it.view, readiness, predictions::isReady))
                .orElse(UNKNOWN_VALUE));
    gauges.add(
        "failover_cluster_network_degraded",
        "1 while a degraded region, link or node affects the cluster",
        it -> toGaugeValue(it.view.degradation() != null));
    gauges.add(
        "failover_cluster_paused",
        "1 while automatic failover is paused",
        it -> toGaugeValue(it.view.paused()));
    gauges.add(
        "failover_cluster_term",
        "How many failovers and switchovers the cluster has had",
        it -> it.view.term());
    gauges.add(
        "failover_cluster_commit_seconds",
        "Commit latency of the last write probe on the primary",
        it -> seconds(monitoring.commitTime(it.view.id(), time.nanoTime()).orElse(null)));
  }

  /** A node that is stopped for maintenance counts as neither up nor down. */
  private static boolean isSwitchedOff(NodeView node) {
    return node.state() == NodeState.MAINTENANCE && node.unresponsive();
  }

  static void registerNodeGauges(MetricRegistry registry, GaugeSource cluster, NodeView node) {
    Gauges<NodeView> gauges = cluster.nodeGauges(registry, node);
    if (!isSwitchedOff(node)) {
      gauges.add(
          "failover_node_up",
          "1 if the server responds, otherwise 0",
          now -> toGaugeValue(!now.unresponsive() && now.state() != NodeState.UNKNOWN));
    }
    for (String role : ROLES) {
      gauges.add(
          "failover_node_role",
          "1 for the current role of the server, otherwise 0",
          now -> toGaugeValue(now.role().equals(role)),
          new Tag("role", role));
    }
    gauges.add(
        "failover_node_replication_lag_seconds",
        "Replay lag of the standby in seconds",
        now -> seconds(now.lagTime()));
    gauges.add(
        "failover_node_replication_lag_bytes",
        "Replay lag of the standby in bytes of WAL",
        now -> now.lagBytes() == null ? UNKNOWN_VALUE : now.lagBytes());
    gauges.add(
        "failover_node_wal_bytes_per_second",
        "WAL that the primary wrote per second during the last minute",
        now -> now.walBytesPerSecond() == null ? UNKNOWN_VALUE : now.walBytesPerSecond());
    gauges.add(
        "failover_node_probe_seconds",
        "Round-trip time of the last probe",
        now -> seconds(now.roundTrip()));
  }

  private void registerWalRemovalGauges(
      MetricRegistry registry, GaugeSource cluster, NodeView node) {
    Gauges<NodeView> gauges = cluster.nodeGauges(registry, node);
    gauges.add(
        "failover_node_wal_removal_seconds",
        "Time until the standby can lose the WAL it needs",
        _ -> walRemovalValue(cluster.view, node, WalRemovalForecast::remainingMs) / 1e3);
    gauges.add(
        "failover_node_wal_remaining_bytes",
        "How much further the standby may fall behind before it can lose WAL",
        _ -> walRemovalValue(cluster.view, node, WalRemovalForecast::remainingBytes));
  }

  private double walRemovalValue(
      ClusterView view, NodeView node, Function<WalRemovalForecast, @Nullable Long> value) {
    Readiness readiness = readinessService.latest(view.id()).orElse(null);
    return WalRemovalForecast.of(view, readiness, time.now()).stream()
        .filter(it -> it.node().equals(node.name()))
        .findFirst()
        .map(value)
        .map(Long::doubleValue)
        .orElse(UNKNOWN_VALUE);
  }

  /** Readiness does not apply to a monitor-only or standby cluster. */
  static Double readinessValue(
      ClusterView view, Readiness readiness, Predicate<ClusterId> verdictIsReady) {
    return readiness.monitorOnly() || view.diagnosis().kind() == Diagnosis.Kind.FOLLOWING
        ? UNKNOWN_VALUE
        : toGaugeValue(verdictIsReady.test(view.id()));
  }

  private static double toGaugeValue(boolean condition) {
    return condition ? 1 : 0;
  }

  static double seconds(@Nullable Duration duration) {
    return duration == null ? UNKNOWN_VALUE : duration.toNanos() / 1e9;
  }
}
