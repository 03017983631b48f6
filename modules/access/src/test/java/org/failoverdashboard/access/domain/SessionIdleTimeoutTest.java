package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.access.api.SessionService;
import org.failoverdashboard.access.api.TokenSigningKeys;
import org.failoverdashboard.common.settings.Setting;
import org.junit.jupiter.api.Test;

class SessionIdleTimeoutTest {
  private static final Instant NOON = Instant.parse("2026-11-30T12:00:00Z");
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void longestIdleTimeoutIsTheSessionLifetime() {
    assertThat(Setting.SESSION_IDLE.type().expected())
        .endsWith("to " + SessionService.MAX_LIFETIME);
  }

  @Test
  void idleTimeoutStartsWhenLastAccessTokenExpires() {
    SessionIdleTimeout idle = new SessionIdleTimeout(HOUR);
    Instant idleExpiry = NOON.plus(HOUR).plus(TokenSigningKeys.TOKEN_LIFETIME);

    assertThat(idle.ends(NOON, NOON.plus(HOUR.multipliedBy(9)))).isEqualTo(idleExpiry);
    assertThat(idle.ends(NOON, NOON.plus(HOUR))).isEqualTo(NOON.plus(HOUR));
    assertThat(idle.idleCutoff(idleExpiry)).isEqualTo(NOON);
  }
}
