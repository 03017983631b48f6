package org.failoverdashboard.web.security;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.access.api.Identity;

/** The result of an authentication attempt. */
public sealed interface Answer {
  static Answer of(Optional<Identity> proved) {
    return proved.<Answer>map(Known::new).orElseGet(Unknown::new);
  }

  /** The credentials are valid. */
  record Known(Identity who) implements Answer {}

  /** The password is correct, but it was temporary and has expired. */
  record Expired() implements Answer {
    /** The message shown to the user. */
    public static final String ADVICE =
        "Your temporary password has expired. Ask an administrator for a new one.";
  }

  /** The credentials are missing or invalid. */
  record Unknown() implements Answer {}

  /**
   * The request was throttled after too many failed attempts or requests.
   *
   * @param left the time until the next attempt is allowed
   */
  record Wait(Duration left) implements Answer {
    /** Returns the wait in seconds, rounded up and at least one. */
    public long seconds() {
      return Math.max(1, left.plusMillis(999).toSeconds());
    }
  }
}
