package org.failoverdashboard.core.supervise.orders;

import java.util.Map;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** The client for the REST API of clusters that Patroni manages. */
public interface Patroni {
  /** Manages no cluster. */
  Patroni NONE =
      new Patroni() {
        @Override
        public boolean decides(ClusterId cluster) {
          return false;
        }

        @Override
        public PatroniCluster look(Cluster cluster) {
          return PatroniCluster.silent("no Patroni API is configured");
        }

        @Override
        public Answer order(
            Cluster cluster, Outcome wanted, PatroniCluster known, @Nullable Node target) {
          return new Answer(false, false, "no Patroni API is configured");
        }
      };

  /**
   * Patroni's response.
   *
   * @param begun false if Patroni refused and changed nothing
   * @param words Patroni's message
   */
  record Answer(boolean done, boolean begun, String words) {}

  /** Returns whether a Patroni API is configured for the cluster. */
  boolean decides(ClusterId cluster);

  /** Reads the members' status. */
  PatroniCluster look(Cluster cluster) throws InterruptedException;

  /**
   * Requests a change of leader and waits for it, for about 30 s at most.
   *
   * @param wanted SWITCH_OVER or FAIL_OVER
   * @param known the members' status; naming its leader prevents a duplicate switchover
   * @param target null to let Patroni choose
   */
  Answer order(Cluster cluster, Outcome wanted, PatroniCluster known, @Nullable Node target)
      throws InterruptedException;

  /** Returns the dynamic configuration; empty if no member responds. */
  default Map<String, Object> config(Cluster cluster) throws InterruptedException {
    return Map.of();
  }

  /**
   * Patches the dynamic configuration.
   *
   * @param first the member to contact first, which applies it before {@code loop_wait}; null for
   *     the published primary
   * @param config the changes; a null value removes a key
   */
  default Answer change(Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    return new Answer(false, false, "this client cannot change Patroni's configuration");
  }
}
