package org.failoverdashboard.failover.api;

/** What fails together with a primary. */
public enum FailureScope {
  /** PostgreSQL crashes, and its host refuses connections. */
  PROCESS,
  /** The host stops responding. */
  HOST,
  /** Every node in the primary's region stops responding. */
  REGION
}
