package org.failoverdashboard.common;

/** Thrown when the control database is unavailable or rejects a statement. */
public class ControlDatabaseException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * @param message a readable message without secrets
   */
  public ControlDatabaseException(String message, Throwable cause) {
    super(message, cause);
  }

  public ControlDatabaseException(String message) {
    super(message);
  }
}
