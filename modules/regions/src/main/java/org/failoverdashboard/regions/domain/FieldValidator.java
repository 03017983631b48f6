package org.failoverdashboard.regions.domain;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates the fields of one document object. For an invalid field, it records a violation and
 * returns a placeholder so that validation can continue.
 */
final class FieldValidator {
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
  private static final int LONGEST_TEXT = 200;

  private final ViolationCollector violationCollector;
  private final String path;

  /**
   * @param path of the object in the document; empty for the document itself
   */
  FieldValidator(ViolationCollector violationCollector, String path) {
    this.violationCollector = violationCollector;
    this.path = path;
  }

  FieldValidator at(String field) {
    return new FieldValidator(violationCollector, pathOf(field));
  }

  void reject(String field, String reason) {
    violationCollector.add(pathOf(field), reason);
  }

  private String pathOf(String field) {
    return path.isEmpty() ? field : path + "." + field;
  }

  /** Validates an identifier that is safe to use in URLs. */
  String name(String field, @Nullable String value) {
    if (value == null) {
      reject(field, "is missing; specify a name such as eu-west-1");
      return "";
    }
    if (!NAME.matcher(value).matches()) {
      reject(
          field,
          "must be 1 to 63 lower-case letters, digits or dashes, and begin and end with a letter or"
              + " digit");
    }
    return value;
  }

  String text(String field, @Nullable String value, String otherwise) {
    return value == null ? otherwise : text(field, value);
  }

  String text(String field, @Nullable String value) {
    if (value == null || value.isBlank()) {
      reject(field, value == null ? "is missing" : "must not be empty");
      return "";
    }
    if (value.length() > LONGEST_TEXT) {
      reject(field, "must not be longer than " + LONGEST_TEXT + " characters");
    }
    if (value.chars().anyMatch(Character::isISOControl)) {
      reject(field, "must not contain control characters");
    }
    return value;
  }

  /** Validates text against a pattern. */
  String matching(String field, @Nullable String value, Pattern allowed, String rule) {
    if (value == null || value.isBlank()) {
      reject(field, "is missing; " + rule);
      return "";
    }
    if (!allowed.matcher(value).matches()) {
      reject(field, rule);
    }
    return value;
  }

  long within(String field, @Nullable Long value, long least, long most, long otherwise) {
    if (value == null) {
      return otherwise;
    }
    if (value < 0 && least >= 0) {
      reject(field, "must not be negative, was " + value + "; " + range(least, most));
      return otherwise;
    }
    if (value < least || value > most) {
      reject(field, range(least, most) + ", was " + value);
      return otherwise;
    }
    return value;
  }

  int within(String field, @Nullable Integer value, int least, int most, int otherwise) {
    return (int) within(field, value == null ? null : value.longValue(), least, most, otherwise);
  }

  private static String range(long least, long most) {
    return "must be between " + least + " and " + most;
  }

  double degrees(String field, @Nullable Double value, double most) {
    if (value == null) {
      reject(field, "is missing; specify degrees between " + -most + " and " + most);
      return 0;
    }
    if (!(value >= -most && value <= most)) {
      reject(field, "must be degrees between " + -most + " and " + most + ", was " + value);
      return 0;
    }
    return value;
  }
}
