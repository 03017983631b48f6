package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.sharing.RedisHealth;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.monitoring.api.views.NodeState;

/** Exports fleet-wide metrics for nodes, clusters, incidents and dependencies. */
@ApplicationScoped
public class FleetMetrics {
  @Inject private MetricRegistry registry;
  @Inject private LiveClusterViews live;
  @Inject private ReadinessService readinessService;
  @Inject private PredictionService predictions;
  @Inject private ControlDatabase database;
  @Inject private RedisHealth redis;
  @Inject private IncidentService incidentService;

  void register(@Observes @Initialized(ApplicationScoped.class) Object start) {
    for (NodeState state : NodeState.values()) {
      registerGauge(
          "failover_nodes", "Nodes in this state", "state", state, now -> countNodes(now, state));
    }
    for (Diagnosis.Kind kind : Diagnosis.Kind.values()) {
      registerGauge(
          "failover_clusters",
          "Clusters with this diagnosis",
          "diagnosis",
          kind,
          now -> countClusters(now, kind));
    }
    for (Incident.State state : List.of(Incident.State.RUNNING, Incident.State.BLOCKED)) {
      registry.gauge(
          metadata(
              "failover_incidents_open", "Open incidents; a blocked incident needs an operator"),
          incidentService,
          it -> it.running().stream().filter(incident -> incident.state() == state).count(),
          new Tag("state", state.name().toLowerCase(Locale.ROOT)));
    }
    registerReadinessGauges();
    registerDependencyGauge(
        "control-database",
        database,
        it -> it.status().state() == ControlDatabase.State.READY ? 1 : 0);
    registerDependencyGauge("redis", redis, it -> it.available() ? 1 : 0);
  }

  private <T> void registerDependencyGauge(
      String name, T dependency, Function<T, Integer> availability) {
    registry.gauge(
        metadata("failover_dependency_up", "1 if the dependency is reachable, otherwise 0"),
        dependency,
        availability,
        new Tag("dependency", name));
  }

  private void registerReadinessGauges() {
    registry.gauge(
        metadata("failover_clusters_ready", "Clusters that are ready for automatic failover"),
        live,
        it -> it.clusters().stream().filter(view -> predictions.isReady(view.id())).count());
    for (String checkName : readinessService.checks()) {
      registry.gauge(
          metadata(
              "failover_readiness_findings",
              "Findings of this readiness check; see docs/reference/rules-and-checks.md"),
          readinessService,
          it -> countFindings(it, checkName),
          new Tag("check", checkName));
    }
  }

  private static long countFindings(ReadinessService readinessService, String checkName) {
    return readinessService.all().stream()
        .flatMap(readiness -> readiness.findings().stream())
        .filter(finding -> finding.check().equals(checkName))
        .count();
  }

  private static Metadata metadata(String name, String help) {
    return Metadata.builder().withName(name).withDescription(help).build();
  }

  void onEvent(@Observes(during = TransactionPhase.AFTER_SUCCESS) DomainEvent event) {
    if (event.type().equals("incident.promoted")) {
      registry.counter("failover_promotions_total", new Tag("stream", event.stream())).inc();
    }
  }

  private void registerGauge(
      String name,
      String help,
      String tag,
      Enum<?> value,
      ToDoubleFunction<LiveClusterViews> count) {
    registry.gauge(
        metadata(name, help),
        live,
        count::applyAsDouble,
        new Tag(tag, value.name().toLowerCase(Locale.ROOT)));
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
