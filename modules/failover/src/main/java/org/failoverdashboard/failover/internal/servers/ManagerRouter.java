package org.failoverdashboard.failover.internal.servers;

import java.util.Map;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.core.supervise.orders.PatroniClient;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Sends each call to the client of the cluster's failover manager. */
public final class ManagerRouter implements PatroniClient {
  private final PatroniClient patroni;
  private final PatroniClient cloudNativePg;

  public ManagerRouter(PatroniClient patroni, PatroniClient cloudNativePg) {
    this.patroni = patroni;
    this.cloudNativePg = cloudNativePg;
  }

  private PatroniClient of(ClusterId cluster) {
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
  public PatroniCluster status(Cluster cluster) throws InterruptedException {
    return of(cluster.id()).status(cluster);
  }

  @Override
  public PatroniResponse changeLeader(
      Cluster cluster, DecisionOutcome wanted, PatroniCluster known, @Nullable Node target)
      throws InterruptedException {
    return of(cluster.id()).changeLeader(cluster, wanted, known, target);
  }

  @Override
  public Map<String, Object> config(Cluster cluster) throws InterruptedException {
    return of(cluster.id()).config(cluster);
  }

  @Override
  public PatroniResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    return of(cluster.id()).patchConfig(cluster, first, config);
  }
}
