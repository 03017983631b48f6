package org.failoverdashboard.core.api;

import java.time.Duration;
import java.time.Instant;

/**
 * What is remembered about a dependent.
 *
 * @param since when it got its status
 */
public record TrackedDependent(
    Sighting last, DependentStatus status, Instant since, Instant firstSeenAt) {

  /** The states of a dependent, most urgent first. */
  public enum DependentStatus {
    /** An application was active until the primary's pg_hba.conf rejected it. */
    LOCKED_OUT,
    /** A load balancer no longer polls, or a consumer no longer streams. */
    LOST,
    /** A load balancer may be polling an instance whose polls do not reach the leader. */
    UNKNOWN,
    /** It was active, and still has time to reconnect. */
    AWAITED,
    ACTIVE,
    /** It is not connected, which is normal for a batch job. */
    IDLE,
    /** It may be a manual test, so it is forgotten if it ends soon. */
    NEW;

    public boolean hasFinding() {
      return this == LOCKED_OUT || this == LOST || this == UNKNOWN;
    }
  }

  /**
   * One observation of a dependent.
   *
   * @param node the name of the server that it used; empty for a load balancer
   * @param term the cluster's term at that time
   * @param connectedAt the start of its newest session, or its last poll
   * @param probation how long it must stay before its absence matters
   * @param timeout how long it may be absent
   * @param hasToken whether it is a load balancer that sends the cluster's token
   */
  public record Sighting(
      Dependent dependent,
      String node,
      long term,
      Instant at,
      Instant connectedAt,
      Duration probation,
      Duration timeout,
      boolean hasToken) {

    /** Creates the sighting of a dependent that sends no token. */
    public Sighting(
        Dependent dependent,
        String node,
        long term,
        Instant at,
        Instant connectedAt,
        Duration probation,
        Duration timeout) {
      this(dependent, node, term, at, connectedAt, probation, timeout, false);
    }
  }

  public Dependent dependent() {
    return last.dependent();
  }

  public TrackedDependent withStatus(DependentStatus next, Instant now) {
    return next == status ? this : new TrackedDependent(last, next, now, firstSeenAt);
  }
}
