package org.failoverdashboard.failover.internal.servers;

import java.util.Map;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Sends each call to the client of the cluster's failover manager. */
public final class ManagerRouter implements ManagerClient {
  private final ManagerClient patroni;
  private final ManagerClient cloudNativePg;

  public ManagerRouter(ManagerClient patroni, ManagerClient cloudNativePg) {
    this.patroni = patroni;
    this.cloudNativePg = cloudNativePg;
  }

  private ManagerClient of(ClusterId cluster) {
    return cloudNativePg.manages(cluster) ? cloudNativePg : patroni;
  }

  @Override
  public boolean manages(ClusterId cluster) {
    return of(cluster).manages(cluster);
  }

  @Override
  public FailoverManager manager(ClusterId cluster) {
    return of(cluster).manager(cluster);
  }

  @Override
  public ManagerStatus status(Cluster cluster) throws InterruptedException {
    return of(cluster.id()).status(cluster);
  }

  @Override
  public ManagerResponse changeLeader(
      Cluster cluster, DecisionOutcome wanted, ManagerStatus known, @Nullable Node target)
      throws InterruptedException {
    return of(cluster.id()).changeLeader(cluster, wanted, known, target);
  }

  @Override
  public Map<String, Object> config(Cluster cluster) throws InterruptedException {
    return of(cluster.id()).config(cluster);
  }

  @Override
  public ManagerResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    return of(cluster.id()).patchConfig(cluster, first, config);
  }
}
