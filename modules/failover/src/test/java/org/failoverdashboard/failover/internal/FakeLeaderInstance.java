package org.failoverdashboard.failover.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.internal.instances.JdbcVoteStore;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/** A fake leader instance named {@code here}, with scripted observations. */
@FunctionalInterface
public interface FakeLeaderInstance extends MonitoringService, Leadership {
  @Override
  default Optional<ClusterObserved> cluster(ClusterId id) {
    return all().stream()
        .filter(observed -> observed.observations().cluster().id().equals(id))
        .findFirst();
  }

  @Override
  default Diagnosis diagnosisOf(ClusterObservations observations) {
    return cluster(observations.cluster().id()).orElseThrow().diagnosis();
  }

  @Override
  default void probeNow(ClusterId cluster, Collection<Node> nodes, Duration timeout) {}

  @Override
  default void recordStreaming(ClusterId cluster, NodeId standby, HostPort from) {}

  @Override
  default String instanceName() {
    return "here";
  }

  @Override
  default boolean leading() {
    return true;
  }

  @Override
  default long token() {
    return 1;
  }

  static ClusterObserved observedCluster(
      Cluster cluster, Diagnosis.Kind kind, Function<Node, NodeObservations> observeNode) {
    return new ClusterObserved(
        new ClusterObservations(cluster, cluster.nodes().stream().map(observeNode).toList()),
        new Diagnosis(kind, cluster.primary(), "as the test says"));
  }

  static NodeObservations respondingNode(Node node, ServerState state) {
    return withProbeResult(NodeObservations.none(node), new ProbeResult.Answered(state));
  }

  static NodeObservations withRefusedProbe(NodeObservations before) {
    return withProbeResult(before, new ProbeResult.Failed(FailureKind.REFUSED, "refused"));
  }

  private static NodeObservations withProbeResult(NodeObservations before, ProbeResult result) {
    return before.after(new Observation(before.node().id(), "here", Instant.EPOCH, 0, result));
  }

  /** A primary on the first timeline, or a standby without a receiver. */
  static ServerState state(boolean standby) {
    return state(standby, 1, new Lsn(100), null, false);
  }

  static ServerState state(
      boolean standby,
      int timeline,
      Lsn position,
      ServerState.@Nullable Receiver receiver,
      boolean fenced) {
    return new ServerState(
        standby,
        timeline,
        position,
        position,
        receiver,
        List.of(),
        fenced,
        fenced ? FencingStandbyNames.encode(null, null, OptionalLong.empty()) : "",
        "on",
        false,
        true,
        "db",
        180_006,
        Instant.EPOCH,
        Instant.EPOCH,
        Duration.ZERO,
        null,
        null,
        null,
        null);
  }

  /** What the rules decide from, in the middle of a calm night. */
  static DecisionSnapshot snapshot(ClusterObserved observed, long nowNanos) {
    return new DecisionSnapshot(
        observed.observations(),
        observed.diagnosis(),
        List.of(),
        new DecisionContext(true, true, false, Duration.ofHours(1), null, null, null),
        nowNanos);
  }

  default SnapshotFactory snapshotFactory(
      DataSource database,
      Leadership leadership,
      Supplier<List<Region>> regions,
      EventEmitter emitter,
      Time time) {
    var detector = new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
    var breaker =
        new FailoverCircuitBreaker(detector, regions, leadership, emitter, Actor.user("ann"), time);
    var votes = new JdbcVoteStore(database, Batchers.on(database), "here");
    return new SnapshotFactory(this, new ReadyDatabase(), leadership, votes, breaker, time);
  }

  /** Works in the thread that starts it. */
  static Thread sameThreadRunner(Runnable task) {
    return new Thread() {
      @Override
      public synchronized void start() {
        task.run();
      }
    };
  }
}
