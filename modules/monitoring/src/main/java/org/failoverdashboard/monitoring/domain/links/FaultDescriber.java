package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.FaultScope;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.domain.links.FaultLocator.LocatedFault;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/** States a fault's cause, its effect on commits and the recommended action. */
public record FaultDescriber(List<Cluster> clusters, Map<ClusterId, CommitLatency> commits) {
  /** The texts name no cluster, because users may be allowed to see only some of them. */
  public NetworkFault describe(LocatedFault fault) {
    FaultLocation location = fault.location();
    List<Cluster> affected =
        clusters.stream()
            .filter(it ->
                location.scope() == FaultScope.UNKNOWN
                    ? latency(it).anyMatch(CommitLatency::isSlow)
                        && fault.alternatives().stream().anyMatch(suspect -> uses(it, suspect))
                    : uses(it, location))
            .toList();
    return new NetworkFault(
        new Degradation(
            location, cause(fault), effect(location, affected), action(location, affected)),
        affected.stream().map(Cluster::name).sorted().toList(),
        location.scope() == FaultScope.REGION
            || (location.scope().opensIncident() && fault.alternatives().size() == 1),
        fault.ongoing());
  }

  private static boolean uses(Cluster cluster, FaultLocation location) {
    return switch (location.scope()) {
      case REGION, LINK ->
          cluster.nodes().stream().map(Node::region).toList().containsAll(location.regions());
      case NODE ->
          cluster.nodes().stream().anyMatch(it -> FaultLocation.node(cluster, it).equals(location));
      case INSTANCE, UNKNOWN -> false;
    };
  }

  private static String cause(LocatedFault fault) {
    FaultLocation location = fault.location();
    String subject =
        switch (location.scope()) {
          case REGION -> "Region " + location.regions().getFirst();
          case LINK -> "The link between " + String.join(" and ", location.regions());
          case NODE -> "The network or host of node " + location.name();
          case INSTANCE -> "The network or host of instance " + location.name();
          case UNKNOWN -> "An unknown part of the network";
        };
    String alternatives =
        fault.alternatives().stream()
            .filter(it -> !it.equals(location))
            .map(it ->
                it.scope() == FaultScope.NODE
                    ? "the node in " + it.regions().getFirst()
                    : it.label())
            .collect(Collectors.joining(" or "));
    return subject
        + symptom(fault.worst())
        + (alternatives.isEmpty() ? "" : " The fault may be at " + alternatives + ".");
  }

  private static String symptom(LinkStatistics path) {
    if (path.state() == LinkState.UNREACHABLE) {
      return " is down: no probe gets through.";
    }
    String share =
        " is degraded: %d %% of the probes are slow or fail."
            .formatted(Math.round(100 * path.badShare()));
    return path.p95Ms() == null || path.normalMs() == null
        ? share
        : share
            + " Round trips reach %s, normally %s."
                .formatted(format(path.p95Ms()), format(path.normalMs()));
  }

  private String effect(FaultLocation location, List<Cluster> affected) {
    if (location.scope() == FaultScope.INSTANCE) {
      return "The instance may detect failures late.";
    }
    List<CommitLatency> measured = affected.stream().flatMap(this::latency).toList();
    List<CommitLatency> slow = measured.stream().filter(CommitLatency::isSlow).toList();
    return slow.stream()
        .max(Comparator.comparingDouble(CommitLatency::p75Ms))
        .map(worst ->
            "Commits are slow in %s: up to %s, normally %s."
                .formatted(
                    slow.size() == 1 ? "1 cluster" : slow.size() + " clusters",
                    format(worst.p75Ms()),
                    format(worst.normal().medianMs())))
        .orElse(
            measured.isEmpty()
                ? "No effect on commits was measured."
                : "Commits take their normal time on the primaries.");
  }

  private static String action(FaultLocation location, List<Cluster> affected) {
    List<FaultLocation> primaries =
        affected.stream()
            .flatMap(cluster ->
                cluster.nodes().stream()
                    .filter(it -> it.id().equals(cluster.primary()))
                    .map(it -> FaultLocation.node(cluster, it)))
            .toList();
    return switch (location.scope()) {
      case REGION ->
          primaries.stream().anyMatch(it -> it.regions().equals(location.regions()))
              ? "Evacuate " + location.regions().getFirst() + "."
              : "No primary runs there. Ask the region's provider to check the network.";
      case LINK -> "Check the network between these regions, and do not switch over across it.";
      case NODE ->
          "Check the node's load and network"
              + (primaries.contains(location) ? ", or switch over to a standby." : ".");
      case INSTANCE -> "Check its load and network.";
      case UNKNOWN ->
          "Check those first. An instance in another region would help to locate the fault.";
    };
  }

  private Stream<CommitLatency> latency(Cluster cluster) {
    return Stream.ofNullable(commits.get(cluster.id()));
  }

  private static String format(double ms) {
    return UnitFormat.time(Duration.ofMillis(Math.max(1, Math.round(ms))));
  }
}
