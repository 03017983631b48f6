package org.failoverdashboard.alerting.domain;

import static org.failoverdashboard.monitoring.api.views.NodeState.LAGGING;
import static org.failoverdashboard.monitoring.api.views.NodeState.MAINTENANCE;
import static org.failoverdashboard.monitoring.api.views.NodeState.STREAMING;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.domain.AlertKind.Hit;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.history.api.charts.Charts.Usual;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.jspecify.annotations.Nullable;

/**
 * A cluster with all that alerts are made from.
 *
 * @param readiness null until it was asked
 * @param incidents those that run, and those that ended lately
 * @param usual how long its primary takes at this hour on other days; null when unknown
 * @param commit how long the last small write on its primary took to commit; null when unknown
 */
public record WatchedCluster(
    ClusterView view,
    @Nullable Readiness readiness,
    List<Incident> incidents,
    @Nullable Usual usual,
    @Nullable Duration commit) {
  /** Of which nobody knows how fast it is. */
  public WatchedCluster(ClusterView view, @Nullable Readiness readiness, List<Incident> incidents) {
    this(view, readiness, incidents, null, null);
  }

  public WatchedCluster {
    incidents = List.copyOf(incidents);
  }

  Diagnosis.Kind diagnosis() {
    return view.diagnosis().kind();
  }

  Optional<NodeView> primary() {
    return view.nodes().stream().filter(node -> node.id().equals(view.primary())).findFirst();
  }

  /** The others, without those that an operator works on. */
  Stream<NodeView> standbys() {
    return view.nodes().stream()
        .filter(node -> !node.id().equals(view.primary()) && node.state() != MAINTENANCE);
  }

  static boolean streams(NodeView node) {
    return node.state() == STREAMING || node.state() == LAGGING;
  }

  /** In the region of the primary. */
  Hit hit(String summary) {
    return hit(primary().map(NodeView::region).orElse(null), summary);
  }

  Hit hit(@Nullable String region, String summary) {
    return new Hit(view.name(), view.name(), region, view.tags(), summary);
  }

  /** In the region of that node. */
  Hit at(@Nullable String node, String summary) {
    return hit(
        view.nodes().stream()
            .filter(each -> each.name().equals(node))
            .map(NodeView::region)
            .findFirst()
            .orElse(null),
        summary);
  }
}
