package org.failoverdashboard.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Validates a resource against CloudNativePG's published schema. Unknown fields are errors. */
final class ClusterSchema {
  static final JsonNode CRD = readCrd();

  private ClusterSchema() {}

  private static JsonNode readCrd() {
    try (InputStream in =
        ClusterSchema.class.getResourceAsStream("/cloudnativepg/clusters-crd.json")) {
      return new JsonMapper().readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the paths of invalid values. */
  static List<String> violations(JsonNode resource) {
    List<String> violations = new ArrayList<>();
    for (String section : List.of("spec", "status")) {
      collectViolations(
          section,
          resource.path(section),
          CRD.at("/spec/versions/0/schema/openAPIV3Schema/properties/" + section),
          violations);
    }
    return violations;
  }

  private static void collectViolations(
      String path, JsonNode value, JsonNode schema, List<String> violations) {
    boolean valid =
        switch (schema.path("type").asText()) {
          case "object" ->
              value.isObject()
                  && schema
                      .path("required")
                      .valueStream()
                      .allMatch(name -> value.has(name.asText()));
          case "array" -> value.isArray();
          case "integer" ->
              value.isIntegralNumber()
                  && value.asLong() >= schema.path("minimum").asLong(Long.MIN_VALUE);
          case "boolean" -> value.isBoolean();
          case "string" -> value.isTextual() && isValid(value.asText(), schema);
          default -> false;
        };
    if (!valid) {
      violations.add(path);
    } else if (value.isArray()) {
      value.forEach(item -> collectViolations(path, item, schema.path("items"), violations));
    } else {
      value.forEachEntry((name, child) ->
          collectViolations(
              path + "." + name,
              child,
              schema.has("properties")
                  ? schema.path("properties").path(name)
                  : schema.path("additionalProperties"),
              violations));
    }
  }

  private static boolean isValid(String text, JsonNode schema) {
    return text.length() >= schema.path("minLength").asInt()
        && text.length() <= schema.path("maxLength").asInt(Integer.MAX_VALUE)
        && text.matches(schema.path("pattern").asText(".*"))
        && (!schema.has("enum")
            || schema.path("enum").valueStream().map(JsonNode::asText).anyMatch(text::equals))
        && (!schema.path("format").asText().equals("date-time")
            || text.matches("\\d{4}-\\d\\d-\\d\\dT[\\d:.]{8,}Z"));
  }
}
