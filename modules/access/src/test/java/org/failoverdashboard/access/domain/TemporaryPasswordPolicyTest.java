package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class TemporaryPasswordPolicyTest {
  @Test
  void passwordExpiresAfterItsLifetime() {
    Instant noon = Instant.parse("2026-11-30T12:00:00Z");

    assertThat(new TemporaryPasswordPolicy(Duration.ofDays(7)).ends(noon))
        .isEqualTo(Instant.parse("2026-12-07T12:00:00Z"));
  }
}
