package org.failoverdashboard.failover.internal.servers;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Answers as Patroni's documentation says ("Patroni REST API"), in the words of its {@code
 * patroni/api.py}; whoever changes something has to sign in.
 */
final class StandInPatroni implements AutoCloseable {
  /** Of user {@code op} with the password {@code s:t}. */
  private static final String BASIC = "Basic b3A6czp0";

  /** To change something. */
  final List<String> asked = Collections.synchronizedList(new ArrayList<>());

  private final HttpServer server;

  /** What it answers to an order. */
  int status = 200;

  String words = "Successfully switched over to \"n2\"";

  StandInPatroni(String host, int port) throws IOException {
    server = HttpServer.create(new InetSocketAddress(host, port), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void answer(HttpExchange request) throws IOException {
    String path = request.getRequestURI().getPath();
    String body = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    if (!request.getRequestMethod().equals("GET")) {
      asked.add(request.getRequestMethod() + " " + path + " " + body);
    }
    String authorization = request.getRequestHeaders().getFirst("Authorization");
    if (path.equals("/cluster")) {
      send(request, 200, CLUSTER);
    } else if (request.getRequestMethod().equals("GET")) {
      send(request, 200, "{\"ttl\": 30}");
    } else if (authorization == null) {
      send(request, 401, "no auth header received");
    } else if (!authorization.equals(BASIC)) {
      send(request, 401, "not authenticated");
    } else {
      send(request, status, path.equals("/config") ? "{\"ttl\": 30}" : words);
    }
  }

  private static void send(HttpExchange request, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    request.sendResponseHeaders(status, bytes.length);
    request.getResponseBody().write(bytes);
    request.close();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private static final String CLUSTER =
      """
      {"members": [
        {"name": "n1", "role": "leader", "state": "running", "host": "127.0.0.1", "port": 5432,
         "api_url": "http://127.0.0.1:8008/patroni", "timeline": 5},
        {"name": "n2", "role": "replica", "state": "streaming", "host": "127.0.0.2", "port": 5432,
         "api_url": "http://127.0.0.2:8008/patroni", "timeline": 5, "lag": 0,
         "pending_restart": true, "tags": {"nofailover": true}}],
       "pause": true}
      """;
}
