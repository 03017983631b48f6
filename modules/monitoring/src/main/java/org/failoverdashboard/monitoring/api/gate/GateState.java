package org.failoverdashboard.monitoring.api.gate;

/** What the lease gate does for a primary's commits. */
public enum GateState {
  /** Commits do not wait for a distant standby. */
  CONFIRMING,
  /** The loss limit is used up, so commits wait until a distant standby has received more WAL. */
  AT_LIMIT,
  /** No gate confirms commits, so each one waits for a distant standby. */
  ABSENT,
  /** The primary does not respond. */
  UNKNOWN;

  public boolean slowsCommits() {
    return this == AT_LIMIT || this == ABSENT;
  }
}
