package org.failoverdashboard.monitoring.api.links;

/** The condition of a network path, compared with its own normal. The ordinals are stored. */
public enum LinkState {
  /** There are too few measurements. */
  UNKNOWN,
  HEALTHY,
  /** Probes were slow or failed, but not for long enough to report it. */
  UNSTABLE,
  DEGRADED,
  UNREACHABLE;

  public boolean isFaulty() {
    return this == DEGRADED || this == UNREACHABLE;
  }

  public boolean isAbnormal() {
    return this == UNSTABLE || isFaulty();
  }
}
