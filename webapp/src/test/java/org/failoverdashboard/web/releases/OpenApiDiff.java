package org.failoverdashboard.web.releases;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds breaking changes between two OpenAPI documents: removed operations, parameters and fields,
 * and inputs that became required.
 */
final class OpenApiDiff {
  private final JsonNode oldSpec;
  private final JsonNode newSpec;
  private final List<String> changes = new ArrayList<>();

  private OpenApiDiff(JsonNode oldSpec, JsonNode newSpec) {
    this.oldSpec = oldSpec;
    this.newSpec = newSpec;
  }

  /** Returns one description per breaking change. */
  static List<String> breakingChanges(JsonNode oldSpec, JsonNode newSpec) {
    OpenApiDiff openApiDiff = new OpenApiDiff(oldSpec, newSpec);
    oldSpec
        .path("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .properties()
                .forEach(method ->
                    openApiDiff.compare(path.getKey(), method.getKey(), method.getValue())));
    return openApiDiff.changes;
  }

  private void compare(String path, String method, JsonNode before) {
    if (!Set.of("get", "put", "post", "delete", "patch").contains(method)) {
      return;
    }
    String location = method + " " + path;
    JsonNode now = newSpec.path("paths").path(path).path(method);
    if (now.isMissingNode()) {
      changes.add(location + " is gone");
      return;
    }
    Map<String, Boolean> oldParameters = parameters(before);
    Map<String, Boolean> newParameters = parameters(now);
    oldParameters.keySet().stream()
        .filter(name -> !newParameters.containsKey(name))
        .forEach(name -> changes.add(location + ": parameter " + name + " is gone"));
    newParameters.forEach((name, required) -> {
      if (required && !oldParameters.containsKey(name)) {
        changes.add(location + ": parameter " + name + " became required");
      }
    });
    JsonNode oldRequest = schema(before.path("requestBody"));
    JsonNode newRequest = schema(now.path("requestBody"));
    reportMissingFields(
        location + " request", fields(oldSpec, oldRequest), fields(newSpec, newRequest));
    Set<String> requiredFields = requiredFields(newSpec, newRequest);
    requiredFields.removeAll(requiredFields(oldSpec, oldRequest));
    requiredFields.forEach(
        field -> changes.add(location + ": field " + field + " became required"));
    before
        .path("responses")
        .properties()
        .forEach(response -> {
          JsonNode newResponse = now.path("responses").path(response.getKey());
          if (response.getKey().startsWith("2")) {
            reportMissingFields(
                location + " answer " + response.getKey(),
                fields(oldSpec, schema(response.getValue())),
                fields(newSpec, schema(newResponse)));
          }
        });
  }

  private void reportMissingFields(String location, Set<String> before, Set<String> now) {
    before.stream()
        .filter(field -> !now.contains(field))
        .forEach(field -> changes.add(location + ": field " + field + " is gone"));
  }

  /** Maps each parameter to whether it is required. */
  private static Map<String, Boolean> parameters(JsonNode operation) {
    Map<String, Boolean> parameters = new HashMap<>();
    for (JsonNode parameter : operation.path("parameters")) {
      if (parameter.has("name")) {
        String name = parameter.path("in").asText() + " " + parameter.path("name").asText();
        parameters.put(name, parameter.path("required").asBoolean());
      }
    }
    return parameters;
  }

  private static JsonNode schema(JsonNode body) {
    return body.path("content")
        .valueStream()
        .findFirst()
        .map(media -> media.path("schema"))
        .orElse(MissingNode.getInstance());
  }

  private static JsonNode resolve(JsonNode document, JsonNode schema) {
    JsonNode current = schema;
    while (current.has("$ref")) {
      current = document.at(current.path("$ref").asText().substring(1));
    }
    return current;
  }

  private static Set<String> requiredFields(JsonNode document, JsonNode schema) {
    Set<String> names = new HashSet<>();
    resolve(document, schema).path("required").forEach(name -> names.add(name.asText()));
    return names;
  }

  private static Set<String> fields(JsonNode document, JsonNode schema) {
    Set<String> names = new HashSet<>();
    collect(document, schema, "", names, Set.of());
    return names;
  }

  /**
   * @param ancestors the references already followed, to stop at recursive schemas
   */
  private static void collect(
      JsonNode document, JsonNode schema, String prefix, Set<String> names, Set<String> ancestors) {
    String reference = schema.path("$ref").asText();
    if (ancestors.contains(reference)) {
      return;
    }
    Set<String> visited = new HashSet<>(ancestors);
    if (!reference.isEmpty()) {
      visited.add(reference);
    }
    JsonNode resolved = resolve(document, schema);
    for (String group : List.of("allOf", "anyOf", "oneOf")) {
      resolved.path(group).forEach(part -> collect(document, part, prefix, names, visited));
    }
    if (resolved.has("items")) {
      collect(document, resolved.path("items"), prefix + "[].", names, visited);
    }
    resolved
        .path("properties")
        .properties()
        .forEach(field -> {
          names.add(prefix + field.getKey());
          collect(document, field.getValue(), prefix + field.getKey() + ".", names, visited);
        });
  }
}
