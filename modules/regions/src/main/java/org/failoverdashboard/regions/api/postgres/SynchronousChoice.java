package org.failoverdashboard.regions.api.postgres;

import java.util.Objects;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Promotion;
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
 */
public record SynchronousChoice(
    @Nullable SynchronousGoal goal, @Nullable NoStandbyAction onNoStandby) {
  public static final SynchronousChoice DEFAULT = new SynchronousChoice(null, null);

  /**
   * Returns the cluster with the resulting policy. Earlier choices are kept. By default commits
   * block without a standby, except across exactly two regions, where the loss of either would
   * block them.
   */
  public Cluster applyTo(Cluster cluster) {
    Policy policy = cluster.policy();
    boolean managesStandbys = policy.managesSynchronousStandbys();
    SynchronousGoal effectiveGoal =
        Objects.requireNonNullElse(
            goal, managesStandbys ? policy.synchronousGoal() : SynchronousGoal.REGION);
    long regionCount =
        cluster.nodes().stream()
            .filter(it -> it.promotion() != Promotion.NEVER || it.id().equals(cluster.primary()))
            .map(Node::region)
            .distinct()
            .count();
    NoStandbyAction fallback =
        !managesStandbys && effectiveGoal == SynchronousGoal.REGION && regionCount == 2
            ? NoStandbyAction.CONTINUE
            : policy.onNoStandby();
    return cluster.with(
        policy
            .with(PolicyField.MAX_LOSS_BYTES, 0L)
            .with(PolicyField.SYNCHRONOUS_GOAL, effectiveGoal)
            .with(PolicyField.ON_NO_STANDBY, Objects.requireNonNullElse(onNoStandby, fallback)));
  }
}
