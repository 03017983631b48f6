package org.failoverdashboard.regions.api.errors;

/** Thrown when a requested region, cluster, node or other object does not exist. */
public class NotInInventoryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public NotInInventoryException(String message) {
    super(message);
  }
}
