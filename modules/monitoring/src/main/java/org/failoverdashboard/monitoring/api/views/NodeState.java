package org.failoverdashboard.monitoring.api.views;

/** The state of a node as shown to users. Each has its own icon and label, not only a color. */
public enum NodeState {
  /** A primary that accepts writes. */
  PRIMARY,
  /** A standby that streams from its primary. */
  STREAMING,
  /** A streaming standby whose replay lag exceeds the policy's warning threshold. */
  LAGGING,
  /** A standby that responds but receives no WAL. */
  DISCONNECTED,
  /** Accepts writes, but is not the primary that clients are routed to. */
  STRAY,
  /** Out of recovery, but read-only. */
  FENCED,
  /** Starting up or in crash recovery. */
  STARTING,
  /** Rejects monitoring connections: no free slots, failed login, shutdown or another error. */
  REJECTING,
  /** Unreachable from this instance, while standbys still stream from it. */
  UNREACHABLE,
  /** Refuses or resets connections, or has been unresponsive beyond the unresponsive timeout. */
  DOWN,
  /** The last observation is too old or inconclusive. */
  STALE,
  /** Never observed. */
  UNKNOWN,
  /** An operator has put it in maintenance. */
  MAINTENANCE;

  /**
   * Whether a standby in this state streams, however far behind.
   *
   * @param hasSender whether the primary lists it, which counts where maintenance hides its state
   */
  public boolean isStreaming(boolean hasSender) {
    return this == STREAMING || this == LAGGING || (this == MAINTENANCE && hasSender);
  }
}
