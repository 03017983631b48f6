package org.failoverdashboard.core.plan;

/**
 * Thrown when a failover record cannot be written to the control database. The step must not run.
 */
public final class FailoverLogException extends Exception {
  private static final long serialVersionUID = 1;

  public enum Kind {
    /** Another instance holds the lease or has ended the failover. */
    NOT_LEADING,
    /** The control database is unavailable. */
    UNAVAILABLE
  }

  private final Kind kind;
  private final String reason;

  public FailoverLogException(Kind kind, String message) {
    super(message);
    this.kind = kind;
    this.reason = message;
  }

  public FailoverLogException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
    this.reason = message;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the message for users. */
  public String reason() {
    return reason;
  }
}
