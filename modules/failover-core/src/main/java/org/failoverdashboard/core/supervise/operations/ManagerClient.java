package org.failoverdashboard.core.supervise.operations;

import java.util.Map;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** The client for clusters that Patroni or CloudNativePG manages. */
public interface ManagerClient {
  /** Manages no cluster. */
  ManagerClient NONE = _ -> false;

  /**
   * The manager's response.
   *
   * @param begun false if it refused and changed nothing
   * @param words its message
   * @param pending whether the primary can still change, so that only the servers show the result
   */
  record ManagerResponse(boolean done, boolean begun, String words, boolean pending) {
    /** Creates a final response. */
    public ManagerResponse(boolean done, boolean started, String message) {
      this(done, started, message, false);
    }

    /** Creates the response to a request that may still be running. */
    public static ManagerResponse inProgress(String message) {
      return new ManagerResponse(false, true, message, true);
    }
  }

  /** Returns whether a manager is configured for the cluster. */
  boolean manages(ClusterId cluster);

  /** Returns the manager of a cluster that has one. */
  default FailoverManager manager(ClusterId cluster) {
    return FailoverManager.PATRONI;
  }

  /** Reads the members' status. */
  default ManagerStatus status(Cluster cluster) throws InterruptedException {
    return ManagerStatus.unresponsive("no Patroni API is configured");
  }

  /**
   * Requests a change of leader and waits for it, for about 30 s at most.
   *
   * @param requestedOutcome SWITCH_OVER or FAIL_OVER
   * @param status the members' status; naming its leader prevents a duplicate switchover
   * @param target null to let Patroni choose
   */
  default ManagerResponse changeLeader(
      Cluster cluster,
      DecisionOutcome requestedOutcome,
      ManagerStatus status,
      @Nullable Node target)
      throws InterruptedException {
    return new ManagerResponse(false, false, "no Patroni API is configured");
  }

  /** Returns the dynamic configuration; empty if no member responds. */
  default Map<String, Object> config(Cluster cluster) throws InterruptedException {
    return Map.of();
  }

  /**
   * Patches Patroni's dynamic configuration, or the CloudNativePG resource.
   *
   * @param first the member to contact first, which applies it before {@code loop_wait}; null for
   *     the published primary
   * @param config the changes; a null value removes a key
   */
  default ManagerResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    return new ManagerResponse(false, false, "this client cannot change Patroni's configuration");
  }
}
