package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Readiness;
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
import org.jspecify.annotations.Nullable;

/**
 * Exports gauges for each cluster and node. Unknown values are NaN, so they do not trigger
 * Prometheus threshold alerts.
 */
@ApplicationScoped
class ClusterMetrics {
  private static final Double UNKNOWN = Double.NaN;
  private static final List<String> ROLES = List.of("primary", "standby");

  @Inject private ScopedMetricRegistries registries;
  @Inject private ReadinessService readinessService;
  @Inject private PredictionService predictions;
  @Inject private Inventory inventory;
  @Inject private MonitoringService monitoring;
  @Inject private RegionMoveService moveService;
  @Inject private Time time;
  @Inject private WalRemovalMetrics walRemoval;

  private final Map<String, GaugeSource> sources = new ConcurrentHashMap<>();

  /** The regions that have a gauge. */
  private final Set<String> regions = ConcurrentHashMap.newKeySet();

  /** What the gauges of a cluster read: its newest view. */
  static final class GaugeSource {
    private volatile ClusterView view;
    private @Nullable LagGauges lagGauges;

    GaugeSource(ClusterView view) {
      this.view = view;
    }

    private void update(ClusterView latestView) {
      view = latestView;
      if (lagGauges != null) {
        latestView.nodes().forEach(lagGauges::update);
      }
    }

    /** Whether the gauges that there are say all of the other view. */
    boolean hasSameSeries(ClusterView other) {
      return seriesKeys(view).equals(seriesKeys(other));
    }

    private static Set<List<Object>> seriesKeys(ClusterView view) {
      return view.nodes().stream()
          .map(node -> List.<Object>of(node.id(), node.name(), node.region(), isSwitchedOff(node)))
          .collect(Collectors.toUnmodifiableSet());
    }

    double nodeValue(NodeId id, ToDoubleFunction<NodeView> value) {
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
            before.update(view);
            return before;
          }
          GaugeSource source = new GaugeSource(view);
          MetricRegistry registry = clearRegistry(view.name());
          registerClusterGauges(registry, source);
          view.nodes().forEach(node -> registerNodeGauges(registry, source, node));
          view.nodes().forEach(node -> walRemoval.register(registry, () -> source.view, node));
          view.nodes().stream()
              .map(NodeView::region)
              .filter(regions::add)
              .forEach(this::registerRegionGauge);
          source.lagGauges = new LagGauges(registry, source, view.name());
          source.update(view);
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
    registries
        .forScope("regions")
        .gauge(
            Metadata.builder()
                .withName("failover_region_closed")
                .withDescription("1 if the region is evacuated, otherwise 0")
                .build(),
            moveService,
            it -> toGaugeValue(it.closed().contains(code)),
            new Tag("region", code));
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
    Tag name = new Tag("cluster", cluster.view.name());
    for (Diagnosis.Kind kind : Diagnosis.Kind.values()) {
      registerGauge(
          registry,
          "failover_cluster_diagnosis",
          "1 for the current diagnosis of the cluster, otherwise 0",
          cluster,
          it -> toGaugeValue(it.view.diagnosis().kind() == kind),
          name,
          new Tag("diagnosis", kind.name().toLowerCase(Locale.ROOT)));
    }
    registerGauge(
        registry,
        "failover_cluster_ready",
        "1 if the cluster is ready for automatic failover, otherwise 0",
        cluster,
        it ->
            readinessService
                .latest(it.view.id())
                .map(readiness -> readinessValue(it.view, readiness, predictions::isReady))
                .orElse(UNKNOWN),
        name);
    registerGauge(
        registry,
        "failover_cluster_paused",
        "1 while automatic failover is paused",
        cluster,
        it -> toGaugeValue(it.view.paused()),
        name);
    registerGauge(
        registry,
        "failover_cluster_term",
        "How many failovers and switchovers the cluster has had",
        cluster,
        it -> (double) it.view.term(),
        name);
    registerGauge(
        registry,
        "failover_cluster_commit_seconds",
        "Commit latency of the last write probe on the primary",
        cluster,
        it -> seconds(monitoring.commitTime(it.view.id(), time.nanoTime()).orElse(null)),
        name);
  }

  /** A node that is stopped for maintenance counts as neither up nor down. */
  private static boolean isSwitchedOff(NodeView node) {
    return node.state() == NodeState.MAINTENANCE && node.unresponsive();
  }

  static void registerNodeGauges(MetricRegistry registry, GaugeSource cluster, NodeView node) {
    Tag[] tags = {
      new Tag("cluster", cluster.view.name()),
      new Tag("node", node.name()),
      new Tag("region", node.region())
    };
    if (!isSwitchedOff(node)) {
      registerGauge(
          registry,
          "failover_node_up",
          "1 if the server responds, otherwise 0",
          cluster,
          it ->
              it.nodeValue(
                  node.id(),
                  now -> toGaugeValue(!now.unresponsive() && now.state() != NodeState.UNKNOWN)),
          tags);
    }
    for (String role : ROLES) {
      registerGauge(
          registry,
          "failover_node_role",
          "1 for the current role of the server, otherwise 0",
          cluster,
          it -> it.nodeValue(node.id(), now -> toGaugeValue(now.role().equals(role))),
          tags[0],
          tags[1],
          tags[2],
          new Tag("role", role));
    }
    registerGauge(
        registry,
        "failover_node_replication_lag_seconds",
        "Replay lag of the standby in seconds",
        cluster,
        it -> it.nodeValue(node.id(), now -> seconds(now.lagTime())),
        tags);
    registerGauge(
        registry,
        "failover_node_replication_lag_bytes",
        "Replay lag of the standby in bytes of WAL",
        cluster,
        it -> it.nodeValue(node.id(), now -> now.lagBytes() == null ? UNKNOWN : now.lagBytes()),
        tags);
    registerGauge(
        registry,
        "failover_node_wal_bytes_per_second",
        "WAL that the primary wrote per second during the last minute",
        cluster,
        it ->
            it.nodeValue(
                node.id(),
                now -> now.walBytesPerSecond() == null ? UNKNOWN : now.walBytesPerSecond()),
        tags);
    registerGauge(
        registry,
        "failover_node_probe_seconds",
        "Round-trip time of the last probe",
        cluster,
        it -> it.nodeValue(node.id(), now -> seconds(now.roundTrip())),
        tags);
  }

  private static void registerGauge(
      MetricRegistry registry,
      String name,
      String help,
      GaugeSource cluster,
      Function<GaugeSource, Double> value,
      Tag... tags) {
    registry.gauge(
        Metadata.builder().withName(name).withDescription(help).build(), cluster, value, tags);
  }

  /** Readiness does not apply to a monitor-only or standby cluster. */
  static Double readinessValue(
      ClusterView view, Readiness readiness, Predicate<ClusterId> verdictIsReady) {
    return readiness.watchedOnly() || view.diagnosis().kind() == Diagnosis.Kind.FOLLOWING
        ? UNKNOWN
        : toGaugeValue(verdictIsReady.test(view.id()));
  }

  private static double toGaugeValue(boolean condition) {
    return condition ? 1 : 0;
  }

  static double seconds(@Nullable Duration duration) {
    return duration == null ? UNKNOWN : duration.toNanos() / 1e9;
  }
}
