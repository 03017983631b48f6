package org.failoverdashboard.access.domain;

import java.util.Optional;

/** The number of PBKDF2 iterations used to hash new passwords. */
public record PasswordHashCost(int iterations) {
  /** What OWASP's Password Storage Cheat Sheet asks for with HMAC-SHA-512. */
  public static final int RECOMMENDED = 210_000;

  private static final String NAME = "FAILOVER_PASSWORD_ITERATIONS";
  private static final int LEAST = 1_000;

  /** Above this, each sign-in would occupy a core for seconds. */
  private static final int MOST = 5_000_000;

  /**
   * @param text the configured value; empty for the recommended one
   * @throws IllegalArgumentException if the value is invalid
   */
  public static PasswordHashCost of(Optional<String> text) {
    Optional<String> said = text.map(String::strip).filter(given -> !given.isEmpty());
    return new PasswordHashCost(said.map(PasswordHashCost::parsed).orElse(RECOMMENDED));
  }

  public boolean isCheap() {
    return iterations < RECOMMENDED;
  }

  private static int parsed(String said) {
    try {
      int iterations = Integer.parseInt(said);
      if (iterations >= LEAST && iterations <= MOST) {
        return iterations;
      }
    } catch (NumberFormatException nonsense) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "%s \"%s\" must be a number from %d to %d. Correct it, or unset it to use %d"
            .formatted(NAME, said, LEAST, MOST, RECOMMENDED));
  }
}
