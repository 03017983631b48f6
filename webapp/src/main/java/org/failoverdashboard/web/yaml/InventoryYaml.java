package org.failoverdashboard.web.yaml;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.text.TypographicQuotes;
import org.yaml.snakeyaml.LoaderOptions;

/** Reads and writes the inventory as YAML. Aliases are rejected to prevent expansion attacks. */
public final class InventoryYaml {
  private static final int MAX_NESTING_DEPTH = 20;

  private static final YAMLMapper YAML =
      YAMLMapper.builder(createFactory())
          .serializationInclusion(JsonInclude.Include.NON_NULL)
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .build();
  private static final ObjectReader READER = YAML.readerFor(ConfigurationDocument.class);
  private static final ObjectWriter WRITER = YAML.writerFor(ConfigurationDocument.class);

  private InventoryYaml() {}

  private static YAMLFactory createFactory() {
    LoaderOptions loaderOptions = new LoaderOptions();
    loaderOptions.setNestingDepthLimit(MAX_NESTING_DEPTH);
    loaderOptions.setAllowDuplicateKeys(false);
    return new NoOctalYamlFactory(
        YAMLFactory.builder()
            .loaderOptions(loaderOptions)
            .stringQuotingChecker(new Quoting())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
            .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
            .enable(YAMLGenerator.Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS));
  }

  /**
   * @throws JsonProcessingException when it is not YAML, or not an inventory
   * @throws InvalidInputException when it fails the {@link YamlChecks} or has invisible errors
   */
  public static ConfigurationDocument read(String document) throws IOException {
    String normalizedText = Whitespace.normalize(document);
    try (YAMLParser checkParser = YAML.getFactory().createParser(normalizedText);
        YAMLParser parser = YAML.getFactory().createParser(normalizedText)) {
      YamlChecks.check(checkParser, normalizedText);
      YamlChecks.nextDocument(parser);
      return READER.readValue(parser);
    } catch (UnrecognizedPropertyException unknownProperty) {
      // Where a no-break space follows the colon, the value belongs to the key.
      int line = unknownProperty.getLocation().getLineNr();
      rejectIfPresent(
          Whitespace.findInvisibleError("\n".repeat(line - 1) + unknownProperty.getPropertyName()));
      throw unknownProperty;
    } catch (MismatchedInputException mismatch) {
      throw mismatch;
    } catch (JsonProcessingException parseError) {
      rejectIfPresent(Whitespace.findInvisibleError(normalizedText));
      throw parseError;
    }
  }

  private static void rejectIfPresent(Optional<String> reason) {
    reason.ifPresent(message -> {
      throw new InvalidInputException("", message);
    });
  }

  static byte[] write(ConfigurationDocument document) throws JsonProcessingException {
    return WRITER.writeValueAsBytes(document);
  }

  /**
   * Which texts stand in quotes. YAML 1.1 reads more of them as numbers than Jackson's own rule
   * knows: {@code .nan}, {@code ._1}, {@code 1:1.0}; unquoted they would not be read back as what
   * they were.
   */
  private static final class Quoting extends StringQuotingChecker.Default {
    private static final long serialVersionUID = 1;
    private static final Pattern NUMBER_PATTERN = Pattern.compile("[-+]?(\\..*|[0-9].*:.*)");

    @Override
    public boolean needToQuoteValue(String value) {
      return super.needToQuoteValue(value)
          || NUMBER_PATTERN.matcher(value).matches()
          || TypographicQuotes.enclose(value);
    }
  }

  /**
   * Normalizes tabs and no-break spaces, which YAML does not accept as indentation (YAML 1.2, 5.5
   * and 6.1). They are replaced only at the start of a line and after a key, never inside a value.
   */
  private static final class Whitespace {
    private static final char NO_BREAK_SPACE = '\u00A0';
    private static final Pattern STRUCTURE_PATTERN =
        Pattern.compile("^[\\t \u00A0]*(?:-[\\t \u00A0]+)*(?:[A-Za-z_]+:[\\t \u00A0]+)?");
    private static final Pattern MIXED_INDENT_PATTERN =
        Pattern.compile("^(?: +\\t|\\t+ )[\\t ]*[^\\s#]");

    private Whitespace() {}

    static String normalize(String text) {
      if (text.indexOf('\t') < 0 && text.indexOf(NO_BREAK_SPACE) < 0) {
        return text;
      }
      StringBuilder normalizedText = new StringBuilder();
      for (String line : text.split("(?<=\n)", -1)) {
        Matcher structureMatcher = STRUCTURE_PATTERN.matcher(line);
        int structureEnd = structureMatcher.find() ? structureMatcher.end() : 0;
        String prefix = line.substring(0, structureEnd).replace(NO_BREAK_SPACE, ' ');
        normalizedText.append(prefix.startsWith("\t") ? prefix.replace("\t", "  ") : prefix);
        normalizedText.append(line, structureEnd, line.length());
      }
      return normalizedText.toString();
    }

    /** Names what an eye does not see in a document that cannot be read. */
    static Optional<String> findInvisibleError(String text) {
      List<String> lines = text.lines().toList();
      for (int i = 0; i < lines.size(); i++) {
        String line = lines.get(i);
        if (MIXED_INDENT_PATTERN.matcher(line).find()) {
          return Optional.of(
              "(line " + (i + 1) + ") is indented by tabs and spaces; use only spaces");
        }
        if (line.indexOf(NO_BREAK_SPACE) >= 0) {
          return Optional.of(
              "(line " + (i + 1) + ") contains a no-break space; use an ordinary space instead");
        }
        if (line.matches(".*[\u2018-\u201F\u00AB\u00BB].*")) {
          return Optional.of(
              "(line " + (i + 1) + ") contains typographic quotes; use straight quotes instead");
        }
      }
      return Optional.empty();
    }
  }
}
