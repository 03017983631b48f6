package org.failoverdashboard.regions.domain;

import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.jspecify.annotations.Nullable;

/** Collects all validation errors of a document, so that they are reported together. */
final class ViolationCollector {
  private final List<Violation> violations = new ArrayList<>();
  private final String rootPath;
  private @Nullable Violation conflict;

  /**
   * @param rootPath the path prefix to remove when only part of a document was submitted
   */
  ViolationCollector(String rootPath) {
    this.rootPath = rootPath;
  }

  void add(String field, String reason) {
    String relativeField = field.startsWith(rootPath) ? field.substring(rootPath.length()) : field;
    violations.add(new Violation(relativeField, reason));
  }

  /** Records a conflict with the stored inventory. */
  void recordConflict(String field, String reason) {
    conflict = new Violation(field, reason);
  }

  /**
   * @throws InvalidInputException if there are violations; includes any conflict
   */
  void throwIfInvalid() {
    if (violations.isEmpty()) {
      return;
    }
    List<Violation> allViolations = new ArrayList<>(violations);
    if (conflict != null) {
      allViolations.addFirst(conflict);
    }
    throw new InvalidInputException(allViolations);
  }

  /**
   * @throws InvalidInputException if there are violations
   * @throws InventoryConflictException if there is only a conflict
   */
  void throwIfAny() {
    throwIfInvalid();
    if (conflict != null) {
      throw new InventoryConflictException(conflict.field(), conflict.reason());
    }
  }
}
