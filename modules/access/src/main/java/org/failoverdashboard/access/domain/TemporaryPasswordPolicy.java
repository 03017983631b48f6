package org.failoverdashboard.access.domain;

import java.time.Duration;
import java.time.Instant;

/** The lifetime of temporary passwords set by an administrator. */
public record TemporaryPasswordPolicy(Duration life) {
  public Instant ends(Instant issuedAt) {
    return issuedAt.plus(life);
  }
}
