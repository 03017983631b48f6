package org.failoverdashboard.monitoring.api.links;

/** What the latest measurements show at the location of a reported fault. */
public enum RecoveryStatus {
  /** The location responds, and its paths are measured as normal. */
  RECOVERED,
  /** Some of its paths are still slow, although the fault may now be located elsewhere. */
  STILL_SLOW,
  /** The location has an outage. */
  NOT_RESPONDING,
  /** The probes or streams that showed the fault give no result. */
  NOT_MEASURED
}
