package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The steps of a failover or switchover, in execution order. Each is idempotent. */
public enum FailoverStep {
  /** Make the former primary read-only and terminate its sessions, if it responds. */
  FENCE("fencing the former primary"),
  /** Stop writes on the primary for a switchover. */
  QUIESCE("stopping writes on the primary"),
  /** Empty a standby's {@code primary_conninfo}, so that it receives no more WAL. */
  @JsonProperty("CUT")
  DETACH("detaching standbys"),
  /** Promote a standby. At most one running node is promoted per term. */
  PROMOTE("promoting a standby"),
  /** Point a standby at the new primary. */
  REPOINT("repointing standbys"),
  /** Have the new primary acknowledge a real write. */
  PROVE("verifying that the new primary accepts writes"),
  /** Record the new primary in the control database. */
  PUBLISH("updating the routing"),
  /** Rollback of a failover: restore a standby's previous upstream. */
  RESTORE("reattaching standbys"),
  /** Rollback of a failover: unfence the former primary. */
  @JsonProperty("LIFT")
  UNFENCE("unfencing the primary"),
  /** Rollback of a switchover: re-enable writes on the quiesced primary. */
  RELEASE("re-enabling writes on the primary");

  private final String description;

  FailoverStep(String description) {
    this.description = description;
  }

  /** Returns the text of the event that is recorded when the step starts. */
  public String description() {
    return description;
  }
}
