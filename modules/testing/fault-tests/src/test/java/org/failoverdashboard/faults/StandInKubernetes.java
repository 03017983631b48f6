package org.failoverdashboard.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Serves CloudNativePG resources with merge patches, the status subresource, dry runs, optimistic
 * locking and schema validation. {@link CloudNativePgApiServerIT} uses a real API server.
 */
final class StandInKubernetes implements AutoCloseable {
  static final String HEALTHY_PHASE = "Cluster in healthy state";
  private static final JsonMapper JSON = new JsonMapper();
  private static final String CLUSTERS_PATH =
      "/apis/postgresql.cnpg.io/v1/namespaces/databases/clusters/";

  /** The patches that were not dry runs, including rejected ones. */
  final List<JsonNode> patches = new CopyOnWriteArrayList<>();

  /** What may not be patched, such as {@code east} or {@code east/status}. */
  final Set<String> forbidden = ConcurrentHashMap.newKeySet();

  volatile Runnable beforePatch = () -> {};
  volatile Consumer<String> afterPatch = _ -> {};
  volatile boolean respondsToPatches = true;

  private final Map<String, ObjectNode> resources = new HashMap<>();
  private final HttpServer server;
  private int version = 1;

  /** Writes the connection {@code local} into the directory. */
  StandInKubernetes(Path directory) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(CLUSTERS_PATH, this::handle);
    server.start();
    Path connectionDirectory = Files.createDirectories(directory.resolve("local"));
    Files.writeString(
        connectionDirectory.resolve("server"), "http://127.0.0.1:" + server.getAddress().getPort());
    Files.writeString(connectionDirectory.resolve("token"), "secret\n");
    resources.put("east", resource("east"));
    resources.put("west", resource("west"));
  }

  /** Returns a healthy cluster of two pods, in a topology whose primary cluster is east. */
  static ObjectNode resource(String name) throws IOException {
    return (ObjectNode)
        JSON.readTree(
            """
            {"apiVersion": "postgresql.cnpg.io/v1", "kind": "Cluster",
             "metadata": {"name": "%1$s", "resourceVersion": "1",
                          "annotations": {"failover-dashboard/cluster": "%1$s"}},
             "spec": {"instances": 2, "replica": {"primary": "east", "source": "east"},
                      "externalClusters": [{"name": "east"}, {"name": "west"}]},
             "status": {"currentPrimary": "%1$s-1", "targetPrimary": "%1$s-1", "phase": "%2$s",
                        "instanceNames": ["%1$s-1", "%1$s-2"],
                        "instancesStatus": {"healthy": ["%1$s-1", "%1$s-2"]},
                        "conditions": [
                          {"type": "Ready", "status": "True", "reason": "ClusterIsReady",
                           "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"},
                          {"type": "ContinuousArchiving", "status": "True", "reason": "Working",
                           "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
            """
                .formatted(name, HEALTHY_PHASE));
  }

  synchronized String text(String name, String pointer) {
    return get(name).at(pointer).asText();
  }

  /** Changes a resource, as the operator or another user would. */
  synchronized void set(String name, String parent, String field, String value) {
    get(name).withObject(parent).put(field, value);
    get(name).withObject("metadata").put("resourceVersion", Integer.toString(++version));
  }

  private ObjectNode get(String name) {
    return Objects.requireNonNull(resources.get(name));
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().substring(CLUSTERS_PATH.length());
    String name = path.replace("/status", "");
    if (!"Bearer secret".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      fail(exchange, 401, "Unauthorized");
    } else if (exchange.getRequestMethod().equals("GET")) {
      respond(exchange, 200, get(name));
    } else if (forbidden.contains(path)) {
      fail(exchange, 403, "cannot patch " + path);
    } else if (!"application/merge-patch+json"
        .equals(exchange.getRequestHeaders().getFirst("Content-Type"))) {
      fail(exchange, 415, "unsupported media type");
    } else if (exchange.getRequestURI().toString().contains("dryRun=All")) {
      respond(exchange, 200, get(name));
    } else {
      patch(exchange, name, path.equals(name) ? "spec" : "status");
    }
  }

  private void patch(HttpExchange exchange, String name, String section) throws IOException {
    JsonNode patch = JSON.readTree(exchange.getRequestBody());
    patches.add(patch);
    beforePatch.run();
    ObjectNode next = get(name).deepCopy();
    merge(next.withObject(section), patch.path(section));
    List<String> violations = ClusterSchema.violations(next);
    String current = text(name, "/metadata/resourceVersion");
    if (!patch.at("/metadata/resourceVersion").asText(current).equals(current)) {
      fail(exchange, 409, "the object has been modified");
    } else if (!violations.isEmpty()) {
      fail(exchange, 422, "invalid: " + violations);
    } else if (next.at("/spec/replica").has("promotionToken")
        && !next.at("/spec/replica/primary").asText().equals(name)) {
      // The operator's admission webhook has this rule.
      fail(exchange, 422, "a replica cluster has a promotion token");
    } else {
      next.withObject("metadata").put("resourceVersion", Integer.toString(++version));
      resources.put(name, next);
      afterPatch.accept(name);
      if (respondsToPatches) {
        respond(exchange, 200, next);
      }
    }
  }

  /** RFC 7386. */
  private static void merge(ObjectNode target, JsonNode patch) {
    patch.forEachEntry((name, value) -> {
      if (value.isNull()) {
        target.remove(name);
      } else if (value.isObject()) {
        merge(target.withObject(name), value);
      } else {
        target.set(name, value);
      }
    });
  }

  private static void fail(HttpExchange exchange, int status, String message) throws IOException {
    respond(
        exchange, status, JSON.createObjectNode().put("kind", "Status").put("message", message));
  }

  private static void respond(HttpExchange exchange, int status, JsonNode body) throws IOException {
    byte[] bytes = JSON.writeValueAsBytes(body);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
