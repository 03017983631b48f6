package org.failoverdashboard.monitoring.internal;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.fixture.FixedInventory;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.network.ServerTls;
import org.failoverdashboard.regions.api.policy.Policy;

/** The inventory of one lab cluster whose first node is the published primary. */
final class LabInventory extends FixedInventory {
  private volatile Credentials credentials;
  private volatile ServerTls tls = ServerTls.WHERE_OFFERED;

  LabInventory(LabCluster lab, Policy policy) {
    super(cluster(lab, policy));
    this.credentials = lab.observer();
  }

  private static Cluster cluster(LabCluster lab, Policy policy) {
    List<Node> nodes = lab.nodes().stream().map(LabInventory::node).toList();
    return new Cluster(
        new ClusterId(id(lab.name())),
        lab.name(),
        policy,
        nodes,
        1,
        nodes.getFirst().id(),
        false,
        1);
  }

  Cluster cluster() {
    return clusters().getFirst();
  }

  void signInAs(Credentials other) {
    credentials = other;
  }

  void connectBy(ServerTls other) {
    tls = other;
  }

  @Override
  public ServerTls tls() {
    return tls;
  }

  @Override
  public Credentials credentials(NodeId node) {
    return credentials;
  }

  private static Node node(LabNode node) {
    return new Node(
        new NodeId(id(node.name())),
        node.name(),
        node.region(),
        node.address(),
        node.replicationAddress(),
        Promotion.ALLOWED,
        0,
        false);
  }

  private static UUID id(String name) {
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }
}
