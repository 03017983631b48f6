package org.failoverdashboard.core.supervise.orders;

import java.util.Map;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.FailoverManager;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** The client for clusters that Patroni or CloudNativePG manages. */
public interface PatroniClient {
  /** Manages no cluster. */
  PatroniClient NONE =
      new PatroniClient() {
        @Override
        public boolean manages(ClusterId cluster) {
          return false;
        }

        @Override
        public PatroniCluster status(Cluster cluster) {
          return PatroniCluster.unresponsive("no Patroni API is configured");
        }

        @Override
        public PatroniResponse changeLeader(
            Cluster cluster, DecisionOutcome wanted, PatroniCluster known, @Nullable Node target) {
          return new PatroniResponse(false, false, "no Patroni API is configured");
        }
      };

  /**
   * Patroni's response.
   *
   * @param begun false if Patroni refused and changed nothing
   * @param words Patroni's message
   * @param pending whether the primary can still change, so that only the servers show the result
   */
  record PatroniResponse(boolean done, boolean begun, String words, boolean pending) {
    /** Creates a final response. */
    public PatroniResponse(boolean done, boolean begun, String words) {
      this(done, begun, words, false);
    }

    /** Creates the response to a request that may still be running. */
    public static PatroniResponse inProgress(String words) {
      return new PatroniResponse(false, true, words, true);
    }
  }

  /** Returns whether a manager is configured for the cluster. */
  boolean manages(ClusterId cluster);

  /** Returns the manager of a cluster that has one. */
  default FailoverManager manager(ClusterId cluster) {
    return FailoverManager.PATRONI;
  }

  /** Reads the members' status. */
  PatroniCluster status(Cluster cluster) throws InterruptedException;

  /**
   * Requests a change of leader and waits for it, for about 30 s at most.
   *
   * @param wanted SWITCH_OVER or FAIL_OVER
   * @param known the members' status; naming its leader prevents a duplicate switchover
   * @param target null to let Patroni choose
   */
  PatroniResponse changeLeader(
      Cluster cluster, DecisionOutcome wanted, PatroniCluster known, @Nullable Node target)
      throws InterruptedException;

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
  default PatroniResponse patchConfig(
      Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    return new PatroniResponse(false, false, "this client cannot change Patroni's configuration");
  }
}
