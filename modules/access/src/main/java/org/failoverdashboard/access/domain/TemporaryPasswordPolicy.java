package org.failoverdashboard.access.domain;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The lifetime of temporary passwords set by an administrator. */
public record TemporaryPasswordPolicy(Duration life) {
  private static final DurationSetting SETTING =
      new DurationSetting(
          "FAILOVER_TEMPORARY_PASSWORD_LIFETIME",
          Duration.ofDays(7),
          Duration.ofHours(1),
          Duration.ofDays(90));

  /**
   * @param text the configured value; empty for seven days
   * @throws IllegalArgumentException if the value is invalid
   */
  public static TemporaryPasswordPolicy of(Optional<String> text) {
    return new TemporaryPasswordPolicy(SETTING.read(text));
  }

  public Instant ends(Instant givenAt) {
    return givenAt.plus(life);
  }
}
