package org.failoverdashboard.web.page;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.text.Quantity;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;

/** Converts a policy's sizes and durations to and from form text such as {@code 16 GB}. */
final class PolicyUnits {
  private PolicyUnits() {}

  static Map<String, String> format(PolicyForm policy) {
    Map<String, String> textsByField = new HashMap<>();
    for (PolicyField field : PolicyField.values()) {
      if (field.of(policy) instanceof Number value) {
        Quantity.ofField(field.key())
            .ifPresent(unit -> textsByField.put(field.key(), unit.format(value.longValue())));
      }
    }
    return textsByField;
  }

  static Map<String, Function<String, Object>> parsers() {
    Map<String, Function<String, Object>> parsers = new HashMap<>();
    for (PolicyField field : PolicyField.values()) {
      Quantity.ofField(field.key())
          .ifPresent(unit -> parsers.put(field.key(), text -> parseFieldValue(field, unit, text)));
    }
    return parsers;
  }

  /** Parses the text of a size or duration field. */
  static long parse(PolicyField field, String text) {
    return parseFieldValue(field, Quantity.ofField(field.key()).orElseThrow(), text);
  }

  /** Checks the range too, because the inventory would state the limits without units. */
  private static long parseFieldValue(PolicyField field, Quantity unit, String text) {
    String errorReason;
    try {
      long value = unit.parse(text);
      if (value >= field.minimum() && value <= field.maximum()) {
        return value;
      }
      errorReason =
          "must be between %s and %s, was %s"
              .formatted(
                  unit.format(field.minimum()), unit.format(field.maximum()), unit.format(value));
    } catch (IllegalArgumentException parseFailure) {
      errorReason = String.valueOf(parseFailure.getMessage());
    }
    throw new InvalidInputException(field.key(), errorReason);
  }
}
