package org.failoverdashboard.common.errors;

import java.util.List;
import java.util.stream.Collectors;

/** Thrown when user input is invalid, with a reason for each field. Nothing was changed. */
public class InvalidInputException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The most violations that a message or a response lists. */
  public static final int MAX_REPORTED = 100;

  /**
   * One validation error.
   *
   * @param field the path in the submitted document, such as {@code nodes[1].address.port}
   * @param reason what is wrong and what is expected
   */
  public record Violation(String field, String reason) {}

  private final transient List<Violation> violations;

  public InvalidInputException(List<Violation> violations) {
    super(
        violations.stream()
            .limit(MAX_REPORTED)
            .map(violation -> violation.field() + ": " + violation.reason())
            .collect(Collectors.joining("; ")));
    this.violations = List.copyOf(violations);
  }

  public InvalidInputException(String field, String reason) {
    this(List.of(new Violation(field, reason)));
  }

  /** Throws if there is at least one violation. */
  public static void throwIfAny(List<Violation> violations) {
    if (!violations.isEmpty()) {
      throw new InvalidInputException(violations);
    }
  }

  public List<Violation> violations() {
    return violations;
  }
}
