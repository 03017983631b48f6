package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.failoverdashboard.access.api.SessionService;
import org.junit.jupiter.api.Test;

class RefreshTokenUseTest {
  private static final Instant NOW = Instant.parse("2026-11-30T12:00:00Z");
  private static final Instant LATER = NOW.plusSeconds(60);

  @Test
  void tokenIsSingleUseExceptForConcurrentRequests() {
    assertThat(RefreshTokenUse.of(null, null, LATER, NOW)).isEqualTo(RefreshTokenUse.FIRST);
    assertThat(RefreshTokenUse.of(NOW, null, LATER, NOW)).isEqualTo(RefreshTokenUse.AGAIN);
    assertThat(RefreshTokenUse.of(NOW.minus(SessionService.GRACE_PERIOD), null, LATER, NOW))
        .isEqualTo(RefreshTokenUse.AGAIN);
    assertThat(
            RefreshTokenUse.of(
                NOW.minus(SessionService.GRACE_PERIOD).minusMillis(1), null, LATER, NOW))
        .isEqualTo(RefreshTokenUse.REPLAYED);
  }

  @Test
  void endedSessionCannotBeRenewed() {
    assertThat(RefreshTokenUse.of(null, null, NOW, NOW)).isEqualTo(RefreshTokenUse.OVER);
    assertThat(RefreshTokenUse.of(null, NOW, LATER, NOW)).isEqualTo(RefreshTokenUse.OVER);
    assertThat(RefreshTokenUse.of(NOW.minusSeconds(900), NOW, LATER, NOW))
        .isEqualTo(RefreshTokenUse.OVER);
  }
}
