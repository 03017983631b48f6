package org.failoverdashboard.monitoring.internal;

import java.util.List;
import org.failoverdashboard.common.network.ServerTls;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;

/** The inventory of one lab cluster whose first node is the published primary. */
final class LabInventory extends FixedInventory {
  private volatile Policy policy;
  private volatile boolean paused;
  private volatile Credentials credentials;
  private volatile ServerTls tls = ServerTls.PREFERRED;

  LabInventory(LabCluster lab, Policy policy) {
    super(
        NodeFixtures.cluster(
            new ClusterId(NodeFixtures.id(lab.name())), lab, policy, lab.nodes().getFirst()));
    this.credentials = lab.dashboardRole();
    this.policy = policy;
  }

  @Override
  public List<Cluster> clusters() {
    Cluster it = super.clusters().getFirst();
    return List.of(
        new Cluster(
            it.id(), it.name(), policy, it.nodes(), it.term(), it.primary(), paused, it.version()));
  }

  void pause() {
    paused = true;
  }

  void setPolicy(Policy other) {
    policy = other;
  }

  Cluster cluster() {
    return clusters().getFirst();
  }

  void setCredentials(Credentials other) {
    credentials = other;
  }

  void setTls(ServerTls other) {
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
}
