package org.failoverdashboard.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ThreadFactory;
import java.util.stream.IntStream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.failover.internal.servers.JdbcNodeOperations;
import org.failoverdashboard.failover.internal.servers.WalSenderBlocker;
import org.failoverdashboard.fixtures.Eventually;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.internal.MonitoringAssembly;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Fails if a statement of the probe or of a failover changes, and the fake servers do not. */
@Timeout(60)
class FakeClustersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final ThreadFactory THREADS = Thread.ofVirtual().factory();

  private final Time time = new SystemTime();
  private final FakeClusters servers = new FakeClusters(1, Duration.ofMillis(1), time);
  private final List<Node> nodes = IntStream.range(0, 3).mapToObj(this::node).toList();
  private final Cluster cluster =
      new Cluster(
          new ClusterId(new UUID(1, 0)),
          "orders",
          Policy.DEFAULT,
          nodes,
          1,
          nodes.getFirst().id(),
          false,
          0);
  private final MonitoringAssembly monitoring =
      new MonitoringAssembly(
          new FixedInventory(cluster) {
            @Override
            public Credentials credentials(NodeId node) {
              return new Credentials("postgres", NodeServers.PASSWORD, "postgres");
            }
          },
          new FakePostgresTest.Deaf(),
          THREADS,
          "test",
          time);

  @BeforeEach
  void start() {
    servers.listen();
    monitoring.refresh();
  }

  @AfterEach
  void stop() {
    monitoring.stop();
    servers.close();
  }

  @Test
  void probesFindAHealthyCluster() {
    Eventually.holds(
        "the cluster is healthy",
        () ->
            monitoring.liveState().cluster("orders").orElseThrow().diagnosis().kind()
                == Diagnosis.Kind.HEALTHY);
  }

  @Test
  void stepsOfAFailoverLeadToACommit() throws Exception {
    NodeOperations operations =
        new JdbcNodeOperations(
            monitoring.connections(),
            new ObservedNodeState(monitoring.monitors(), cluster.id()),
            new WalSenderBlocker(monitoring.connections(), THREADS),
            time);
    Node successor = nodes.get(1);
    Node standby = nodes.get(2);
    servers.isolatePrimary(0);

    String upstream = operations.upstream(standby).connection();
    operations.detach(standby, TIMEOUT);
    operations.promote(successor, operations.detach(successor, TIMEOUT).position(), TIMEOUT);
    operations.repoint(standby, upstream, successor, 1, TIMEOUT);
    operations.verifyWrite(successor, true, TIMEOUT);

    assertThat(servers.firstCommits(0)).hasSize(1);
  }

  private Node node(int index) {
    HostPort address = servers.address(0, index);
    String name = FakeClusters.NODES.get(index);
    return new Node(
        new NodeId(new UUID(0, index)), name, name, address, address, Promotion.ALLOWED, 0, false);
  }
}
