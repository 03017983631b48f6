package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.api.playback.PastFleet;
import org.failoverdashboard.history.api.playback.PastNode;
import org.failoverdashboard.history.api.playback.PastNode.SampledMetrics;
import org.failoverdashboard.history.api.playback.PointInTimeService;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.web.live.status.ClusterStatus.NodeStatus;
import org.failoverdashboard.web.rest.TimestampParser;

/**
 * Reconstructs the dashboard state for a past time, in the same format as the live state. WAL
 * positions are not recorded and are omitted.
 */
@ApplicationScoped
public class PastDashboardStateService {
  private static final String AS_OF_FIELD = "as_of";

  @Inject private PointInTimeService pointInTimeService;
  @Inject private MonitoringService monitoring;

  /**
   * @param asOf as it stands in an address
   * @param visibleClusters only of these clusters
   * @throws InvalidInputException when it is no moment, or one of which nothing is known
   */
  DashboardState stateAt(String asOf, VisibleClusters visibleClusters) {
    Instant timestamp = TimestampParser.read(AS_OF_FIELD, asOf);
    return toDashboardState(pointInTimeService.fleet(timestamp)).restrictTo(visibleClusters);
  }

  /**
   * One cluster; empty when there was none of that name.
   *
   * @throws InvalidInputException when it is no moment, or one of which nothing is known
   */
  Optional<ClusterStatus> clusterAt(String name, String asOf) {
    Instant timestamp = TimestampParser.read(AS_OF_FIELD, asOf);
    return pointInTimeService.cluster(name, timestamp).map(PastDashboardStateService::status);
  }

  private DashboardState toDashboardState(PastFleet fleet) {
    return new DashboardState(
        monitoring.instanceName(),
        List.of(),
        fleet.clusters().stream().map(PastDashboardStateService::status).toList(),
        fleet.regions(),
        fleet.incidents(),
        fleet.events(),
        List.of(),
        List.of(),
        List.of());
  }

  /** A cluster of the past in the shape of one of the present. */
  public static ClusterStatus status(PastCluster cluster) {
    return new ClusterStatus(
        cluster.id(),
        cluster.name(),
        cluster.term(),
        cluster.primary(),
        new ClusterStatus.Meaning(cluster.diagnosis(), describeEvidence(cluster)),
        cluster.paused(),
        cluster.tags(),
        cluster.since(),
        cluster.nodes().stream().map(PastDashboardStateService::toNodeStatus).toList(),
        null,
        null,
        null);
  }

  private static String describeEvidence(PastCluster cluster) {
    return cluster.monitored()
        ? cluster.evidence()
        : "not monitored at that time; last seen at %s: %s"
            .formatted(cluster.changedAt(), cluster.evidence());
  }

  private static NodeStatus toNodeStatus(PastNode node) {
    SampledMetrics sampledMetrics = node.numbers();
    return new NodeStatus(
        node.id(),
        node.name(),
        node.region(),
        node.role(),
        node.state(),
        node.state().isStreaming(node.syncState() != null),
        node.detail(),
        node.timeline(),
        null,
        null,
        null,
        null,
        null,
        node.syncState(),
        sampledMetrics == null || isPrimary(node) ? null : sampledMetrics.lagBytes(),
        sampledMetrics == null || isPrimary(node) ? null : sampledMetrics.lagMs(),
        sampledMetrics == null ? null : sampledMetrics.roundTripMs(),
        sampledMetrics == null || sampledMetrics.roundTripMs() == null ? null : sampledMetrics.at(),
        node.since(),
        null,
        null,
        null,
        null);
  }

  private static boolean isPrimary(PastNode node) {
    return node.state() == NodeState.PRIMARY;
  }
}
