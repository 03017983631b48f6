package org.failoverdashboard.web.security;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;

/** The result of an authentication attempt. */
public sealed interface AuthenticationResult {
  static AuthenticationResult of(Optional<Identity> identity) {
    return identity.<AuthenticationResult>map(Authenticated::new).orElseGet(Unauthenticated::new);
  }

  /** The credentials are valid. */
  record Authenticated(Identity who) implements AuthenticationResult {}

  /** The password is correct, but it was temporary and has expired. */
  record Expired() implements AuthenticationResult {
    /** The message shown to the user. */
    public static final String ADVICE =
        "Your temporary password has expired. Ask an administrator for a new one.";
  }

  /** The credentials are missing or invalid. */
  record Unauthenticated() implements AuthenticationResult {}

  /**
   * The request was throttled after too many failed attempts or requests.
   *
   * @param left the time until the next attempt is allowed
   */
  record Throttled(Duration left) implements AuthenticationResult {
    /** Returns the wait in seconds, rounded up and at least one. */
    public long seconds() {
      return Math.max(1, left.plusMillis(999).toSeconds());
    }
  }
}
