package org.failoverdashboard.monitoring.domain.links;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.FaultScope;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.failoverdashboard.monitoring.api.links.RecoveryStatus;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;

/** Looks for measurements that show the recovery of a location. */
public record RecoveryCheck(NetworkMeasurements network, List<ClusterObservations> clusters) {
  /** A path with few samples can have this many slow ones before its state changes. */
  private static final double MAX_BAD_SHARE = 0.25;

  public RecoveryStatus statusOf(FaultLocation location) {
    for (String region : location.regions()) {
      List<NodeObservations> nodes = nodesAt(location, region);
      if (nodes.isEmpty()) {
        return RecoveryStatus.NOT_MEASURED;
      }
      if (nodes.stream().allMatch(it -> it.failure().isPresent())) {
        return RecoveryStatus.NOT_RESPONDING;
      }
    }
    List<LinkStatistics> paths =
        network.all().stream()
            .filter(it -> it.isReliable() || location.regions().isEmpty())
            .flatMap(it -> pathsThrough(location, it))
            .toList();
    if (paths.isEmpty()) {
      return RecoveryStatus.NOT_MEASURED;
    }
    // The outage of another region does not prevent this one's recovery.
    List<LinkStatistics> responding =
        paths.stream().filter(it -> it.state() != LinkState.UNREACHABLE).toList();
    if (responding.isEmpty()) {
      return RecoveryStatus.NOT_RESPONDING;
    }
    List<StreamThroughput> limited =
        network.streams().stream()
            .filter(it ->
                it.awaitsRecovery()
                    && (location.scope() == FaultScope.UNKNOWN
                        || it.locations().contains(location)))
            .toList();
    if (limited.stream().anyMatch(it -> it.state() != LinkState.UNKNOWN)
        || responding.stream()
            .anyMatch(
                it -> it.ongoing() && (it.state().isAbnormal() || it.badShare() > MAX_BAD_SHARE))) {
      return RecoveryStatus.STILL_SLOW;
    }
    return limited.isEmpty() ? RecoveryStatus.RECOVERED : RecoveryStatus.NOT_MEASURED;
  }

  private List<NodeObservations> nodesAt(FaultLocation location, String region) {
    return clusters.stream()
        .filter(it -> it.nodes().size() > 1)
        .flatMap(cluster ->
            cluster.nodes().stream()
                .filter(it ->
                    location.scope() != FaultScope.NODE
                        || FaultLocation.node(cluster.cluster(), it.node()).equals(location)))
        .filter(it -> it.node().region().equals(region) && !it.node().maintenance())
        .toList();
  }

  private static Stream<LinkStatistics> pathsThrough(
      FaultLocation location, Measurement measurement) {
    return location.scope() == FaultScope.UNKNOWN || measurement.tests(location)
        ? Stream.of(measurement.statistics())
        : measurement.outliers().stream()
            .filter(it -> it.node().equals(location))
            .map(Measurement.Outlier::statistics);
  }
}
