package org.failoverdashboard.core.supervise.orders;

import java.util.Map;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.PatroniCluster;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Takes orders for the clusters that Patroni fails over, and decides about them itself. */
public interface Patroni {
  /** No cluster is its. */
  Patroni NONE =
      new Patroni() {
        @Override
        public boolean decides(ClusterId cluster) {
          return false;
        }

        @Override
        public PatroniCluster look(Cluster cluster) {
          return PatroniCluster.silent("nobody said where it is");
        }

        @Override
        public Answer order(
            Cluster cluster, Outcome wanted, PatroniCluster known, @Nullable Node target) {
          return new Answer(false, false, "nobody said where it is");
        }
      };

  /**
   * What came of an order.
   *
   * @param begun false where it refused, and touched nothing
   * @param words its own
   */
  record Answer(boolean done, boolean begun, String words) {}

  /** Whether somebody declared where it takes orders for that cluster. */
  boolean decides(ClusterId cluster);

  /** What it says of its members; changes nothing. */
  PatroniCluster look(Cluster cluster) throws InterruptedException;

  /**
   * Returns when it is through, after half a minute or so at the latest.
   *
   * @param wanted SWITCH_OVER or FAIL_OVER
   * @param known what it said of its members; by the leader among them no switchover is carried out
   *     twice
   * @param target who is to lead; null when it is to choose
   */
  Answer order(Cluster cluster, Outcome wanted, PatroniCluster known, @Nullable Node target)
      throws InterruptedException;

  /** Its dynamic configuration; empty where nobody answers. */
  default Map<String, Object> config(Cluster cluster) throws InterruptedException {
    return Map.of();
  }

  /**
   * Changes its dynamic configuration.
   *
   * @param first who is asked first: it acts on that at once, the others within its {@code
   *     loop_wait}; null for the published primary
   * @param config what is changed of it; null takes away
   */
  default Answer change(Cluster cluster, @Nullable Node first, Map<String, @Nullable Object> config)
      throws InterruptedException {
    return new Answer(false, false, "its configuration cannot be changed from here");
  }
}
