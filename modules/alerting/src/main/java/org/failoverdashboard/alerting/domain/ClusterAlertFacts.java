package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.monitoring.api.views.NodeState.LAGGING;
import static org.failoverdashboard.monitoring.api.views.NodeState.MAINTENANCE;
import static org.failoverdashboard.monitoring.api.views.NodeState.STREAMING;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertRule.AlertMatch;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.history.api.charts.ChartService.LatencyBaseline;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * The state of one cluster as input to the alert rules.
 *
 * @param readiness null until the first readiness check
 * @param incidents open and recently ended incidents
 * @param usual the primary's baseline latency for this hour; null if unknown
 * @param commit the 75th percentile of the recent commit latency; null if unknown
 * @param unreviewedLosses incidents of any age that await a loss review, newest first
 * @param fencingOnTime whether a returned primary that cannot commit is about to be fenced
 */
public record ClusterAlertFacts(
    ClusterView view,
    @Nullable Readiness readiness,
    List<Incident> incidents,
    @Nullable LatencyBaseline usual,
    @Nullable Duration commit,
    List<Incident> unreviewedLosses,
    boolean fencingOnTime) {
  /** Creates the facts of a cluster without a returned primary. */
  public ClusterAlertFacts(
      ClusterView view,
      @Nullable Readiness readiness,
      List<Incident> incidents,
      @Nullable LatencyBaseline usual,
      @Nullable Duration commit,
      List<Incident> unreviewedLosses) {
    this(view, readiness, incidents, usual, commit, unreviewedLosses, false);
  }

  public ClusterAlertFacts {
    incidents = List.copyOf(incidents);
    unreviewedLosses = List.copyOf(unreviewedLosses);
  }

  Diagnosis.Kind diagnosis() {
    return view.diagnosis().kind();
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
    return node.state() == STREAMING || node.state() == LAGGING;
  }

  /** Creates a match in the primary's region. */
  AlertMatch createMatch(String summary) {
    return createMatch(primary().map(NodeView::region).orElse(null), summary);
  }

  AlertMatch createMatch(@Nullable String region, String summary) {
    return new AlertMatch(view.name(), view.name(), region, view.tags(), summary);
  }

  /** Creates a match in the given node's region. */
  AlertMatch createMatchForNode(@Nullable String node, String summary) {
    return createMatch(
        view.nodes().stream()
            .filter(nodeView -> nodeView.name().equals(node))
            .map(NodeView::region)
            .findFirst()
            .orElse(null),
        summary);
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
