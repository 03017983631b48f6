package org.failoverdashboard.regions.api.postgres;

import java.util.Objects;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.LossLimit;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.jspecify.annotations.Nullable;

/**
 * What a user chose when enabling synchronous replication.
 *
 * @param goal null for the default
 * @param onNoStandby null for the default
 * @param maxLossBytes the limit of the goal {@code bounded}; null for the policy's, or the default
 */
public record SynchronousChoice(
    @Nullable SynchronousGoal goal,
    @Nullable NoStandbyAction onNoStandby,
    @Nullable Long maxLossBytes) {
  public static final SynchronousChoice DEFAULT = new SynchronousChoice(null, null, null);

  /**
   * Returns the cluster with the resulting policy. Earlier choices are kept. By default commits
   * block without a standby, except across exactly two regions, where the loss of either would
   * block them. A user who names a remote goal must choose: see {@link #requireComplete}.
   *
   * @throws InvalidInputException if the limit does not suit the goal
   */
  public Cluster applyTo(Cluster cluster) {
    Policy policy = cluster.policy();
    boolean managesStandbys = policy.managesSynchronousStandbys();
    SynchronousGoal effectiveGoal =
        Objects.requireNonNullElse(
            goal, managesStandbys ? policy.synchronousGoal() : SynchronousGoal.REGION);
    NoStandbyAction fallback =
        !managesStandbys && effectiveGoal.isRemote() && unitCount(cluster, effectiveGoal) == 2
            ? NoStandbyAction.CONTINUE
            : policy.onNoStandby();
    return cluster.with(
        policy
            .with(PolicyField.MAX_LOSS_BYTES, lossLimit(effectiveGoal, policy))
            .with(PolicyField.SYNCHRONOUS_GOAL, effectiveGoal)
            .with(PolicyField.ON_NO_STANDBY, Objects.requireNonNullElse(onNoStandby, fallback)));
  }

  private long lossLimit(SynchronousGoal effectiveGoal, Policy policy) {
    String field = PolicyField.MAX_LOSS_BYTES.key();
    if (effectiveGoal != SynchronousGoal.BOUNDED) {
      if (maxLossBytes != null) {
        throw new InvalidInputException(
            field, "applies only to the goal bounded. Choose that goal, or omit the limit");
      }
      return 0;
    }
    long limitBytes =
        Objects.requireNonNullElse(
            maxLossBytes,
            policy.maxLossBytes() > 0 ? policy.maxLossBytes() : LossLimit.DEFAULT_BYTES);
    LossLimit.violation(limitBytes)
        .ifPresent(reason -> {
          throw new InvalidInputException(field, reason);
        });
    return limitBytes;
  }

  /**
   * Refuses a request for a remote goal that could leave commits in one place without the user
   * having chosen that.
   */
  public void requireComplete(Cluster cluster) {
    if (goal == null || !goal.isRemote()) {
      return;
    }
    if (unitCount(cluster, goal) == 1) {
      throw new InventoryConflictException(
          "goal",
          "The goal %s needs a promotable standby in another %s. Add one, or use the goal node."
              .formatted(goal.word(), goal.unit()));
    }
    if (unitCount(cluster, goal) == 2
        && onNoStandby == null
        && cluster.policy().synchronousGoal() != goal) {
      throw new InventoryConflictException(
          "on_no_standby",
          "The cluster spans only two %1$ss. Choose what commits do while the other %1$s is unreachable: set on_no_standby to block, or to continue in one %1$s."
              .formatted(goal.unit()));
    }
  }

  private static long unitCount(Cluster cluster, SynchronousGoal goal) {
    return cluster.nodes().stream()
        .filter(it -> it.promotion() != Promotion.NEVER || it.id().equals(cluster.primary()))
        .map(goal::unitOf)
        .distinct()
        .count();
  }
}
