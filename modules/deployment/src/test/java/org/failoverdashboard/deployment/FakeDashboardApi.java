package org.failoverdashboard.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.function.Supplier;

/**
 * A fake Failover Dashboard REST API with the cluster {@code billing} and a cluster without a
 * primary.
 */
final class FakeDashboardApi implements AutoCloseable {
  /** The id of billing. */
  static final String CLUSTER = "0199a000-0000-7000-8000-000000000000";

  private static final String INVENTORY_JSON =
      """
      {"clusters":[{"name":"billing","nodes":[
        {"name":"billing-fra","host":"10.1.0.4","port":5433},
        {"name":"billing-iad","host":"10.2.0.4","port":5432},
        {"name":"billing-six","host":"2001:db8::4","port":5432}]}]}
      """;
  private static final String STATUS_TEMPLATE =
      """
      {"clusters":[{"id":"%s","name":"billing","term":%d,"primary":%s,"nodes":[
        {"name":%s,"state":"%s","simulated":null}]},{"name":"new","term":0,"primary":null,"nodes":[]}]}
      """;

  private final HttpServer server;
  private volatile String status = "";

  FakeDashboardApi() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    serve("/api/v1/inventory", () -> INVENTORY_JSON);
    serve("/api/v1/status", () -> status);
    server.start();
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  void publish(long term, String node) {
    setStatus(CLUSTER, term, node, "PRIMARY");
  }

  void setStatus(String cluster, long term, String node, String state) {
    String name = '"' + node + '"';
    status = STATUS_TEMPLATE.formatted(cluster, term, name, name, state);
  }

  void losePrimary(long term, String node) {
    status = STATUS_TEMPLATE.formatted(CLUSTER, term, "null", '"' + node + '"', "DOWN");
  }

  void becomeStandbyCluster(long term) {
    status =
        STATUS_TEMPLATE.formatted(
            CLUSTER,
            term,
            "null,\"diagnosis\":{\"kind\":\"FOLLOWING\"}",
            "\"billing-fra\"",
            "STREAMING");
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private void serve(String path, Supplier<String> document) {
    server.createContext(
        path,
        exchange -> {
          byte[] body = document.get().getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }
}
