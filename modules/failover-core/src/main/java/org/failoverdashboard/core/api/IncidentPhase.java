package org.failoverdashboard.core.api;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The phases of an incident in their order. Each is recorded once, as an event {@code
 * incident.<name in lower case>} in the cluster's stream, with the incident's id.
 */
public enum IncidentPhase {
  /** A requested switchover has started. */
  @JsonProperty("ORDERED")
  REQUESTED,
  /** The primary stopped accepting writes for a switchover. The outage starts here. */
  QUIESCED,
  /** This instance can no longer use the primary. The recovery time is measured from here. */
  SUSPECTED,
  /** The failure of the primary is confirmed. */
  CONFIRMED,
  /** The former primary can no longer acknowledge writes. */
  FENCED,
  /** The former primary may still acknowledge writes, and the policy accepts their loss. */
  NOT_FENCED,
  /** A standby has left recovery. */
  PROMOTED,
  /** A real write was acknowledged by the new primary. */
  WRITABLE,
  /** The new primary accepts writes, but its commits are waiting for a synchronous standby. */
  AWAITING_STANDBY,
  /** The control database and load balancers name the new primary. */
  PUBLISHED,
  /** Every other reachable standby streams on the new timeline. */
  STREAMING_AGAIN,
  /** The former primary is streaming as a standby. */
  REJOINED,
  /** The switchover was rolled back, and the primary accepts writes again. */
  RESTORED,
  /** The primary recovered before any action was taken. */
  RECOVERED,
  /** The failover is blocked and needs an operator. The event gives the reason. */
  BLOCKED,
  /** The cluster was deleted during the incident. Later events do not reopen it. */
  CLOSED;

  /** The event type of a {@link #SUSPECTED} phase that reopens a recovered incident. */
  public static final String RELAPSE_TYPE = "incident.relapsed";

  /**
   * Set in the events of an instance that was not the leader, so that it knew only its own view.
   */
  public static final String ISOLATED_FIELD = "isolated";
}
