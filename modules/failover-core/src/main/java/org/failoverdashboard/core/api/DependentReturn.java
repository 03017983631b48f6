package org.failoverdashboard.core.api;

import java.time.Instant;

/**
 * Whether a dependent that was active before a promotion has returned.
 *
 * @param lastSeenAt its last sighting before the promotion
 * @param at when the outcome was observed
 */
public record DependentReturn(
    Dependent dependent, Instant lastSeenAt, Outcome outcome, Instant at) {

  /** The results, most urgent first. */
  public enum Outcome {
    LOCKED_OUT,
    NOT_RETURNED,
    WAITING,
    /** Its sessions on the new primary are older than the promotion, so they may only read. */
    EARLIER_SESSION,
    /** It was dismissed, was replaced or expired before it returned. */
    REMOVED,
    RETURNED
  }
}
