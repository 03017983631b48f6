package org.failoverdashboard.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;

/**
 * A fake Kubernetes API with type validation and optimistic concurrency (kubernetes.io, "API
 * Concepts").
 */
final class FakeKubernetesApi implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();

  private final HttpServer server;
  private final Map<String, JsonNode> objects = new HashMap<>();
  private int version;

  FakeKubernetesApi() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  synchronized JsonNode object(String path) {
    return objects.getOrDefault(path, JSON.missingNode());
  }

  synchronized void remove(String path) {
    objects.remove(path);
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    JsonNode requestBody = JSON.readTree(exchange.getRequestBody());
    int status =
        switch (exchange.getRequestMethod()) {
          case "GET" -> objects.containsKey(path) ? 200 : 404;
          case "POST" ->
              create(path + "/" + requestBody.at("/metadata/name").asText(), requestBody);
          case "PUT" -> replace(path, requestBody);
          case "DELETE" -> delete(path, requestBody.at("/preconditions/resourceVersion"));
          default -> 405;
        };
    byte[] body = object(path).toString().getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private int create(String path, JsonNode resource) {
    return objects.containsKey(path) ? 409 : store(path, resource, 201);
  }

  private int replace(String path, JsonNode resource) {
    JsonNode now = object(path);
    if (!now.at("/metadata/resourceVersion").equals(resource.at("/metadata/resourceVersion"))) {
      return 409;
    }
    // "This field is immutable after creation" (EndpointSlice).
    return now.path("addressType").equals(resource.path("addressType"))
        ? store(path, resource, 200)
        : 422;
  }

  private int delete(String path, JsonNode expectedVersion) {
    if (!object(path).at("/metadata/resourceVersion").equals(expectedVersion)) {
      return 409;
    }
    objects.remove(path);
    return 200;
  }

  private int store(String path, JsonNode resource, int status) {
    Manifests.check(resource);
    if (resource.path("kind").asText().equals("Service")) {
      // The default of a single-stack cluster.
      resource.withObject("spec").withArray("ipFamilies").add("IPv4");
    }
    ((ObjectNode) resource)
        .withObject("metadata")
        .put("resourceVersion", Integer.toString(++version));
    objects.put(path, resource);
    return status;
  }
}
