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
  @Inject private ReadinessService readying;
  @Inject private PredictionService predictions;
  @Inject private Inventory inventory;
  @Inject private MonitoringService monitors;
  @Inject private RegionMoveService moving;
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

    private void update(ClusterView latest) {
      view = latest;
      if (lagGauges != null) {
        latest.nodes().forEach(lagGauges::update);
      }
    }

    /** Whether the gauges that there are say all of the other view. */
    boolean covers(ClusterView other) {
      return places(view).equals(places(other));
    }

    private static Set<List<Object>> places(ClusterView view) {
      return view.nodes().stream()
          .map(node -> List.<Object>of(node.id(), node.name(), node.region(), isSwitchedOff(node)))
          .collect(Collectors.toUnmodifiableSet());
    }

    double of(NodeId id, ToDoubleFunction<NodeView> value) {
      return view.nodes().stream()
          .filter(node -> node.id().equals(id))
          .mapToDouble(value)
          .findFirst()
          .orElse(Double.NaN);
    }
  }

  void changed(@Observes ClusterViewChanged changed) {
    ClusterView view = changed.view();
    sources.compute(
        view.name(),
        (_, before) -> {
          if (before != null && before.covers(view)) {
            before.update(view);
            return before;
          }
          GaugeSource fresh = new GaugeSource(view);
          MetricRegistry registry = emptied(view.name());
          ofCluster(registry, fresh);
          view.nodes().forEach(node -> ofNode(registry, fresh, node));
          view.nodes().forEach(node -> walRemoval.register(registry, () -> fresh.view, node));
          view.nodes().stream().map(NodeView::region).filter(regions::add).forEach(this::ofRegion);
          fresh.lagGauges = new LagGauges(registry, fresh, view.name());
          fresh.update(view);
          return fresh;
        });
  }

  void changed(@Observes InventoryChanged changed) {
    Set<String> names =
        inventory.clusters().stream().map(Cluster::name).collect(Collectors.toUnmodifiableSet());
    sources.keySet().stream().filter(name -> !names.contains(name)).forEach(this::forget);
  }

  /** Of a region in which no server stands any more it goes on to say 0. */
  private void ofRegion(String code) {
    registries
        .of("regions")
        .gauge(
            Metadata.builder()
                .withName("failover_region_closed")
                .withDescription("1 if the region is evacuated, otherwise 0")
                .build(),
            moving,
            it -> truth(it.closed().contains(code)),
            new Tag("region", code));
  }

  private void forget(String cluster) {
    sources.computeIfPresent(
        cluster,
        (_, _) -> {
          emptied(cluster);
          return null;
        });
  }

  private MetricRegistry emptied(String cluster) {
    MetricRegistry registry = registries.of("cluster:" + cluster);
    registry.removeMatching((_, _) -> true);
    return registry;
  }

  private void ofCluster(MetricRegistry registry, GaugeSource cluster) {
    Tag name = new Tag("cluster", cluster.view.name());
    for (Diagnosis.Kind kind : Diagnosis.Kind.values()) {
      gauge(
          registry,
          "failover_cluster_diagnosis",
          "1 for the current diagnosis of the cluster, otherwise 0",
          cluster,
          it -> truth(it.view.diagnosis().kind() == kind),
          name,
          new Tag("diagnosis", kind.name().toLowerCase(Locale.ROOT)));
    }
    gauge(
        registry,
        "failover_cluster_ready",
        "1 if the cluster is ready for automatic failover, otherwise 0",
        cluster,
        it ->
            readying
                .latest(it.view.id())
                .map(checks -> ready(it.view, checks, predictions::isReady))
                .orElse(UNKNOWN),
        name);
    gauge(
        registry,
        "failover_cluster_paused",
        "1 while automatic failover is paused",
        cluster,
        it -> truth(it.view.paused()),
        name);
    gauge(
        registry,
        "failover_cluster_term",
        "How many failovers and switchovers the cluster has had",
        cluster,
        it -> (double) it.view.term(),
        name);
    gauge(
        registry,
        "failover_cluster_commit_seconds",
        "Commit latency of the last write probe on the primary",
        cluster,
        it -> seconds(monitors.commitTime(it.view.id(), time.nanoTime()).orElse(null)),
        name);
  }

  /** A node that is stopped for maintenance counts as neither up nor down. */
  private static boolean isSwitchedOff(NodeView node) {
    return node.state() == NodeState.MAINTENANCE && node.unresponsive();
  }

  static void ofNode(MetricRegistry registry, GaugeSource cluster, NodeView node) {
    Tag[] tags = {
      new Tag("cluster", cluster.view.name()),
      new Tag("node", node.name()),
      new Tag("region", node.region())
    };
    if (!isSwitchedOff(node)) {
      gauge(
          registry,
          "failover_node_up",
          "1 if the server responds, otherwise 0",
          cluster,
          it ->
              it.of(
                  node.id(), now -> truth(!now.unresponsive() && now.state() != NodeState.UNKNOWN)),
          tags);
    }
    for (String role : ROLES) {
      gauge(
          registry,
          "failover_node_role",
          "1 for the current role of the server, otherwise 0",
          cluster,
          it -> it.of(node.id(), now -> truth(now.role().equals(role))),
          tags[0],
          tags[1],
          tags[2],
          new Tag("role", role));
    }
    gauge(
        registry,
        "failover_node_replication_lag_seconds",
        "Replay lag of the standby in seconds",
        cluster,
        it -> it.of(node.id(), now -> seconds(now.lagTime())),
        tags);
    gauge(
        registry,
        "failover_node_replication_lag_bytes",
        "Replay lag of the standby in bytes of WAL",
        cluster,
        it -> it.of(node.id(), now -> now.lagBytes() == null ? UNKNOWN : now.lagBytes()),
        tags);
    gauge(
        registry,
        "failover_node_wal_bytes_per_second",
        "WAL that the primary wrote per second during the last minute",
        cluster,
        it ->
            it.of(
                node.id(),
                now -> now.walBytesPerSecond() == null ? UNKNOWN : now.walBytesPerSecond()),
        tags);
    gauge(
        registry,
        "failover_node_probe_seconds",
        "Round-trip time of the last probe",
        cluster,
        it -> it.of(node.id(), now -> seconds(now.roundTrip())),
        tags);
  }

  private static void gauge(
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
  static Double ready(ClusterView view, Readiness checks, Predicate<ClusterId> verdictIsReady) {
    return checks.watchedOnly() || view.diagnosis().kind() == Diagnosis.Kind.FOLLOWING
        ? UNKNOWN
        : truth(verdictIsReady.test(view.id()));
  }

  private static double truth(boolean is) {
    return is ? 1 : 0;
  }

  static double seconds(@Nullable Duration duration) {
    return duration == null ? UNKNOWN : duration.toNanos() / 1e9;
  }
}
