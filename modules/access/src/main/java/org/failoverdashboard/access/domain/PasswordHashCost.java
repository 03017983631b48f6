package org.failoverdashboard.access.domain;

import org.failoverdashboard.common.settings.Setting;

/** The number of PBKDF2 iterations used to hash new passwords. */
public record PasswordHashCost(int iterations) {
  /** The default, which OWASP's Password Storage Cheat Sheet recommends for HMAC-SHA-512. */
  public static final int RECOMMENDED_ITERATIONS =
      Setting.PASSWORD_ITERATIONS.parse(Integer.class, null);

  public boolean isCheap() {
    return iterations < RECOMMENDED_ITERATIONS;
  }
}
