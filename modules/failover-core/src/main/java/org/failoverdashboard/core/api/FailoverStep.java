package org.failoverdashboard.core.api;

/** The steps of a failover or switchover, in execution order. Each is idempotent. */
public enum FailoverStep {
  /** Make the former primary read-only and terminate its sessions, if it responds. */
  FENCE,
  /** Stop writes on the primary for a switchover. */
  QUIESCE,
  /** Empty a standby's {@code primary_conninfo}, so that it receives no more WAL. */
  CUT,
  /** Promote a standby. At most one running node is promoted per term. */
  PROMOTE,
  /** Point a standby at the new primary. */
  REPOINT,
  /** Have the new primary acknowledge a real write. */
  PROVE,
  /** Record the new primary in the control database. */
  PUBLISH,
  /** Rollback of a failover: restore a standby's previous upstream. */
  RESTORE,
  /** Rollback of a failover: unfence the former primary. */
  LIFT,
  /** Rollback of a switchover: re-enable writes on the quiesced primary. */
  RELEASE
}
