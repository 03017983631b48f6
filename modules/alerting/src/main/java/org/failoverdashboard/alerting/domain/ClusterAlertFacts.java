package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.monitoring.api.views.NodeState.MAINTENANCE;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.history.api.charts.ChartService.LatencyBaseline;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * The state of one cluster as input to the alert rules.
 *
 * @param readiness null until the first readiness check
 * @param incidents open and recently ended incidents
 * @param usual the primary's baseline latency for this hour; null if unknown
 * @param commit the 75th percentile of the recent commit latency; null if unknown
 * @param unfinished incidents of any age that await protection or a loss review, newest first
 * @param fencingOnTime whether a returned primary that cannot commit is about to be fenced
 * @param incidentsById the incidents of any age that an alert can refer to
 * @param promotable false if the cluster has no writes and no standby that a failover would accept
 * @param proposal the failover that awaits approval; null if there is none
 */
public record ClusterAlertFacts(
    ClusterView view,
    @Nullable Readiness readiness,
    List<Incident> incidents,
    @Nullable LatencyBaseline usual,
    @Nullable Duration commit,
    List<Incident> unfinished,
    boolean fencingOnTime,
    List<TrackedDependent> dependents,
    Map<UUID, Incident> incidentsById,
    boolean promotable,
    @Nullable ProposedFailover proposal) {

  public ClusterAlertFacts {
    incidents = List.copyOf(incidents);
    unfinished = List.copyOf(unfinished);
  }

  Diagnosis.Kind diagnosis() {
    return view.diagnosis().kind();
  }

  List<Incident> unreviewedLosses() {
    return unfinished.stream().filter(Incident::lossUnreviewed).toList();
  }

  /** May return an incident twice. */
  Stream<Incident> allIncidents() {
    return Stream.concat(incidents.stream(), unfinished.stream());
  }

  Optional<Incident> incidentOf(Alert alert) {
    return Optional.ofNullable(alert.incident()).map(incidentsById::get);
  }

  boolean isMonitorOnly() {
    return readiness != null && readiness.monitorOnly();
  }

  Stream<Finding> findings() {
    return Stream.ofNullable(readiness).flatMap(it -> it.findings().stream());
  }

  Optional<NodeView> node(@Nullable String name) {
    return view.nodes().stream().filter(it -> it.name().equals(name)).findFirst();
  }

  static boolean responds(NodeView node) {
    return !node.unresponsive() && node.state() != NodeState.UNKNOWN;
  }

  Optional<NodeView> primary() {
    return view.nodes().stream().filter(node -> node.id().equals(view.primary())).findFirst();
  }

  /** Returns the standbys that are not in maintenance. */
  Stream<NodeView> standbys() {
    return view.nodes().stream()
        .filter(node -> !node.id().equals(view.primary()) && node.state() != MAINTENANCE);
  }

  static boolean isStreaming(NodeView node) {
    return node.state().isStreaming(false);
  }

  /** Creates a match in the primary's region. */
  AlertMatch createMatch(String summary) {
    return createMatch(primary().map(NodeView::region).orElse(null), summary);
  }

  AlertMatch createMatch(@Nullable String region, String summary) {
    return createMatch(region, List.of(), summary);
  }

  private AlertMatch createMatch(@Nullable String region, List<String> nodes, String summary) {
    return new AlertMatch(view.name(), view.name(), region, view.tags(), summary)
        .affecting(List.of(ClusterImpact.of(this, nodes, Optional.empty())));
  }

  /** Creates a match about the incident's former primary. */
  AlertMatch createMatchFor(Incident incident, String summary, @Nullable Instant since) {
    List<String> nodes = Stream.ofNullable(incident.oldPrimary()).toList();
    return createMatchForNodes(nodes, summary)
        .affecting(List.of(ClusterImpact.of(this, nodes, Optional.of(incident))))
        .inIncident(incident.id(), since);
  }

  AlertMatch createMatchForNode(@Nullable String node, String summary) {
    return createMatchForNodes(Stream.ofNullable(node).toList(), summary);
  }

  /** Creates a match in the first node's region. */
  AlertMatch createMatchForNodes(List<String> nodes, String summary) {
    return createMatch(
        nodes.stream().findFirst().flatMap(this::node).map(NodeView::region).orElse(null),
        nodes,
        summary);
  }

  List<String> nodeNames(Predicate<NodeView> filter) {
    return view.nodes().stream().filter(filter).map(NodeView::name).toList();
  }

  Optional<AlertMatch> diagnosisIf(boolean matches) {
    return matches ? Optional.of(diagnosisMatch()) : Optional.empty();
  }

  /** Creates a match that quotes the diagnosis. A leading node name keeps its case. */
  AlertMatch diagnosisMatch() {
    String evidence = view.diagnosis().evidence();
    if (evidence.isEmpty()) {
      return createMatch("The cluster is unhealthy");
    }
    String firstWord = evidence.split("[ :,']", 2)[0];
    boolean startsWithNode = view.nodes().stream().anyMatch(node -> node.name().equals(firstWord));
    return createMatch(
        startsWithNode
            ? evidence
            : Character.toUpperCase(evidence.charAt(0)) + evidence.substring(1));
  }
}
