package org.failoverdashboard.regions.domain;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates the fields of one document object. For an invalid field, it records a violation and
 * returns a placeholder so that validation can continue.
 */
final class FieldValidator {
  private static final Pattern NAME_PATTERN = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
  private static final int MAX_TEXT_LENGTH = 200;

  private final ViolationCollector violationCollector;
  private final String fieldPath;

  /**
   * @param fieldPath of the object in the document; empty for the document itself
   */
  FieldValidator(ViolationCollector violationCollector, String fieldPath) {
    this.violationCollector = violationCollector;
    this.fieldPath = fieldPath;
  }

  FieldValidator nested(String field) {
    return new FieldValidator(violationCollector, pathOf(field));
  }

  void reject(String field, String reason) {
    violationCollector.add(pathOf(field), reason);
  }

  private String pathOf(String field) {
    return fieldPath.isEmpty() ? field : fieldPath + "." + field;
  }

  /** Validates an identifier that is safe to use in URLs. */
  String validateName(String field, @Nullable String value) {
    if (value == null) {
      reject(field, "is missing; specify a name such as eu-west-1");
      return "";
    }
    if (!NAME_PATTERN.matcher(value).matches()) {
      reject(
          field,
          "must be 1 to 63 lower-case letters, digits or dashes, and begin and end with a letter or"
              + " digit");
    }
    return value;
  }

  String validateText(String field, @Nullable String value, String fallback) {
    return value == null ? fallback : validateText(field, value);
  }

  String validateText(String field, @Nullable String value) {
    if (value == null || value.isBlank()) {
      reject(field, value == null ? "is missing" : "must not be empty");
      return "";
    }
    if (value.length() > MAX_TEXT_LENGTH) {
      reject(field, "must not be longer than " + MAX_TEXT_LENGTH + " characters");
    }
    if (value.chars().anyMatch(Character::isISOControl)) {
      reject(field, "must not contain control characters");
    }
    return value;
  }

  /** Validates text against a pattern. */
  String validatePattern(String field, @Nullable String value, Pattern pattern, String rule) {
    if (value == null || value.isBlank()) {
      reject(field, "is missing; " + rule);
      return "";
    }
    if (!pattern.matcher(value).matches()) {
      reject(field, rule);
    }
    return value;
  }

  long validateRange(String field, @Nullable Long value, long min, long max, long fallback) {
    if (value == null) {
      return fallback;
    }
    if (value < 0 && min >= 0) {
      reject(field, "must not be negative, was " + value + "; " + rangeMessage(min, max));
      return fallback;
    }
    if (value < min || value > max) {
      reject(field, rangeMessage(min, max) + ", was " + value);
      return fallback;
    }
    return value;
  }

  int validateRange(String field, @Nullable Integer value, int min, int max, int fallback) {
    return (int) validateRange(field, value == null ? null : value.longValue(), min, max, fallback);
  }

  private static String rangeMessage(long min, long max) {
    return "must be between " + min + " and " + max;
  }

  double validateDegrees(String field, @Nullable Double value, double max) {
    if (value == null) {
      reject(field, "is missing; specify degrees between " + -max + " and " + max);
      return 0;
    }
    if (!(value >= -max && value <= max)) {
      reject(field, "must be degrees between " + -max + " and " + max + ", was " + value);
      return 0;
    }
    return value;
  }
}
