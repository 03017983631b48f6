package org.failoverdashboard.core.plan;

/** Thrown when an operation on a PostgreSQL node fails. */
public sealed class NodeOperationException extends Exception
    permits PromotionTimeoutException, ReplayPendingException {
  private static final long serialVersionUID = 1;

  private final boolean nodeDown;
  private final String reason;

  /**
   * @param nodeDown true only if the node is proven to be down
   */
  public NodeOperationException(boolean nodeDown, String message) {
    super(message);
    this.nodeDown = nodeDown;
    this.reason = message;
  }

  public NodeOperationException(boolean nodeDown, String message, Throwable cause) {
    super(message, cause);
    this.nodeDown = nodeDown;
    this.reason = message;
  }

  public boolean gone() {
    return nodeDown;
  }

  /** Returns the message for users. */
  public String reason() {
    return reason;
  }
}
