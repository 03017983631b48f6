package org.failoverdashboard.web.live.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.failoverdashboard.web.live.status.ClusterStatus.NodeStatus;
import org.jspecify.annotations.Nullable;

/**
 * The complete dashboard state at one point in time.
 *
 * @param instance this instance's name
 * @param instances all instances, this one first
 * @param incidents newest first
 * @param events newest first
 * @param simulations running ones, newest first
 * @param suspended paused clusters and nodes in maintenance
 */
public record DashboardState(
    @JsonProperty("observer") String instance,
    @JsonProperty("observers") List<InstanceStatus> instances,
    List<ClusterStatus> clusters,
    List<Region> regions,
    List<Incident> incidents,
    List<DomainEvent> events,
    List<Degraded> degraded,
    List<SimulationItem> simulations,
    @JsonProperty("hands_off") List<SuspendedItem> suspended) {
  public DashboardState {
    instances = List.copyOf(instances);
    clusters = List.copyOf(clusters);
    regions = List.copyOf(regions);
    incidents = List.copyOf(incidents);
    events = List.copyOf(events);
    degraded = List.copyOf(degraded);
    simulations = List.copyOf(simulations);
    suspended = List.copyOf(suspended);
  }

  /** This picture with only what is of visible clusters. */
  DashboardState restrictTo(VisibleClusters visibleClusters) {
    if (visibleClusters.everything()) {
      return this;
    }
    List<ClusterStatus> visibleStatuses =
        clusters.stream().filter(cluster -> visibleClusters.sees(cluster.name())).toList();
    Set<String> regionCodes =
        visibleStatuses.stream()
            .flatMap(cluster -> cluster.nodes().stream())
            .map(NodeStatus::region)
            .collect(Collectors.toUnmodifiableSet());
    return new DashboardState(
        instance,
        instances.stream().map(instance -> instance.restrictTo(visibleClusters)).toList(),
        visibleStatuses,
        regions.stream().filter(region -> regionCodes.contains(region.code())).toList(),
        incidents.stream().filter(incident -> visibleClusters.sees(incident.cluster())).toList(),
        events.stream().filter(visibleClusters::sees).toList(),
        degraded,
        simulations.stream()
            .flatMap(simulation -> simulation.seenBy(visibleClusters).stream())
            .toList(),
        suspended.stream().filter(item -> visibleClusters.sees(item.cluster())).toList());
  }

  /** This picture with so many events and incidents at most, and all open incidents. */
  DashboardState limitHistory(int maxIncidents, int maxEvents) {
    return new DashboardState(
        instance,
        instances,
        clusters,
        regions,
        IntStream.range(0, incidents.size())
            .filter(index -> index < maxIncidents || incidents.get(index).open())
            .mapToObj(incidents::get)
            .toList(),
        events.stream().limit(maxEvents).toList(),
        degraded,
        simulations,
        suspended);
  }

  /**
   * A paused cluster or a node in maintenance.
   *
   * @param node null if the whole cluster is paused
   * @param by who requested it; null, like the following fields, if it came from an inventory
   *     document
   * @param until when it expires; null if it must be ended manually
   */
  public record SuspendedItem(
      String cluster,
      @Nullable String node,
      @Nullable Actor by,
      @Nullable Instant since,
      @Nullable String reason,
      @Nullable Instant until) {

    /** Of these clusters, each followed by its nodes. */
    static List<SuspendedItem> from(List<Cluster> clusters) {
      return clusters.stream().flatMap(SuspendedItem::from).toList();
    }

    private static Stream<SuspendedItem> from(Cluster cluster) {
      Stream<SuspendedItem> pausedItems =
          cluster.paused() ? Stream.of(from(cluster, null, cluster.pausedBy())) : Stream.empty();
      return Stream.concat(
          pausedItems,
          cluster.nodes().stream()
              .filter(Node::maintenance)
              .map(node -> from(cluster, node.name(), node.maintainedBy())));
    }

    private static SuspendedItem from(
        Cluster cluster, @Nullable String node, @Nullable Suspension suspension) {
      return suspension == null
          ? new SuspendedItem(cluster.name(), node, null, null, null, null)
          : new SuspendedItem(
              cluster.name(),
              node,
              suspension.by(),
              suspension.since(),
              suspension.reason(),
              suspension.until());
    }
  }

  /**
   * A component that is unavailable or blocked.
   *
   * @param part {@code control_database}, {@code redis}, {@code failover}, {@code storm_brake},
   *     {@code overload} or {@code history}
   * @param reason the impact, for display
   */
  public record Degraded(String part, String reason) {}
}
