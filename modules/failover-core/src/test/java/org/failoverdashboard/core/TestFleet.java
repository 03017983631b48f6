package org.failoverdashboard.core;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.domain.RegionOutageDetector;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;

/**
 * Builds a multi-region fleet as observed at {@link TestCluster#NOW}, two seconds after an outage
 * began. Each cluster's primary is in its first region.
 */
public final class TestFleet {
  private static final long OUTAGE_START_NANOS = TestCluster.NOW - Duration.ofSeconds(2).toNanos();

  private final List<Region> regions = new ArrayList<>();
  private final List<List<String>> clusters = new ArrayList<>();
  private final List<String> longDownRegions = new ArrayList<>();
  private final List<String> lostRegions = new ArrayList<>();
  private final List<String> unprobedRegions = new ArrayList<>();
  private final List<Integer> streamingClusters = new ArrayList<>();
  private final List<Integer> witnessedClusters = new ArrayList<>();
  private final List<Integer> failingClusters = new ArrayList<>();
  private final List<Integer> maintenanceClusters = new ArrayList<>();
  private final List<Integer> pausedClusters = new ArrayList<>();
  private Policy policy = Policy.FASTEST;

  /** So many clusters, no two of which have a region in common. */
  public static TestFleet scattered(int count) {
    TestFleet fleet = new TestFleet();
    for (int i = 0; i < count; i++) {
      fleet.addClusters(1, "region-" + i, "other-" + i);
    }
    return fleet;
  }

  public TestFleet addClusters(int count, String... regionCodes) {
    for (int i = 0; i < count; i++) {
      clusters.add(List.of(regionCodes));
    }
    return this;
  }

  public TestFleet failureDomain(String name, String... regionCodes) {
    for (String code : regionCodes) {
      regions.add(new Region(code, code, 0, 0, name, List.of(), 1));
    }
    return this;
  }

  /** Nothing there answers any more. */
  public TestFleet loseRegions(String... regionCodes) {
    lostRegions.addAll(List.of(regionCodes));
    return this;
  }

  /** The primary of that cluster does not answer any more. */
  public TestFleet failPrimaries(int... clusterNumbers) {
    for (int number : clusterNumbers) {
      failingClusters.add(number);
    }
    return this;
  }

  /** Puts the primaries of these clusters in maintenance. */
  public TestFleet maintenance(Integer... clusterNumbers) {
    maintenanceClusters.addAll(List.of(clusterNumbers));
    return this;
  }

  public TestFleet paused(int number) {
    pausedClusters.add(number);
    return this;
  }

  /** Nothing there has answered for an hour. */
  public TestFleet downForAnHour(String code) {
    longDownRegions.add(code);
    return this;
  }

  /** The region was last probed before the outage. */
  public TestFleet notProbedSinceOutage(String code) {
    unprobedRegions.add(code);
    return this;
  }

  /** Sets the probe interval. */
  public TestFleet probeInterval(long milliseconds) {
    policy = policy.with(PolicyField.PROBE_INTERVAL_MS, milliseconds);
    return this;
  }

  /** Sets the unresponsive timeout. */
  public TestFleet silenceLimit(long milliseconds) {
    policy = policy.with(PolicyField.SILENCE_LIMIT_MS, milliseconds);
    return this;
  }

  /** The standbys of that cluster have not noticed yet that they hear nothing. */
  public TestFleet stillStreaming(int number) {
    streamingClusters.add(number);
    return this;
  }

  /** Makes the standbys of that cluster keep receiving from its primary. */
  public TestFleet witnessedAlive(int number) {
    witnessedClusters.add(number);
    return stillStreaming(number);
  }

  public RegionOutageDetector outageDetector() {
    return RegionOutageDetector.of(observedClusters(), regions);
  }

  public List<ClusterObserved> observedClusters() {
    List<ClusterObserved> observed = new ArrayList<>();
    for (int i = 0; i < clusters.size(); i++) {
      observed.add(cluster(i, clusters.get(i)));
    }
    return observed;
  }

  private ClusterObserved cluster(int number, List<String> regionCodes) {
    List<NodeObservations> nodes = new ArrayList<>();
    for (int i = 0; i < regionCodes.size(); i++) {
      boolean fails = i == 0 && failingClusters.contains(number);
      nodes.add(node(number, i, regionCodes.get(i), fails));
    }
    Node primary = nodes.getFirst().node();
    Cluster cluster =
        new Cluster(
            new ClusterId(new UUID(0, number)),
            "cluster-" + number,
            policy,
            nodes.stream().map(NodeObservations::node).toList(),
            1,
            primary.id(),
            pausedClusters.contains(number),
            1);
    Kind kind =
        nodes.getFirst().current().isPresent()
            ? Kind.HEALTHY
            : streamingClusters.contains(number) ? Kind.PRIMARY_UNREACHABLE : Kind.PRIMARY_DEAD;
    ClusterObservations observations = new ClusterObservations(cluster, nodes);
    if (witnessedClusters.contains(number)) {
      for (NodeObservations standby : observations.others()) {
        observations =
            observations.withStreaming(standby.node().id(), primary.address(), TestCluster.NOW - 1);
      }
    }
    return new ClusterObserved(observations, new Diagnosis(kind, primary.id(), "as the test says"));
  }

  private NodeObservations node(int cluster, int number, String region, boolean fails) {
    String name = "cluster-" + cluster + "-" + number;
    HostPort address = new HostPort(name, 5432);
    NodeId id = new NodeId(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    boolean inMaintenance = number == 0 && maintenanceClusters.contains(cluster);
    Node node = new Node(id, name, region, address, address, Promotion.ALLOWED, 0, inMaintenance);
    ServerState state = stateOf(number == 0 ? "alpha" : "beta");
    long hourAgo = TestCluster.NOW - Duration.ofHours(1).toNanos();
    NodeObservations observations =
        NodeObservations.none(node)
            .after(observation(node, new ProbeResult.Answered(state), hourAgo))
            .after(
                longDownRegions.contains(region)
                    ? observation(node, timedOut(), hourAgo + 1)
                    : observation(node, new ProbeResult.Answered(state), OUTAGE_START_NANOS - 1));
    if (longDownRegions.contains(region) || unprobedRegions.contains(region)) {
      return observations;
    }
    if (fails || lostRegions.contains(region)) {
      return observations.after(observation(node, timedOut(), OUTAGE_START_NANOS));
    }
    long recentNanos = TestCluster.NOW - 1;
    return observations.after(observation(node, new ProbeResult.Answered(state), recentNanos));
  }

  private static ServerState stateOf(String nodeName) {
    return TestCluster.healthy().receivesNothing("beta", 1000).observations().nodes().stream()
        .filter(observations -> observations.node().name().equals(nodeName))
        .findFirst()
        .flatMap(NodeObservations::current)
        .orElseThrow();
  }

  private static ProbeResult timedOut() {
    return new ProbeResult.Failed(FailureKind.TIMED_OUT, "silent");
  }

  private static Observation observation(Node node, ProbeResult result, long atNanos) {
    return new Observation(node.id(), "here", Instant.EPOCH, atNanos, result);
  }
}
