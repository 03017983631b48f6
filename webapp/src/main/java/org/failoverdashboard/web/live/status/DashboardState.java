package org.failoverdashboard.web.live.status;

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
 * @param observer this instance's name
 * @param observers all instances, this one first
 * @param incidents newest first
 * @param events newest first
 * @param simulations running ones, newest first
 * @param handsOff paused clusters and nodes in maintenance
 */
public record DashboardState(
    String observer,
    List<ObserverStatus> observers,
    List<ClusterStatus> clusters,
    List<Region> regions,
    List<Incident> incidents,
    List<DomainEvent> events,
    List<Degraded> degraded,
    List<SimulationItem> simulations,
    List<HandsOffItem> handsOff) {
  public DashboardState {
    observers = List.copyOf(observers);
    clusters = List.copyOf(clusters);
    regions = List.copyOf(regions);
    incidents = List.copyOf(incidents);
    events = List.copyOf(events);
    degraded = List.copyOf(degraded);
    simulations = List.copyOf(simulations);
    handsOff = List.copyOf(handsOff);
  }

  /** This picture with only what is of visible clusters. */
  DashboardState seenBy(VisibleClusters visibleClusters) {
    if (visibleClusters.everything()) {
      return this;
    }
    List<ClusterStatus> shown =
        clusters.stream().filter(cluster -> visibleClusters.sees(cluster.name())).toList();
    Set<String> places =
        shown.stream()
            .flatMap(cluster -> cluster.nodes().stream())
            .map(NodeStatus::region)
            .collect(Collectors.toUnmodifiableSet());
    return new DashboardState(
        observer,
        observers.stream().map(one -> one.seenBy(visibleClusters)).toList(),
        shown,
        regions.stream().filter(region -> places.contains(region.code())).toList(),
        incidents.stream().filter(incident -> visibleClusters.sees(incident.cluster())).toList(),
        events.stream().filter(visibleClusters::sees).toList(),
        degraded,
        simulations.stream().flatMap(one -> one.seenBy(visibleClusters).stream()).toList(),
        handsOff.stream().filter(one -> visibleClusters.sees(one.cluster())).toList());
  }

  /** This picture with so many events and incidents at most, and all open incidents. */
  DashboardState newest(int mostIncidents, int mostEvents) {
    return new DashboardState(
        observer,
        observers,
        clusters,
        regions,
        IntStream.range(0, incidents.size())
            .filter(at -> at < mostIncidents || incidents.get(at).open())
            .mapToObj(incidents::get)
            .toList(),
        events.stream().limit(mostEvents).toList(),
        degraded,
        simulations,
        handsOff);
  }

  /**
   * A paused cluster or a node in maintenance.
   *
   * @param node null if the whole cluster is paused
   * @param by who requested it; null, like the following fields, if it came from an inventory
   *     document
   * @param until when it expires; null if it must be ended manually
   */
  public record HandsOffItem(
      String cluster,
      @Nullable String node,
      @Nullable Actor by,
      @Nullable Instant since,
      @Nullable String reason,
      @Nullable Instant until) {

    /** Of these clusters, each followed by its nodes. */
    static List<HandsOffItem> of(List<Cluster> clusters) {
      return clusters.stream().flatMap(HandsOffItem::of).toList();
    }

    private static Stream<HandsOffItem> of(Cluster cluster) {
      Stream<HandsOffItem> paused =
          cluster.paused() ? Stream.of(of(cluster, null, cluster.pausedBy())) : Stream.empty();
      return Stream.concat(
          paused,
          cluster.nodes().stream()
              .filter(Node::maintenance)
              .map(node -> of(cluster, node.name(), node.maintainedBy())));
    }

    private static HandsOffItem of(
        Cluster cluster, @Nullable String node, @Nullable Suspension said) {
      return said == null
          ? new HandsOffItem(cluster.name(), node, null, null, null, null)
          : new HandsOffItem(
              cluster.name(), node, said.by(), said.since(), said.reason(), said.until());
    }
  }

  /**
   * A component that is unavailable or blocked.
   *
   * @param part {@code control_database}, {@code redis}, {@code failover}, {@code storm_brake} or
   *     {@code history}
   * @param reason the impact, for display
   */
  public record Degraded(String part, String reason) {}
}
