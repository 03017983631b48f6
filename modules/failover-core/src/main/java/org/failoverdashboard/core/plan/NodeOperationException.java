package org.failoverdashboard.core.plan;

/** Thrown when an operation on a PostgreSQL node fails. */
public sealed class NodeOperationException extends Exception permits PromotionTimeoutException {
  private static final long serialVersionUID = 1;

  private final boolean gone;
  private final String reason;

  /**
   * @param gone true only if the node is proven to be down
   */
  public NodeOperationException(boolean gone, String message) {
    super(message);
    this.gone = gone;
    this.reason = message;
  }

  public NodeOperationException(boolean gone, String message, Throwable cause) {
    super(message, cause);
    this.gone = gone;
    this.reason = message;
  }

  public boolean gone() {
    return gone;
  }

  /** Returns the message for users. */
  public String reason() {
    return reason;
  }
}
