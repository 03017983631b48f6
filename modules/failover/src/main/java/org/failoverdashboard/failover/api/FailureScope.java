package org.failoverdashboard.failover.api;

/** What fails at once. */
public enum FailureScope {
  /** PostgreSQL crashes, and its host refuses connections. */
  PROCESS,
  /** The host stops responding. */
  HOST,
  /** Every node in the primary's region stops responding. */
  REGION,
  /** Every node in one failure domain stops responding. The primary may be elsewhere. */
  DOMAIN
}
