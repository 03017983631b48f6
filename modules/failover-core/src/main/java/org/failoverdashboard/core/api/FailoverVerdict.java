package org.failoverdashboard.core.api;

import org.jspecify.annotations.Nullable;

/**
 * The overall failover state of a cluster. Pages and the readiness API derive their summaries from
 * it.
 *
 * @param reason the cause of the state, for display
 * @param actsInMs for {@code WAITING}, the time until the failover; for {@code READY}, the delay
 *     that would apply to a crash now; otherwise null
 * @param proposal for {@code ACTION_REQUIRED}, the failover that awaits approval; otherwise null
 */
public record FailoverVerdict(
    FailoverState state,
    String reason,
    @Nullable Long actsInMs,
    @Nullable ProposedFailover proposal) {
  /** The possible verdicts. */
  public enum FailoverState {
    /** Too little is known yet. */
    CHECKING,
    /** Failover Dashboard does not fail this cluster over. */
    MONITOR_ONLY,
    /** The primary accepts writes, and its failure would be handled automatically. */
    READY,
    /** The primary accepts writes, but they might not resume by themselves after its failure. */
    NOT_READY,
    /** The primary is unavailable to this instance, but its failure is not confirmed. */
    UNCONFIRMED,
    /** A failover starts after a delay unless the primary returns. */
    WAITING,
    /** A failover, a switchover or a correction is running or about to start. */
    IN_PROGRESS,
    /** The cluster has a problem that will not be resolved automatically. */
    ACTION_REQUIRED
  }

  public FailoverVerdict(FailoverState state, String reason, @Nullable Long actsInMs) {
    this(state, reason, actsInMs, null);
  }

  public FailoverVerdict(FailoverState state, String reason) {
    this(state, reason, null);
  }
}
