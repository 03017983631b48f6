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
  private final JsonNode earlier;
  private final JsonNode later;
  private final List<String> gone = new ArrayList<>();

  private OpenApiDiff(JsonNode earlier, JsonNode later) {
    this.earlier = earlier;
    this.later = later;
  }

  /** Returns one description per breaking change. */
  static List<String> breakingChanges(JsonNode earlier, JsonNode later) {
    OpenApiDiff openApiDiff = new OpenApiDiff(earlier, later);
    earlier
        .path("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .properties()
                .forEach(method ->
                    openApiDiff.compare(path.getKey(), method.getKey(), method.getValue())));
    return openApiDiff.gone;
  }

  private void compare(String path, String method, JsonNode before) {
    if (!Set.of("get", "put", "post", "delete", "patch").contains(method)) {
      return;
    }
    String where = method + " " + path;
    JsonNode now = later.path("paths").path(path).path(method);
    if (now.isMissingNode()) {
      gone.add(where + " is gone");
      return;
    }
    Map<String, Boolean> sent = parameters(before);
    Map<String, Boolean> taken = parameters(now);
    sent.keySet().stream()
        .filter(name -> !taken.containsKey(name))
        .forEach(name -> gone.add(where + ": parameter " + name + " is gone"));
    taken.forEach((name, required) -> {
      if (required && !sent.containsKey(name)) {
        gone.add(where + ": parameter " + name + " became required");
      }
    });
    JsonNode asked = schema(before.path("requestBody"));
    JsonNode askedNow = schema(now.path("requestBody"));
    missing(where + " request", fields(earlier, asked), fields(later, askedNow));
    Set<String> required = required(later, askedNow);
    required.removeAll(required(earlier, asked));
    required.forEach(field -> gone.add(where + ": field " + field + " became required"));
    before
        .path("responses")
        .properties()
        .forEach(answer -> {
          JsonNode answerNow = now.path("responses").path(answer.getKey());
          if (answer.getKey().startsWith("2")) {
            missing(
                where + " answer " + answer.getKey(),
                fields(earlier, schema(answer.getValue())),
                fields(later, schema(answerNow)));
          }
        });
  }

  private void missing(String where, Set<String> before, Set<String> now) {
    before.stream()
        .filter(field -> !now.contains(field))
        .forEach(field -> gone.add(where + ": field " + field + " is gone"));
  }

  /** Maps each parameter to whether it is required. */
  private static Map<String, Boolean> parameters(JsonNode operation) {
    Map<String, Boolean> parameters = new HashMap<>();
    for (JsonNode each : operation.path("parameters")) {
      if (each.has("name")) {
        String name = each.path("in").asText() + " " + each.path("name").asText();
        parameters.put(name, each.path("required").asBoolean());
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

  private static JsonNode resolved(JsonNode document, JsonNode schema) {
    JsonNode at = schema;
    while (at.has("$ref")) {
      at = document.at(at.path("$ref").asText().substring(1));
    }
    return at;
  }

  private static Set<String> required(JsonNode document, JsonNode schema) {
    Set<String> names = new HashSet<>();
    resolved(document, schema).path("required").forEach(name -> names.add(name.asText()));
    return names;
  }

  private static Set<String> fields(JsonNode document, JsonNode schema) {
    Set<String> names = new HashSet<>();
    collect(document, schema, "", names, Set.of());
    return names;
  }

  /**
   * @param above the references already followed, to stop at recursive schemas
   */
  private static void collect(
      JsonNode document, JsonNode schema, String prefix, Set<String> names, Set<String> above) {
    String reference = schema.path("$ref").asText();
    if (above.contains(reference)) {
      return;
    }
    Set<String> within = new HashSet<>(above);
    if (!reference.isEmpty()) {
      within.add(reference);
    }
    JsonNode at = resolved(document, schema);
    for (String group : List.of("allOf", "anyOf", "oneOf")) {
      at.path(group).forEach(part -> collect(document, part, prefix, names, within));
    }
    if (at.has("items")) {
      collect(document, at.path("items"), prefix + "[].", names, within);
    }
    at.path("properties")
        .properties()
        .forEach(field -> {
          names.add(prefix + field.getKey());
          collect(document, field.getValue(), prefix + field.getKey() + ".", names, within);
        });
  }
}
