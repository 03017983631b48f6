package org.failoverdashboard.core.plan;

/**
 * Thrown when a promoted standby does not leave recovery in time. The promotion remains pending.
 */
public final class PromotionTimeoutException extends NodeOperationException {
  private static final long serialVersionUID = 1;

  public PromotionTimeoutException(String message) {
    super(false, message);
  }
}
