package org.failoverdashboard.access.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TemporaryPasswordPolicyTest {
  @Test
  void sevenDaysUnlessSaidOtherwise() {
    Instant noon = Instant.parse("2026-11-30T12:00:00Z");

    assertThat(TemporaryPasswordPolicy.of(Optional.empty()).ends(noon))
        .isEqualTo(Instant.parse("2026-12-07T12:00:00Z"));
    assertThat(TemporaryPasswordPolicy.of(Optional.of("P1D")).life()).isEqualTo(Duration.ofDays(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT59M", "P91D", "7", "never"})
  void rejectsAnInvalidOrOutOfRangeLifetime(String text) {
    assertThatThrownBy(() -> TemporaryPasswordPolicy.of(Optional.of(text)))
        .hasMessageContaining("FAILOVER_TEMPORARY_PASSWORD_LIFETIME \"" + text + "\"")
        .hasMessageContaining("to use PT168H");
  }
}
