package org.failoverdashboard.core.plan;

import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.domain.SwitchoverPlan;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * What one switchover uses besides its claim.
 *
 * @param overrides the rules that the operator has overridden
 * @param distantFollowers whether the target's commits will wait for a standby on a long link
 */
public record SwitchoverOptions(
    SwitchoverPlan plan,
    Set<String> overrides,
    PauseLimit pauseLimit,
    boolean distantFollowers,
    SlotHandover slots,
    PrimaryShutdown shutdown,
    Environment environment) {
  /** The hosts, poolers and monitoring of the cluster. */
  public interface Environment {
    Environment NONE = new Environment() {};

    /** Returns why the preparation must end, such as a failed primary. Does not block. */
    default Optional<String> interruption() {
      return Optional.empty();
    }

    /** Tries the standby's replication login from its host, if possible, and returns the error. */
    default Optional<String> loginError(Node standby, Node source) throws InterruptedException {
      return Optional.empty();
    }

    /** Holds back the clients of the poolers. */
    default void pauseClients() throws NodeOperationException, InterruptedException {}

    default void resumeClients() {}
  }

  /** Creates the options for a cluster without host access, poolers or logical slots. */
  public SwitchoverOptions(SwitchoverPlan plan) {
    this(
        plan,
        Set.of(),
        PauseLimit.DEFAULT,
        false,
        SlotHandover.NONE,
        PrimaryShutdown.NONE,
        Environment.NONE);
  }

  SwitchoverOptions withNodesOf(Cluster cluster) {
    return new SwitchoverOptions(
        plan.withNodesOf(cluster),
        overrides,
        pauseLimit,
        distantFollowers,
        slots,
        shutdown,
        environment);
  }

  boolean acceptsLongPause() {
    return pauseLimit.equals(PauseLimit.NONE);
  }

  boolean acceptsUnreadyTarget() {
    return overrides.contains(SwitchoverRules.NOT_READY_RULE);
  }
}
