package org.failoverdashboard.web.problem;

/** Thrown when a sign-in attempt is throttled after too many wrong passwords. */
public final class TooManyAttemptsException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final long seconds;

  /**
   * @param seconds until the next one is looked at; at least one
   */
  public TooManyAttemptsException(long seconds) {
    super("Too many wrong passwords. This attempt was not checked. Wait " + seconds + " s.");
    this.seconds = seconds;
  }

  long seconds() {
    return seconds;
  }
}
