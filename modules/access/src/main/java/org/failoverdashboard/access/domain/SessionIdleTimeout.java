package org.failoverdashboard.access.domain;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.access.api.TokenSigningKeys;

/**
 * The idle timeout of sessions. Activity is recorded at renewals, and an access token lasts ten
 * minutes, so an idle session ends up to ten minutes after this timeout.
 */
public record SessionIdleTimeout(Duration length) {
  /** When a session ends unless it is used again. */
  public Instant ends(Instant usedAt, Instant maxExpiry) {
    Instant idleExpiry = usedAt.plus(length).plus(TokenSigningKeys.TOKEN_LIFETIME);
    return idleExpiry.isBefore(maxExpiry) ? idleExpiry : maxExpiry;
  }

  /** Returns the cutoff: sessions last used at or before it have timed out. */
  public Instant idleCutoff(Instant now) {
    return now.minus(length).minus(TokenSigningKeys.TOKEN_LIFETIME);
  }
}
