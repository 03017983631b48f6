package org.failoverdashboard.monitoring;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Builds the observations of a test cluster over time. Times are milliseconds on a monotonic clock
 * with an arbitrary negative origin.
 */
public final class ObservationScenario {
  private static final long ORIGIN_NANOS = -1_234_567_890_123L;

  private ClusterObservations observations;
  private long nowMs;

  private ObservationScenario(Cluster cluster) {
    this.observations =
        new ClusterObservations(
            cluster, cluster.nodes().stream().map(NodeObservations::none).toList());
  }

  /** A cluster of these nodes; the first is the published primary. Nothing was seen yet. */
  public static ObservationScenario withNodes(String... names) {
    return new ObservationScenario(cluster(names));
  }

  /** A cluster of which every node was seen healthy at 0 ms. */
  public static ObservationScenario healthy(String... names) {
    ObservationScenario observationScenario =
        withNodes(names).responds(names[0], ServerStates.primary("0/1000"));
    for (String standby : Arrays.asList(names).subList(1, names.length)) {
      observationScenario.responds(standby, ServerStates.standbyOf(names[0], "0/1000"));
    }
    return observationScenario;
  }

  public static Cluster cluster(String... names) {
    return new Cluster(
        new ClusterId(id("cluster")),
        "orders",
        Policy.FASTEST,
        Arrays.stream(names).map(ObservationScenario::node).toList(),
        1,
        new NodeId(id(names[0])),
        false,
        1);
  }

  static Node node(String name) {
    return new Node(
        new NodeId(id(name)),
        name,
        "region-" + name,
        new HostPort(name, 5432),
        replicationAddress(name),
        Promotion.ALLOWED,
        0,
        false);
  }

  static HostPort replicationAddress(String name) {
    return new HostPort(name, 5433);
  }

  public ObservationScenario at(long millis) {
    nowMs = millis;
    return this;
  }

  public ObservationScenario responds(String name, ServerState state) {
    return recordProbe(name, new ProbeResult.Answered(state));
  }

  public ObservationScenario fails(String name, FailureKind kind) {
    return recordProbe(name, new ProbeResult.Failed(kind, kind.name()));
  }

  /** Records the result of a test write. */
  public ObservationScenario withWriteCheck(String name, WriteCheck.Result result) {
    observations =
        observations.withWriteCheck(new NodeId(id(name)), new WriteCheck(nowNanos(), result));
    return this;
  }

  /** Records the node as a former primary. */
  public ObservationScenario withFormerPrimary(String name) {
    observations = observations.withFormerPrimaries(Set.of(new NodeId(id(name))));
    return this;
  }

  /** Records that a failover saw the standby streaming from the given node. */
  public ObservationScenario withStreaming(String standby, String from) {
    observations =
        observations.withStreaming(new NodeId(id(standby)), replicationAddress(from), nowNanos());
    return this;
  }

  public ObservationScenario withPolicy(Policy policy) {
    return withCluster(observations.cluster().with(policy));
  }

  /** The inventory changes. */
  public ObservationScenario withCluster(Cluster newCluster) {
    observations = observations.with(newCluster);
    return this;
  }

  /** No primary is published any more. */
  public ObservationScenario withoutPrimary() {
    return withPrimary(null);
  }

  public ObservationScenario withPrimary(@Nullable String name) {
    return withCluster(
        observations.cluster().withTerm(2, name == null ? null : new NodeId(id(name))));
  }

  public ObservationScenario paused() {
    Cluster cluster = observations.cluster();
    return withCluster(
        new Cluster(
            cluster.id(),
            cluster.name(),
            cluster.policy(),
            cluster.nodes(),
            1,
            cluster.primary(),
            true,
            cluster.version()));
  }

  public ObservationScenario inMaintenance(String name) {
    return withCluster(observations.cluster().withNodesInMaintenance(Set.of(new NodeId(id(name)))));
  }

  public ClusterObservations observations() {
    return observations;
  }

  public NodeObservations observations(String name) {
    return observations.node(new NodeId(id(name))).orElseThrow();
  }

  public Diagnosis diagnosis() {
    return ClusterDiagnoser.diagnose(observations, nowNanos());
  }

  /** Returns the cluster's view, without its nodes. */
  public ClusterView view() {
    Cluster it = observations.cluster();
    return new ClusterView(
        it.id(),
        it.name(),
        it.term(),
        it.primary(),
        diagnosis(),
        it.paused(),
        List.of(),
        List.of(),
        now());
  }

  public long nowNanos() {
    return toNanos(nowMs);
  }

  public Instant now() {
    return Instant.EPOCH.plusMillis(nowMs);
  }

  public static long toNanos(long millis) {
    return ORIGIN_NANOS + Duration.ofMillis(millis).toNanos();
  }

  private ObservationScenario recordProbe(String name, ProbeResult result) {
    observations =
        observations.after(
            new Observation(new NodeId(id(name)), "test", now(), nowNanos(), result));
    return this;
  }

  private static UUID id(String name) {
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }
}
