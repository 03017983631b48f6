package org.failoverdashboard.web.problem;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonMappingException.Reference;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Converts JSON and YAML parse errors to validation messages. The parser's own text is not used,
 * because it may quote a password.
 */
final class ParseErrors {
  private ParseErrors() {}

  static Violation explain(JsonProcessingException failure) {
    if (failure.getCause() instanceof MarkedYAMLException yamlError) {
      return new Violation("", describeYamlError(yamlError));
    }
    String location = formatLocation(failure.getLocation());
    return switch (failure) {
      // In {password:secret}, YAML takes the value for a part of the key.
      case UnrecognizedPropertyException joined when joined.getPropertyName().contains(":") ->
          new Violation(
              formatPath(joined.getPath()).split(":", 2)[0],
              location + "needs a space after the colon");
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
    String message = String.valueOf(mismatch.getOriginalMessage());
    if (message.matches("(?s)Cannot coerce String value \\(\"[-+]?0[\\d_]+\"\\).*")) {
      return "; write it without quotes and leading zeros";
    }
    boolean valueQuoted =
        message.matches("(?s)Cannot coerce String value \\(\"(-?[\\d.]+|true|false)\"\\).*");
    return valueQuoted ? "; remove the quotes" : "";
  }

  private static String describeYamlError(MarkedYAMLException error) {
    String context = String.valueOf(error.getContext());
    String problem = String.valueOf(error.getProblem());
    // The parser notices these errors later in the text, so their start is the useful location.
    if (context.contains("simple key")) {
      return formatYamlError(
          error.getContextMark(), "put a colon and a space after the field name, as in port: 5432");
    }
    if (context.contains("scanning a quoted scalar")) {
      return formatYamlError(error.getContextMark(), "the quote is not closed");
    }
    String advice;
    if (context.contains("double-quoted scalar")) {
      advice = "put a value that contains a backslash in single quotes";
    } else if (problem.contains("(TAB)")) {
      advice = "use spaces instead of tabs";
    } else if (context.startsWith("while scanning")) {
      advice = "put a value that starts with a special character in quotes";
    } else if (problem.startsWith("mapping values")) {
      advice =
          "check the indentation, and that the field above has a colon and a space after its name;"
              + " put a value that contains a colon in quotes";
    } else {
      advice =
          "check the indentation and the brackets; put values with special characters in quotes";
    }
    return formatYamlError(error.getProblemMark(), advice);
  }

  private static String formatYamlError(Mark mark, String advice) {
    return "(line %d, column %d) cannot be read as YAML: %s"
        .formatted(mark.getLine() + 1, mark.getColumn() + 1, advice);
  }

  private static String describeSyntaxError(JsonProcessingException failure) {
    if (failure.getCause() instanceof InputCoercionException) {
      return "is out of range";
    }
    if (String.valueOf(failure.getOriginalMessage())
        .matches("(?s)Unexpected character \\('(}'.*start field name|]'.*expected a).*")) {
      return "cannot be read as JSON: an entry is missing before this bracket; remove the trailing comma";
    }
    boolean duplicateKey = String.valueOf(failure.getOriginalMessage()).contains("Duplicate field");
    return duplicateKey
        ? "occurs twice in the same object; remove one"
        : "cannot be read" + formatAdvice(failure);
  }

  /** As what it was read: YAML that was sent as JSON may be right in itself. */
  private static String formatAdvice(JsonProcessingException failure) {
    boolean parsedAsJson =
        failure.getProcessor() instanceof JsonParser parser
            && parser.getClass().getPackageName().startsWith("com.fasterxml.jackson.core");
    return parsedAsJson
        ? " as JSON: check the syntax, and the file extension or Content-Type header"
        : ": check the syntax";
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
