package org.failoverdashboard.access.domain;

import java.time.Instant;
import org.failoverdashboard.access.api.SessionService;
import org.jspecify.annotations.Nullable;

/** Classifies one use of a refresh token. */
public enum RefreshTokenUse {
  /** The first use, which consumes the token. */
  FIRST,
  /** A concurrent request within the grace period. */
  AGAIN,
  /** Reuse after the grace period, which indicates theft. */
  REPLAYED,
  /** The session has expired or was revoked. */
  OVER;

  /**
   * @param usedAt the first use; null if unused
   * @param endedAt when the session was revoked; null if it was not
   * @param expiresAt when the session expires
   */
  public static RefreshTokenUse of(
      @Nullable Instant usedAt, @Nullable Instant endedAt, Instant expiresAt, Instant now) {
    if (endedAt != null || !now.isBefore(expiresAt)) {
      return OVER;
    }
    if (usedAt == null) {
      return FIRST;
    }
    return now.isAfter(usedAt.plus(SessionService.GRACE_PERIOD)) ? REPLAYED : AGAIN;
  }
}
