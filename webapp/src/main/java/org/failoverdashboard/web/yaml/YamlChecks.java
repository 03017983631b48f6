package org.failoverdashboard.web.yaml;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Pattern;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.text.TypographicQuotes;

/**
 * Rejects valid YAML that probably does not mean what its author intended. The parser has no
 * options for these cases. Messages never quote a value, because it may be a password.
 */
final class YamlChecks {
  private static final Pattern STANDARD_TAG_PATTERN =
      Pattern.compile("tag:yaml\\.org,2002:(str|int|float|bool|null)");
  private static final Set<String> SECRET_FIELDS = Set.of("password", "secret");

  private YamlChecks() {}

  /**
   * @param parser a new parser of {@code text}
   * @throws InvalidInputException for the first finding
   */
  static void check(YAMLParser parser, String text) throws IOException {
    int[] codePoints = text.codePoints().toArray();
    if (!nextDocument(parser)) {
      throw new InvalidInputException(
          "", "The document is empty. Check that you chose the right file.");
    }
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw new InvalidInputException(
          "",
          "The document is not a YAML inventory, which starts with regions:, clusters: or"
              + " alerting:. For a server list, use --format csv, or text/csv in the API.");
    }
    while (!parser.getParsingContext().inRoot()) {
      if (parser.nextToken().isScalarValue()) {
        int offset = (int) parser.currentTokenLocation().getCharOffset();
        checkValue(parser, offset < codePoints.length ? codePoints[offset] : '\n');
      }
    }
    if (nextDocument(parser)) {
      throw invalid(
          parser, "starts a second YAML document; merge the documents, or import them separately");
    }
  }

  /**
   * Moves to the first token of the next document, or returns false at the end. Skips empty
   * documents, such as the one that a trailing {@code ---} starts.
   */
  static boolean nextDocument(YAMLParser parser) throws IOException {
    JsonToken token = parser.nextToken();
    while (token == JsonToken.VALUE_NULL
        || (token == JsonToken.VALUE_STRING && parser.getText().isEmpty())) {
      token = parser.nextToken();
    }
    return token != null;
  }

  /**
   * @param firstCharacter the value's first character in the source, such as an opening quote
   */
  private static void checkValue(YAMLParser parser, int firstCharacter) throws IOException {
    String value = parser.getText();
    boolean quoted = firstCharacter == '"' || firstCharacter == '\'';
    if (parser.isCurrentAlias()) {
      throw invalid(
          parser,
          "uses a YAML alias, which is not supported; replace it with its value, or put the value"
              + " in quotes if it starts with *");
    }
    if (firstCharacter == '&' || (firstCharacter == '!' && !hasStandardTag(parser))) {
      throw invalid(
          parser,
          "has a value that starts with & or !, which YAML reads as an anchor or a tag; put the"
              + " value in quotes");
    }
    if (value.isEmpty()
        && !quoted
        && SECRET_FIELDS.contains(String.valueOf(parser.currentName()))) {
      throw invalid(
          parser,
          "has an empty %s; put it in quotes if it starts with #, or remove the field"
              .formatted(parser.currentName()));
    }
    if (TypographicQuotes.enclose(value) && firstCharacter == value.codePointAt(0)) {
      throw invalid(
          parser,
          "has a value in typographic quotes; use straight quotes instead, or add them around the"
              + " value if the typographic quotes are part of it");
    }
    if (DocumentDecoder.hasInvalidCharacter(value)) {
      throw invalid(parser, DocumentDecoder.INVALID_CHARACTER_REASON);
    }
  }

  private static boolean hasStandardTag(YAMLParser parser) throws IOException {
    return STANDARD_TAG_PATTERN.matcher(String.valueOf(parser.getTypeId())).matches();
  }

  private static InvalidInputException invalid(YAMLParser parser, String reason) {
    return new InvalidInputException(
        "", "(line " + parser.currentTokenLocation().getLineNr() + ") " + reason);
  }
}
