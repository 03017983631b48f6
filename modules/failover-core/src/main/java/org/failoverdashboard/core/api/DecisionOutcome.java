package org.failoverdashboard.core.api;

/** The action that a decision prescribes for a cluster. */
public enum DecisionOutcome {
  /** No action is needed. */
  NOTHING,
  /** Report the problem and keep monitoring; a failover would not fix it. */
  WATCH,
  /** Probe the standbys now to confirm a suspected primary failure. */
  ASK_WITNESSES,
  /** Publish the node that accepts writes as the primary. */
  ADOPT,
  /**
   * Re-enable writes on a primary that a finished switchover left quiesced, or, on request, let it
   * commit without a standby.
   */
  RELEASE,
  /** Fence a node that accepts writes but is not the primary. */
  FENCE,
  /** Promote a standby. */
  FAIL_OVER,
  /** Replace a healthy primary with a standby, on request only. */
  SWITCH_OVER,
  /** Action is needed but is unsafe or impossible, so an operator must intervene. */
  REFUSE;

  /** Whether the action changes monitored servers, and not only the control database. */
  public boolean changesServers() {
    return switch (this) {
      case FAIL_OVER, FENCE, RELEASE, SWITCH_OVER -> true;
      case NOTHING, WATCH, ASK_WITNESSES, ADOPT, REFUSE -> false;
    };
  }
}
