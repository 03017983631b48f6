package org.failoverdashboard.failover.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.internal.hosts.FakeHostScript;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.readiness.ReadinessInputs;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.fixtures.ManualTime;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

final class FailoverPredictorTest implements FakeLeaderInstance, NodeConnections {
  private static final ClusterId ID = new ClusterId(new UUID(1, 1));

  private final List<Node> nodes = List.of(node("alpha", 1), node("beta", 2), node("gamma", 3));
  private final ManualTime time = new ManualTime();
  private final EventEmitter emitter = new EventEmitter(_ -> {}, () -> new UUID(0, 7), time);
  private int version;

  @Test
  void verdictAndAllScopesUseTheSameObservations() throws InterruptedException {
    ReadinessMonitor readiness = readinessMonitor();
    readiness.now(ID);

    var result = new FailoverPredictor(this, snapshotFactory(), readiness, null).assessByScope(ID);

    Cluster assessed = result.assessment().explanation().cluster();
    assertThat(result.predictions())
        .map(it -> it.prediction().cluster())
        .containsExactly(assessed, assessed, assessed);
  }

  /** The cluster's version identifies the call that a result is based on. */
  @Override
  public List<ClusterObserved> all() {
    Node primary = nodes.getFirst();
    return List.of(
        FakeLeaderInstance.observedCluster(
            new Cluster(ID, "orders", Policy.FASTEST, nodes, 1, primary.id(), false, ++version),
            Diagnosis.Kind.HEALTHY,
            node ->
                FakeLeaderInstance.respondingNode(
                    node, FakeLeaderInstance.state(!node.equals(primary)))));
  }

  private static Node node(String name, int id) {
    return NodeFixtures.node(new UUID(2, id), name, "region-" + id, new HostPort("127.0.0.1", id));
  }

  private ReadinessMonitor readinessMonitor() {
    return new ReadinessMonitor(
        this,
        this,
        observed -> FakeLeaderInstance.snapshot(observed, time.nanoTime()),
        () -> new DeploymentFacts(true, true, true, null, null),
        _ -> ReadinessInputs.NONE,
        new HostMonitor(new FakeHostScript(), FakeLeaderInstance::sameThreadRunner, time),
        _ -> OwnershipRecord.of(new UUID(0, 9)),
        ManagerClient.NONE,
        (_, _) -> true,
        this,
        emitter,
        _ -> {},
        FakeLeaderInstance::sameThreadRunner,
        time);
  }

  private SnapshotFactory snapshotFactory() {
    return snapshotFactory(new PGSimpleDataSource(), this, List::of, emitter, time);
  }

  @Override
  public <T> T with(Node node, Duration timeout, Work<T> work) throws SQLException {
    return work.on(openReplicationConnection(node));
  }

  @Override
  public <T> T withNewConnection(Node node, Duration timeout, Work<T> work) throws SQLException {
    return with(node, timeout, work);
  }

  @Override
  public <T> T inDatabase(String database, Node node, Duration timeout, Work<T> work)
      throws SQLException {
    return with(node, timeout, work);
  }

  @Override
  public Connection openReplicationConnection(Node node) throws SQLException {
    throw new SQLException("no server runs", "08001");
  }
}
