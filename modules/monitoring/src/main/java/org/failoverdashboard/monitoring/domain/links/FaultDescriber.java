package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.FaultScope;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.failoverdashboard.monitoring.api.links.NetworkFault;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.domain.links.FaultLocator.LocatedFault;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/** States a fault's cause, its effect on commits and the recommended action. */
public record FaultDescriber(List<ClusterObservations> clusters, EvacuationAdvisor advisor) {
  /** The texts name no cluster, because users may be allowed to see only some of them. */
  public NetworkFault describe(LocatedFault fault) {
    FaultLocation location = fault.location();
    List<Cluster> affected =
        clusters.stream()
            .map(ClusterObservations::cluster)
            .filter(it ->
                location.scope() == FaultScope.UNKNOWN
                    ? latency(it).anyMatch(CommitLatency::isSlow)
                        && fault.alternatives().stream().anyMatch(suspect -> uses(it, suspect))
                    : uses(it, location))
            .toList();
    return new NetworkFault(
        new Degradation(
            location,
            cause(fault),
            effect(location, affected),
            action(location, affected),
            location.scope() == FaultScope.REGION
                && verdict(location.regions().getFirst()).orElse(null)
                    == EvacuationAdvisor.Verdict.HELPS),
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
    if (location.scope() == FaultScope.INSTANCE && fault.delayed()) {
      return "Instance " + location.name() + " lacks CPU time or pauses, which delays its probes.";
    }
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
        + symptoms(fault)
        + (alternatives.isEmpty() ? "" : " The fault may be at " + alternatives + ".");
  }

  private static String symptoms(LocatedFault fault) {
    List<StreamThroughput> limited = fault.limited();
    String backlog =
        limited.isEmpty()
            ? ""
            : " Its replication streams deliver %s/s of the %s/s of WAL that they must carry, and are up to %s behind."
                .formatted(
                    UnitFormat.bytes(
                        Math.round(StreamThroughput.sum(limited, StreamThroughput::deliveredRate))),
                    UnitFormat.bytes(
                        Math.round(StreamThroughput.sum(limited, StreamThroughput::walRate))),
                    format(
                        limited.stream().mapToDouble(StreamThroughput::lagMs).max().orElseThrow()));
    LinkStatistics worst = fault.worst();
    if (worst == null || (!limited.isEmpty() && !worst.state().isFaulty())) {
      return " lacks bandwidth." + backlog;
    }
    // A full link loses packets, and packet loss limits a stream, so either can be the cause.
    return (limited.isEmpty() ? "" : " lacks bandwidth and") + symptom(worst) + backlog;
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
    // A test write is cancelled at the stall limit, so its real duration is unknown.
    boolean stalled =
        affected.stream()
            .anyMatch(cluster ->
                latency(cluster)
                    .anyMatch(it -> it.p75Ms() >= cluster.policy().writeStallLimit().toMillis()));
    return slow.stream()
        .max(Comparator.comparingDouble(CommitLatency::p75Ms))
        .map(worst ->
            "Commits are slow in %s: %s %s%s."
                .formatted(
                    slow.size() == 1 ? "1 cluster" : slow.size() + " clusters",
                    stalled ? "at least" : "up to",
                    format(worst.p75Ms()),
                    worst.p75Ms() > worst.normal().slowAboveMs()
                        ? ", normally " + format(worst.normal().medianMs())
                        : ""))
        .orElse(
            measured.isEmpty()
                ? "The effect on commits is unknown."
                : "Commits take their normal time on the primaries.");
  }

  private String action(FaultLocation location, List<Cluster> affected) {
    List<FaultLocation> slowPrimaries =
        affected.stream()
            .filter(it -> latency(it).anyMatch(CommitLatency::isSlow))
            .flatMap(cluster ->
                cluster.nodes().stream()
                    .filter(it -> it.id().equals(cluster.primary()))
                    .map(it -> FaultLocation.node(cluster, it)))
            .toList();
    return switch (location.scope()) {
      case REGION -> regionAction(location.regions().getFirst());
      case LINK -> "Check the network between these regions, and do not switch over across it.";
      case NODE ->
          "Check the node's load and network"
              + (slowPrimaries.contains(location) ? ", or switch over to a standby." : ".");
      case INSTANCE -> "Check its load and network.";
      case UNKNOWN ->
          "Check those first. An instance in another region would help to locate the fault.";
    };
  }

  private Optional<EvacuationAdvisor.Verdict> verdict(String region) {
    return clusters.stream()
        .filter(it ->
            it.primary().filter(primary -> primary.node().region().equals(region)).isPresent())
        .map(it -> advisor.verdict(it, region))
        .min(Comparator.naturalOrder());
  }

  private String regionAction(String region) {
    String askProvider = " Ask the region's provider to check the network.";
    return verdict(region)
        .map(verdict ->
            switch (verdict) {
              case HELPS -> "Evacuate " + region + ".";
              case NO_DESTINATION ->
                  "Too few standbys in other regions are measured as healthy for an evacuation to help."
                      + askProvider;
              case LOAD_EXCEEDS_BANDWIDTH ->
                  "Reduce the write load or add bandwidth. No drop in bandwidth was measured, so an evacuation may not help.";
              case COMMITS_UNKNOWN ->
                  "Check the applications' commit times before you move a primary." + askProvider;
              case COMMITS_NORMAL -> "An evacuation would not make commits faster." + askProvider;
            })
        .orElse("No primary runs there." + askProvider);
  }

  private Stream<CommitLatency> latency(Cluster cluster) {
    return Stream.ofNullable(advisor.commits().get(cluster.id()));
  }

  private static String format(double ms) {
    return UnitFormat.time(Duration.ofMillis(Math.max(1, Math.round(ms))));
  }
}
