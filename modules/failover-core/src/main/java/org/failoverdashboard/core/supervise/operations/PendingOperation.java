package org.failoverdashboard.core.supervise.operations;

import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.plan.PauseLimit;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * An operation that a user has requested and that is waiting to be executed.
 *
 * @param id also the id of the resulting failover or switchover, so that it runs only once
 * @param target the node to promote or adopt; null for the best candidate
 * @param overrides the ids of the overridden guards
 * @param approved whether a second user approved possible data loss
 * @param across the state of a switchover to another cluster; otherwise null
 * @param maxPause how long a switchover may pause writes; null if its overrides decide
 */
public record PendingOperation(
    UUID id,
    ClusterId cluster,
    Kind kind,
    @Nullable NodeId target,
    Set<String> overrides,
    Actor by,
    String reason,
    boolean approved,
    @Nullable ClusterSwitchover across,
    @Nullable Duration maxPause) {

  public enum Kind {
    SWITCHOVER,
    FAILOVER,
    /** A test switchover, followed by a switchover back. */
    DRILL,
    /** Publishes the named node as the primary. */
    ADOPT,
    /** Lets the primary acknowledge commits without a synchronous standby. */
    COMMIT_ALONE
  }

  /** Creates an operation without an approval. */
  public PendingOperation(
      UUID id,
      ClusterId cluster,
      Kind kind,
      @Nullable NodeId target,
      Set<String> overrides,
      Actor actor,
      String reason) {
    this(id, cluster, kind, target, overrides, actor, reason, false, null, null);
  }

  public PendingOperation {
    overrides = Set.copyOf(overrides);
  }

  /** Returns a copy at the given step. */
  PendingOperation atStep(ClusterSwitchover.Begun begun) {
    return new PendingOperation(
        id,
        cluster,
        kind,
        target,
        overrides,
        by,
        reason,
        approved,
        new ClusterSwitchover(Objects.requireNonNull(across).to(), begun),
        maxPause);
  }

  /** A maximum also applies if the rule {@code long-pause} is overridden. */
  public PauseLimit pauseLimit() {
    if (maxPause != null) {
      return PauseLimit.of(maxPause);
    }
    return overrides.contains(SwitchoverRules.LONG_PAUSE_RULE)
        ? PauseLimit.NONE
        : PauseLimit.DEFAULT;
  }

  /** Returns the request in the form that the rules use. */
  public ManualFailoverRequest toFailoverRequest() {
    return new ManualFailoverRequest(by, reason, target, overrides);
  }
}
