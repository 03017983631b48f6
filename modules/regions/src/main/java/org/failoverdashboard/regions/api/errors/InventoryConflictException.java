package org.failoverdashboard.regions.api.errors;

import org.failoverdashboard.common.errors.InvalidInputException.Violation;

/** Thrown when an edit conflicts with the current inventory. Nothing was changed. */
public class InventoryConflictException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Violation violation;

  /**
   * @param field the submitted field, such as {@code name}
   * @param reason the conflict and how to resolve it
   */
  public InventoryConflictException(String field, String reason) {
    super(reason);
    this.violation = new Violation(field, reason);
  }

  public Violation violation() {
    return violation;
  }
}
