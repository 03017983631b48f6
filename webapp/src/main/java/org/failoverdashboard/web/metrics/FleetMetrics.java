package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.monitoring.api.InstanceLoad;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.sharing.RedisHealth;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.jspecify.annotations.Nullable;

/** Exports fleet-wide metrics for nodes, clusters, incidents and dependencies. */
@ApplicationScoped
public class FleetMetrics {
  @Inject private MetricRegistry registry;
  @Inject private LiveClusterViews live;
  @Inject private ReadinessService readinessService;
  @Inject private PredictionService predictions;
  @Inject private ControlDatabase database;
  @Inject private RedisHealth redis;
  @Inject private InstanceLoad load;
  @Inject private IncidentService incidentService;
  @Inject private Time time;
  private volatile @Nullable Instant lastScrapeAt;

  /** Returns when the metrics of this instance were last read. */
  public Optional<Instant> lastScrape() {
    return Optional.ofNullable(lastScrapeAt);
  }

  void register(@Observes @Initialized(ApplicationScoped.class) Object start) {
    var gauges = Metrics.gauges(registry, live);
    for (NodeState state : NodeState.values()) {
      gauges.add(
          "failover_nodes",
          "Nodes in this state",
          now -> countNodes(now, state),
          new Tag("state", Metrics.label(state)));
    }
    for (Diagnosis.Kind kind : Diagnosis.Kind.values()) {
      gauges.add(
          "failover_clusters",
          "Clusters with this diagnosis",
          now -> countClusters(now, kind),
          new Tag("diagnosis", Metrics.label(kind)));
    }
    for (Incident.State state : List.of(Incident.State.RUNNING, Incident.State.BLOCKED)) {
      gauges.add(
          "failover_incidents_open",
          "Open incidents; a blocked incident needs an operator",
          _ ->
              incidentService.running().stream()
                  .filter(it -> it.state() == state && it.degradation() == null)
                  .count(),
          new Tag("state", Metrics.label(state)));
    }
    gauges.add(
        "failover_clusters_ready",
        "Clusters that are ready for automatic failover",
        it -> it.clusters().stream().filter(view -> predictions.isReady(view.id())).count());
    for (Condition condition : ReadinessTable.conditions()) {
      gauges.add(
          "failover_readiness_findings",
          "Findings of this readiness check; see docs/reference/rules-and-checks.md",
          _ -> countFindings(condition),
          new Tag("check", condition.id()));
    }
    gauges.add(
        "failover_instance_overloaded",
        "1 if this instance lacks CPU time for its probes, otherwise 0",
        _ -> {
          // Liberty serves /metrics itself, so only a gauge notices a scrape.
          lastScrapeAt = time.now();
          return load.isOverloaded() ? 1 : 0;
        });
    registerDependencyGauge(
        "control-database", () -> database.status().state() == ControlDatabase.State.READY);
    registerDependencyGauge("redis", redis::available);
  }

  private void registerDependencyGauge(String name, BooleanSupplier available) {
    registry.gauge(
        Metrics.metadata("failover_dependency_up", "1 if the dependency is reachable, otherwise 0"),
        () -> available.getAsBoolean() ? 1 : 0,
        new Tag("dependency", name));
  }

  private long countFindings(Condition condition) {
    return readinessService.all().stream()
        .flatMap(readiness -> readiness.findingsOf(condition))
        .count();
  }

  void onEvent(@Observes(during = TransactionPhase.AFTER_SUCCESS) DomainEvent event) {
    if (event.type().equals("incident.promoted")) {
      registry.counter("failover_promotions_total", new Tag("stream", event.stream())).inc();
    }
  }

  private static double countNodes(LiveClusterViews live, NodeState state) {
    return live.clusters().stream()
        .flatMap(cluster -> cluster.nodes().stream())
        .filter(node -> node.state() == state)
        .count();
  }

  private static double countClusters(LiveClusterViews live, Diagnosis.Kind kind) {
    return live.clusters().stream().filter(view -> view.diagnosis().kind() == kind).count();
  }
}
