package org.failoverdashboard.web.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Makes requests from the description of the interface. */
final class Requests {
  private static final List<String> METHODS = List.of("GET", "POST", "PUT", "DELETE", "PATCH");
  private static final List<String> CONTENT_TYPES =
      List.of(
          "application/json", "application/yaml", "text/plain", "application/xml", "nonsense", "");
  private static final String IMPORT_PATH = "/api/v1/inventory/import";

  private final List<Described> operations = new ArrayList<>();
  private final Chance chance;
  private final Values values;
  private final Documents documents;

  private record Described(String method, String path, JsonNode operation) {}

  Requests(JsonNode openApi, long seed) {
    chance = new Chance(seed);
    values = new Values(chance);
    documents = new Documents(openApi, chance, values);
    openApi
        .path("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .properties()
                .forEach(operation ->
                    operations.add(
                        new Described(
                            operation.getKey().toUpperCase(Locale.ROOT),
                            path.getKey(),
                            operation.getValue()))));
  }

  /** What the description holds. */
  int operationCount() {
    return operations.size();
  }

  Sent next() {
    Described described = chance.pick(operations);
    Map<String, String> headers = new HashMap<>();
    StringBuilder query = new StringBuilder();
    String path = described.path();
    for (JsonNode parameter : described.operation().path("parameters")) {
      String name = parameter.path("name").asText();
      switch (parameter.path("in").asText()) {
        case "path" -> path = path.replace("{" + name + "}", urlEncode(values.text(name)));
        case "query" -> appendParameter(query, name, parameter);
        default -> headers.put(name, sanitizeHeader(values.text(name)));
      }
    }
    if (path.equals(IMPORT_PATH)) {
      // What is not declared there would be pruned: nothing of the installation may go.
      query = new StringBuilder("&dry_run=true");
    }
    return buildRequest(
        described, distortPath(path) + query.toString().replaceFirst("&", "?"), headers);
  }

  private Sent buildRequest(Described described, String target, Map<String, String> headers) {
    String method = chance.oneIn(40) ? chance.pick(METHODS) : described.method();
    JsonNode content = described.operation().path("requestBody").path("content");
    String body = "";
    if (!content.isEmpty()) {
      String type = chance.pick(content.propertyStream().map(Map.Entry::getKey).toList());
      body = documents.generate(content.path(type).path("schema"));
      headers.put("Content-Type", chance.oneIn(20) ? chance.pick(CONTENT_TYPES) : type);
    }
    if (chance.oneIn(30)) {
      headers.put("Accept", chance.pick(List.of("text/html", "image/png", "*/*;q=0", "x", "/")));
    }
    boolean mayBeUnavailable = !described.operation().path("responses").path("503").isMissingNode();
    return new Sent(method, target, Map.copyOf(headers), body, mayBeUnavailable);
  }

  private void appendParameter(StringBuilder query, String name, JsonNode parameter) {
    if (chance.oneIn(3)) {
      return;
    }
    boolean number = parameter.path("schema").path("type").asText().equals("integer");
    String value = number && !chance.oneIn(4) ? Long.toString(values.number()) : values.text(name);
    query.append('&').append(name).append('=').append(urlEncode(value));
  }

  /** Written in another way than anybody would. */
  private String distortPath(String path) {
    return switch (chance.nextInt(40)) {
      case 0 -> path + "/";
      case 1 -> path.replaceFirst("/v1/", "/v1//");
      case 2 -> path + ";a=b";
      case 3 -> path.replaceFirst("/v1/", "/v1/./");
      case 4 -> path + "/%2e%2e/x";
      default -> path;
    };
  }

  private static String urlEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** A client could send no other characters. */
  private static String sanitizeHeader(String text) {
    return text.replaceAll("[^\\x20-\\x7e]", "?");
  }
}
