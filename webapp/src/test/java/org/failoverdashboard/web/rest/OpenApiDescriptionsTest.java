package org.failoverdashboard.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks the generated OpenAPI document against {@code schema-descriptions.properties}. */
final class OpenApiDescriptionsTest {
  /** The paths whose requests and responses must be fully described. */
  private static final Pattern DESCRIBED_PATHS =
      Pattern.compile(
          "/api/v1/(clusters|status|readiness|operations|approvals|scheduled-switchovers|incidents)(/.*)?");

  private static final Pattern QUOTED_NAME = Pattern.compile("`([^`]*)`");

  private final Properties texts = OpenApiFilter.load("schema-descriptions.properties");
  private final JsonNode document;
  private final JsonNode schemas;

  OpenApiDescriptionsTest() throws IOException {
    document = new JsonMapper().readTree(new File("target/generated/openapi.json"));
    schemas = document.at("/components/schemas");
  }

  @Test
  void everySchemaHasAUniqueTitle() {
    assertThat(schemas.fieldNames())
        .toIterable()
        .isNotEmpty()
        .filteredOn(name -> schemas.path(name).path("title").asText().isBlank())
        .as("schemas without a title in schema-descriptions.properties")
        .isEmpty();
    assertThat(schemas.valueStream().map(schema -> schema.path("title").asText()))
        .doesNotHaveDuplicates();
  }

  @Test
  void everyPropertyOfTheDescribedPathsHasADescription() {
    Set<String> references = new TreeSet<>();
    document
        .path("paths")
        .forEachEntry((path, item) -> {
          if (DESCRIBED_PATHS.matcher(path).matches()) {
            collectReferences(item, references);
          }
        });
    List<String> undescribed = new ArrayList<>();
    for (String reference : references) {
      document
          .at(reference)
          .path("properties")
          .forEachEntry((name, property) -> {
            if (property.path("description").asText().isBlank()) {
              undescribed.add(reference + "." + name);
            }
          });
    }

    assertThat(references)
        .contains("/components/schemas/PolicyForm", "/components/schemas/LostChange");
    assertThat(undescribed)
        .as("properties without a description in schema-descriptions.properties")
        .isEmpty();
  }

  @Test
  void everyDescriptionIsPublishedOnExistingSchemaOrProperty() {
    assertThat(texts.stringPropertyNames())
        .isNotEmpty()
        .filteredOn(key -> !publishedText(key).equals(texts.getProperty(key)))
        .as("entries of schema-descriptions.properties that are not in the document")
        .isEmpty();
  }

  @Test
  void descriptionsMentionOnlyExistingPropertiesAndEnumConstants() {
    Set<String> constants =
        schemas
            .valueStream()
            .flatMap(schema -> schema.path("enum").valueStream())
            .map(JsonNode::asText)
            .collect(Collectors.toSet());
    List<String> unknownNames = new ArrayList<>();
    for (String key : texts.stringPropertyNames()) {
      JsonNode properties = schemas.path(key.split("\\.", 2)[0]).path("properties");
      QUOTED_NAME
          .matcher(texts.getProperty(key))
          .results()
          .map(match -> match.group(1))
          .filter(name -> !properties.has(name) && !constants.contains(name))
          .forEach(name -> unknownNames.add(key + " mentions " + name));
    }

    assertThat(unknownNames).isEmpty();
  }

  private void collectReferences(JsonNode node, Set<String> references) {
    for (String reference : node.findValuesAsText("$ref")) {
      String pointer = reference.substring(1);
      if (references.add(pointer)) {
        collectReferences(document.at(pointer), references);
      }
    }
  }

  /** Returns the document's text for an entry, in the format of the file. */
  private String publishedText(String key) {
    String[] parts = key.split("\\.", 2);
    JsonNode schema = schemas.path(parts[0]);
    if (parts.length == 2) {
      return schema.path("properties").path(parts[1]).path("description").asText();
    }
    String title = schema.path("title").asText();
    return texts.getProperty(key).contains(" | ")
        ? title + " | " + schema.path("description").asText()
        : title;
  }
}
