package org.failoverdashboard.failover.internal.servers;

import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.Map;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.internal.kubernetes.CloudNativePgClient;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Sends each call to the client of the cluster's failover manager. */
@SingletonBean
public final class ManagerRouter implements ManagerClient {
  private final PatroniRestClient patroni;
  private final ManagerClient cloudNativePgClient;

  @Inject
  public ManagerRouter(PatroniRestClient patroni, CloudNativePgClient cloudNativePg) {
    this.patroni = patroni;
    this.cloudNativePgClient = cloudNativePg;
  }

  /**
   * Pauses or resumes Patroni too, if it manages the cluster.
   *
   * @throws InventoryConflictException with Patroni's message if that fails
   */
  void onPauseRequested(@Observes InventoryEditor.PauseRequested request)
      throws InterruptedException {
    Cluster cluster = request.cluster();
    if (!patroni.manages(cluster.id())) {
      return;
    }
    ManagerResponse response = patroni.pause(cluster, request.paused());
    if (!response.done()) {
      throw new InventoryConflictException(
          "",
          "Patroni was not %s: %s. If Patroni no longer manages %s, clear the cluster's patroni field first."
              .formatted(
                  request.paused() ? "paused" : "resumed", response.words(), cluster.name()));
    }
  }

  private ManagerClient clientFor(ClusterId cluster) {
    return cloudNativePgClient.manages(cluster) ? cloudNativePgClient : patroni;
  }

  @Override
  public boolean manages(ClusterId cluster) {
    return clientFor(cluster).manages(cluster);
  }

  @Override
  public FailoverManager manager(ClusterId cluster) {
    return clientFor(cluster).manager(cluster);
  }

  @Override
  public ManagerStatus status(Cluster cluster) throws InterruptedException {
    return clientFor(cluster.id()).status(cluster);
  }

  @Override
  public ManagerResponse changeLeader(
      Cluster cluster,
      DecisionOutcome requestedOutcome,
      ManagerStatus knownStatus,
      @Nullable Node target)
      throws InterruptedException {
    return clientFor(cluster.id()).changeLeader(cluster, requestedOutcome, knownStatus, target);
  }

  @Override
  public Map<String, Object> config(Cluster cluster) throws InterruptedException {
    return clientFor(cluster.id()).config(cluster);
  }

  @Override
  public ManagerResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    return clientFor(cluster.id()).patchConfig(cluster, first, config);
  }
}
