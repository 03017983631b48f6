package org.failoverdashboard.simulation.world;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.simulation.postgres.SynchronousNames;

/**
 * The initial configuration of a simulated cluster. The first node is the primary, and all others
 * stream from it.
 */
public record ClusterSpec(Cluster cluster, SynchronousNames synchronous) {

  /** Of that many nodes, named {@code orders-1} and so on. */
  public static ClusterSpec of(
      String name, int nodeCount, SynchronousNames synchronous, Policy policy) {
    List<Node> nodes =
        IntStream.rangeClosed(1, nodeCount).mapToObj(i -> createNode(name + "-" + i)).toList();
    Cluster cluster =
        new Cluster(
            new ClusterId(id(name)), name, policy, nodes, 1, nodes.getFirst().id(), false, 1);
    return new ClusterSpec(cluster, synchronous);
  }

  private static Node createNode(String name) {
    HostPort address = new HostPort(name, 5432);
    return new Node(
        new NodeId(id(name)),
        name,
        "region-" + name,
        address,
        address,
        Promotion.ALLOWED,
        0,
        false);
  }

  private static UUID id(String name) {
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }

  public List<String> names() {
    return cluster.nodes().stream().map(Node::name).toList();
  }

  /** This cluster with another way of one of its nodes. */
  public ClusterSpec with(String name, boolean maintenance, Promotion promotion) {
    List<Node> nodes =
        cluster.nodes().stream()
            .map(node ->
                node.name().equals(name) ? node.with(promotion).withMaintenance(maintenance) : node)
            .toList();
    return new ClusterSpec(withNodesAndPause(cluster, nodes, cluster.paused()), synchronous);
  }

  /** This cluster with its nodes in these regions, the primary's first. */
  public ClusterSpec over(String... regions) {
    List<Node> nodes =
        IntStream.range(0, regions.length)
            .mapToObj(i -> withRegion(cluster.nodes().get(i), regions[i]))
            .toList();
    return new ClusterSpec(withNodesAndPause(cluster, nodes, cluster.paused()), synchronous);
  }

  private static Node withRegion(Node node, String region) {
    return new Node(
        node.id(),
        node.name(),
        region,
        node.address(),
        node.replicationAddress(),
        node.promotion(),
        node.priority(),
        node.maintenance());
  }

  /** Returns this cluster with its nodes in these failure domains, and approval between them. */
  public ClusterSpec overSites(String... domains) {
    List<Node> nodes =
        IntStream.range(0, domains.length)
            .mapToObj(i -> cluster.nodes().get(i).inDomain(domains[i]))
            .toList();
    return new ClusterSpec(
        cluster.with(nodes).with(cluster.policy().with(PolicyField.OTHER_DOMAINS, "manual")),
        synchronous);
  }

  static Cluster withNodesAndPause(Cluster cluster, List<Node> nodes, boolean paused) {
    return new Cluster(
            cluster.id(),
            cluster.name(),
            cluster.policy(),
            nodes,
            cluster.term(),
            cluster.primary(),
            paused,
            cluster.version() + 1)
        .withLatest(cluster.quorum());
  }

  /** Returns this cluster with managed synchronous replication. */
  public ClusterSpec managed(SynchronousGoal goal, NoStandbyAction action) {
    return new ClusterSpec(
        cluster.with(
            cluster
                .policy()
                .with(PolicyField.SYNCHRONOUS_GOAL, goal)
                .with(PolicyField.ON_NO_STANDBY, action)),
        synchronous);
  }
}
