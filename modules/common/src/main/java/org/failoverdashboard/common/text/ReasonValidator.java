package org.failoverdashboard.common.text;

import java.util.Optional;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;

/** Validates the reason that a user must give for an operation. */
public final class ReasonValidator {
  public static final Violation CONTROL_CHARACTER_VIOLATION =
      new Violation("reason", "must not contain control characters");

  public static final int MAX_LENGTH = 2_000;

  private ReasonValidator() {}

  /** Returns the violation for the {@code reason} field, if any. */
  public static Optional<Violation> violation(@Nullable String input) {
    String reason = stripped(input);
    if (reason.isEmpty() || reason.length() > MAX_LENGTH) {
      return Optional.of(
          new Violation("reason", "is required and must have 1 to " + MAX_LENGTH + " characters"));
    }
    return cannotBeStored(reason) ? Optional.of(CONTROL_CHARACTER_VIOLATION) : Optional.empty();
  }

  /**
   * Whether the text contains control characters other than tabs and line breaks. PostgreSQL cannot
   * store NUL, and the others are unreadable.
   */
  public static boolean cannotBeStored(String text) {
    return text.chars().anyMatch(c -> Character.isISOControl(c) && "\t\r\n".indexOf(c) < 0);
  }

  /**
   * Returns the stripped reason.
   *
   * @throws InvalidInputException if it is missing or invalid
   */
  public static String required(@Nullable String input) {
    violation(input)
        .ifPresent(violation -> {
          throw new InvalidInputException(violation.field(), violation.reason());
        });
    return stripped(input);
  }

  /** Strips whitespace and converts null to an empty string. */
  public static String stripped(@Nullable String input) {
    return input == null ? "" : input.strip();
  }
}
