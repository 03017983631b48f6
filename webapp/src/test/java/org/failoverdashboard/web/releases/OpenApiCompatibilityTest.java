package org.failoverdashboard.web.releases;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.File;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the OpenAPI document of this build with those of earlier releases. */
final class OpenApiCompatibilityTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Set<String> NAMING_KEYS = Set.of("$ref", "enum", "operationId", "tags");

  private final JsonNode current;

  OpenApiCompatibilityTest() throws IOException {
    current = JSON.readTree(new File("target/generated/openapi.json"));
  }

  @ParameterizedTest
  @EnumSource
  void keepsReleasedPathsParametersFieldsAndSchemaNames(ReleaseFixture release) throws IOException {
    JsonNode previousSpec = release.promisedApi();

    assertThat(OpenApiDiff.breakingChanges(previousSpec, current)).isEmpty();
    assertThat(previousSpec.at("/components/schemas").fieldNames())
        .toIterable()
        .isNotEmpty()
        .allMatch(current.at("/components/schemas")::has);
  }

  /** Numbered schema names such as {@code Kind1} are stable since the second release. */
  @ParameterizedTest
  @EnumSource(names = {"SECOND", "SIXTH"})
  void keepsTheNamesThatClientGeneratorsUse(ReleaseFixture release) throws IOException {
    Set<String> names = names(current);

    assertThat(names(release.promisedApi()))
        .isNotEmpty()
        .filteredOn(name -> !names.contains(name))
        .isEmpty();
  }

  @Test
  void everyReferenceResolves() {
    assertThat(current.findValuesAsText("$ref"))
        .isNotEmpty()
        .allMatch(reference -> current.at(reference.substring(1)).isObject());
  }

  @Test
  void comparisonDetectsRemovedPathsAndParameters() throws IOException {
    JsonNode previousSpec = ReleaseFixture.FIRST.json("openapi.json");
    String modifiedSpec =
        previousSpec
            .toString()
            .replace("\"dry_run\"", "\"dry\"")
            .replace("/api/v1/storm-brake\"", "/api/v1/brake\"");

    assertThat(OpenApiDiff.breakingChanges(previousSpec, JSON.readTree(modifiedSpec)))
        .contains("get /api/v1/storm-brake is gone")
        .anyMatch(change -> change.contains("parameter query dry_run is gone"));
  }

  private static Set<String> names(JsonNode document) {
    Set<String> names = new TreeSet<>();
    collect(document, "", "", names);
    return names;
  }

  private static void collect(JsonNode node, String path, String key, Set<String> names) {
    if (node.isTextual() && NAMING_KEYS.contains(key)) {
      names.add(path + " = " + node.asText());
    }
    // Without an id, generators name the method after the path. Adding an id would rename it.
    if (node.has("responses") && !node.has("operationId")) {
      names.add(path + " has no operationId");
    }
    if (node.isArray()) {
      node.forEach(item -> collect(item, path, key, names));
    }
    node.forEachEntry((name, child) -> collect(child, path + " " + name, name, names));
  }
}
