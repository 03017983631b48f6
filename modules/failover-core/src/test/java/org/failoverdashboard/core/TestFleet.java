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
  private static final long LOST = TestCluster.NOW - Duration.ofSeconds(2).toNanos();

  private final List<Region> regions = new ArrayList<>();
  private final List<List<String>> clusters = new ArrayList<>();
  private final List<String> longGone = new ArrayList<>();
  private final List<String> lost = new ArrayList<>();
  private final List<String> unasked = new ArrayList<>();
  private final List<Integer> streaming = new ArrayList<>();
  private final List<Integer> heard = new ArrayList<>();
  private final List<Integer> failing = new ArrayList<>();
  private final List<Integer> maintenance = new ArrayList<>();
  private final List<Integer> paused = new ArrayList<>();
  private Policy policy = Policy.FASTEST;

  /** So many clusters, no two of which have a region in common. */
  public static TestFleet scattered(int count) {
    TestFleet fleet = new TestFleet();
    for (int i = 0; i < count; i++) {
      fleet.clusters(1, "region-" + i, "other-" + i);
    }
    return fleet;
  }

  public TestFleet clusters(int count, String... over) {
    for (int i = 0; i < count; i++) {
      clusters.add(List.of(over));
    }
    return this;
  }

  public TestFleet domain(String name, String... codes) {
    for (String code : codes) {
      regions.add(new Region(code, code, 0, 0, name, List.of(), 1));
    }
    return this;
  }

  /** Nothing there answers any more. */
  public TestFleet lost(String... codes) {
    lost.addAll(List.of(codes));
    return this;
  }

  /** The primary of that cluster does not answer any more. */
  public TestFleet failing(int... numbers) {
    for (int number : numbers) {
      failing.add(number);
    }
    return this;
  }

  /** Puts the primaries of these clusters in maintenance. */
  public TestFleet maintenance(Integer... numbers) {
    maintenance.addAll(List.of(numbers));
    return this;
  }

  public TestFleet paused(int number) {
    paused.add(number);
    return this;
  }

  /** Nothing there has answered for an hour. */
  public TestFleet longGone(String code) {
    longGone.add(code);
    return this;
  }

  /** The region was last probed before the outage. */
  public TestFleet unasked(String code) {
    unasked.add(code);
    return this;
  }

  /** Sets the probe interval. */
  public TestFleet askedEvery(long milliseconds) {
    policy = policy.with(PolicyField.PROBE_INTERVAL_MS, milliseconds);
    return this;
  }

  /** Sets the silence limit. */
  public TestFleet silenceLimit(long milliseconds) {
    policy = policy.with(PolicyField.SILENCE_LIMIT_MS, milliseconds);
    return this;
  }

  /** The standbys of that cluster have not noticed yet that they hear nothing. */
  public TestFleet streaming(int number) {
    streaming.add(number);
    return this;
  }

  /** The standbys of that cluster go on hearing its primary. */
  public TestFleet heard(int number) {
    heard.add(number);
    return streaming(number);
  }

  public RegionOutageDetector view() {
    return RegionOutageDetector.of(seen(), regions);
  }

  public List<ClusterObserved> seen() {
    List<ClusterObserved> all = new ArrayList<>();
    for (int i = 0; i < clusters.size(); i++) {
      all.add(cluster(i, clusters.get(i)));
    }
    return all;
  }

  private ClusterObserved cluster(int number, List<String> over) {
    List<NodeObservations> nodes = new ArrayList<>();
    for (int i = 0; i < over.size(); i++) {
      boolean fails = i == 0 && failing.contains(number);
      nodes.add(node(number, i, over.get(i), fails));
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
            paused.contains(number),
            1);
    Kind kind =
        nodes.getFirst().current().isPresent()
            ? Kind.HEALTHY
            : streaming.contains(number) ? Kind.PRIMARY_UNREACHABLE : Kind.PRIMARY_DEAD;
    ClusterObservations seen = new ClusterObservations(cluster, nodes);
    if (heard.contains(number)) {
      for (NodeObservations standby : seen.others()) {
        seen = seen.withStreaming(standby.node().id(), primary.address(), TestCluster.NOW - 1);
      }
    }
    return new ClusterObserved(seen, new Diagnosis(kind, primary.id(), "as the test says"));
  }

  private NodeObservations node(int cluster, int number, String region, boolean fails) {
    String name = "cluster-" + cluster + "-" + number;
    HostPort address = new HostPort(name, 5432);
    NodeId id = new NodeId(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    boolean worked = number == 0 && maintenance.contains(cluster);
    Node node = new Node(id, name, region, address, address, Promotion.ALLOWED, 0, worked);
    ServerState state = state(number == 0 ? "alpha" : "beta");
    long hourAgo = TestCluster.NOW - Duration.ofHours(1).toNanos();
    NodeObservations seen =
        NodeObservations.none(node)
            .after(saw(node, new ProbeResult.Answered(state), hourAgo))
            .after(
                longGone.contains(region)
                    ? saw(node, silent(), hourAgo + 1)
                    : saw(node, new ProbeResult.Answered(state), LOST - 1));
    if (longGone.contains(region) || unasked.contains(region)) {
      return seen;
    }
    if (fails || lost.contains(region)) {
      return seen.after(saw(node, silent(), LOST));
    }
    long lately = TestCluster.NOW - 1;
    return seen.after(saw(node, new ProbeResult.Answered(state), lately));
  }

  private static ServerState state(String like) {
    return TestCluster.healthy().receivesNothing("beta", 1000).observations().nodes().stream()
        .filter(seen -> seen.node().name().equals(like))
        .findFirst()
        .flatMap(NodeObservations::current)
        .orElseThrow();
  }

  private static ProbeResult silent() {
    return new ProbeResult.Failed(FailureKind.TIMED_OUT, "silent");
  }

  private static Observation saw(Node node, ProbeResult result, long atNanos) {
    return new Observation(node.id(), "here", Instant.EPOCH, atNanos, result);
  }
}
