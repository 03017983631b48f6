package org.failoverdashboard.bench.servers;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;

/** A cluster of one node, the published primary, on which a write is tried five times a second. */
final class OneNode extends FixedInventory {
  static final String CLUSTER = "alone";

  OneNode(HostPort address) {
    super(cluster(address));
  }

  private static Cluster cluster(HostPort address) {
    NodeId id = new NodeId(new UUID(0, 1));
    Node node = new Node(id, "node", "here", address, address, Promotion.ALLOWED, 0, false);
    return new Cluster(
        new ClusterId(new UUID(0, 2)), CLUSTER, policy(), List.of(node), 1, id, false, 1);
  }

  private static Policy policy() {
    return Policy.DEFAULT
        .with(PolicyField.SILENCE_LIMIT_MS, 3_000)
        .with(PolicyField.PROBE_INTERVAL_MS, 20)
        .with(PolicyField.WRITE_PROBE_INTERVAL_MS, 200);
  }

  @Override
  public Credentials credentials(NodeId node) {
    return new Credentials("postgres", NodeServers.PASSWORD, "postgres");
  }
}
