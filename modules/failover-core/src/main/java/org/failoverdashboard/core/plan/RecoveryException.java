package org.failoverdashboard.core.plan;

/**
 * Thrown when a promoted standby does not leave recovery in time. The promotion remains pending.
 */
public final class RecoveryException extends ServerException {
  private static final long serialVersionUID = 1;

  public RecoveryException(String message) {
    super(false, message);
  }
}
