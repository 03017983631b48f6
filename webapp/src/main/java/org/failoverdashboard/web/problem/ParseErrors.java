package org.failoverdashboard.web.problem;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonMappingException.Reference;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON and YAML parse errors to validation messages. The parser's own text is not used,
 * because it may quote a password.
 */
final class ParseErrors {
  private ParseErrors() {}

  static Violation explain(JsonProcessingException failure) {
    String location = formatLocation(failure.getLocation());
    return switch (failure) {
      case UnrecognizedPropertyException unknownProperty ->
          new Violation(
              formatPath(unknownProperty.getPath()),
              location + describeUnknownKey(unknownProperty));
      case MismatchedInputException mismatch ->
          new Violation(
              formatPath(mismatch.getPath()),
              location
                  + "must be "
                  + describeType(mismatch.getTargetType())
                  + quotesHint(mismatch));
      case JsonMappingException mapping ->
          new Violation(formatPath(mapping.getPath()), location + describeSyntaxError(mapping));
      default -> new Violation("", location + describeSyntaxError(failure));
    };
  }

  private static String describeUnknownKey(UnrecognizedPropertyException unknownProperty) {
    Collection<Object> knownKeys = unknownProperty.getKnownPropertyIds();
    String knownKeyNames =
        knownKeys == null
            ? "none"
            : knownKeys.stream().map(String::valueOf).sorted().collect(Collectors.joining(", "));
    return "is not a known field; valid fields: " + knownKeyNames;
  }

  private static String describeType(@Nullable Class<?> target) {
    if (target == null) {
      return "of another type";
    }
    if (target == Integer.class || target == Long.class) {
      return "a whole number";
    }
    if (target == Double.class) {
      return "a number";
    }
    if (target == Boolean.class) {
      return "true or false";
    }
    if (target == String.class) {
      return "text; put it in quotes";
    }
    return Collection.class.isAssignableFrom(target) ? "a list" : "an object with named fields";
  }

  private static String quotesHint(MismatchedInputException mismatch) {
    boolean valueQuoted =
        String.valueOf(mismatch.getOriginalMessage())
            .matches("(?s)Cannot coerce String value \\(\"(-?[\\d.]+|true|false)\"\\).*");
    return valueQuoted ? "; remove the quotes" : "";
  }

  private static String describeSyntaxError(JsonProcessingException failure) {
    if (String.valueOf(failure.getOriginalMessage())
        .matches("(?s)Unexpected character \\('(}'.*start field name|]'.*expected a).*")) {
      return "cannot be read as JSON: an entry is missing before this bracket; remove the trailing comma";
    }
    boolean duplicateKey = String.valueOf(failure.getOriginalMessage()).contains("Duplicate field");
    return duplicateKey
        ? "occurs twice in the same object; remove one"
        : "cannot be read" + formatName(failure) + ": check the syntax and the Content-Type header";
  }

  /** As what it was read: YAML that was sent as JSON may be right in itself. */
  private static String formatName(JsonProcessingException failure) {
    boolean parsedAsJson =
        failure.getProcessor() instanceof JsonParser parser
            && parser.getClass().getPackageName().startsWith("com.fasterxml.jackson.core");
    return parsedAsJson ? " as JSON" : "";
  }

  private static String formatLocation(@Nullable JsonLocation location) {
    return location == null || location.getLineNr() < 1
        ? ""
        : "(line " + location.getLineNr() + ", column " + location.getColumnNr() + ") ";
  }

  private static String formatPath(List<Reference> references) {
    StringBuilder path = new StringBuilder();
    for (Reference reference : references) {
      if (reference.getFieldName() == null) {
        path.append('[').append(reference.getIndex()).append(']');
      } else {
        path.append(path.isEmpty() ? "" : ".").append(reference.getFieldName());
      }
    }
    return path.toString();
  }
}
