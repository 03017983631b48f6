package org.failoverdashboard.monitoring.domain.links;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Decides whether moving a primary would speed up its commits. The advice to operators and the
 * automatic evacuation both follow it.
 */
public record EvacuationAdvisor(
    NetworkMeasurements network, Map<ClusterId, CommitLatency> commits) {
  /** Allows for the variation of a steady load. */
  private static final double REDUCED_BANDWIDTH = 0.9;

  /** A load that has grown by this factor can itself delay the probes. */
  private static final double GROWN_LOAD = 1.5;

  /** The most urgent comes first. */
  enum Verdict {
    HELPS,
    NO_DESTINATION,
    LOAD_EXCEEDS_BANDWIDTH,
    COMMITS_UNKNOWN,
    COMMITS_NORMAL
  }

  /** See {@link org.failoverdashboard.monitoring.api.links.LinkHealth#isHealthyDestination}. */
  public boolean recommends(ClusterObservations cluster, FaultLocation target, String region) {
    return cluster.others().stream()
            .anyMatch(it ->
                FaultLocation.node(cluster.cluster(), it.node()).equals(target)
                    && isHealthy(cluster, it, region))
        && verdict(cluster, region) == Verdict.HELPS;
  }

  /** Judges a cluster whose primary runs in the degraded region. */
  Verdict verdict(ClusterObservations cluster, String region) {
    CommitLatency latency = commits.get(cluster.cluster().id());
    if (latency == null) {
      return Verdict.COMMITS_UNKNOWN;
    }
    if (!latency.isSlow()) {
      return Verdict.COMMITS_NORMAL;
    }
    if (loadExceedsBandwidth(region)) {
      return Verdict.LOAD_EXCEEDS_BANDWIDTH;
    }
    List<NodeObservations> healthy =
        cluster.others().stream().filter(it -> isHealthy(cluster, it, region)).toList();
    // With fewer nodes outside the region, commits would still wait for a standby inside it.
    return healthy.size() > cluster.primary().map(CommitSampler::requiredStandbys).orElse(0)
            && healthy.stream()
                .anyMatch(it ->
                    it.node().promotion().mayBecomePrimary()
                        && !cluster.cluster().needsApproval(it.node()))
        ? Verdict.HELPS
        : Verdict.NO_DESTINATION;
  }

  /** A single timeout does not count, because this instance may probe from the degraded region. */
  private boolean isHealthy(ClusterObservations cluster, NodeObservations standby, String region) {
    Node node = standby.node();
    return !node.region().equals(region)
        && !node.maintenance()
        && standby.lastKnown().filter(ServerState::inRecovery).isPresent()
        && standby
            .failure()
            .filter(it -> !ClusterSampler.NETWORK_FAILURES.contains(it.kind()))
            .isEmpty()
        && network.isHealthyDestination(FaultLocation.node(cluster.cluster(), node), region);
  }

  /** If the region sends as much as before, its load has grown, and the load would move too. */
  private boolean loadExceedsBandwidth(String region) {
    List<StreamThroughput> outgoing =
        network.streams().stream()
            .filter(it ->
                it.state() != LinkState.UNKNOWN
                    && it.from().equals(region)
                    && !it.to().equals(region))
            .toList();
    boolean probesAreSlow =
        network.all().stream()
            .anyMatch(it ->
                it.instance() != null
                    && it.isReliable()
                    && it.state() == LinkState.DEGRADED
                    && it.tests(FaultLocation.region(region)));
    double earlier = StreamThroughput.sum(outgoing, StreamThroughput::earlierRate);
    boolean loadHasGrown =
        earlier > 0
            && StreamThroughput.sum(outgoing, StreamThroughput::walRate) > GROWN_LOAD * earlier;
    return (loadHasGrown || !probesAreSlow)
        && outgoing.stream().anyMatch(it -> it.state().isAbnormal())
        && StreamThroughput.sum(outgoing, StreamThroughput::deliveredRate)
            >= REDUCED_BANDWIDTH * earlier;
  }
}
