package org.failoverdashboard.failover.internal.servers;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * A stand-in for Patroni's REST API, with the access checks and messages of {@code patroni/api.py}.
 */
final class StandInPatroni implements AutoCloseable {
  /** Of user {@code op} with the password {@code s:t}. */
  private static final String BASIC_AUTH_HEADER = "Basic b3A6czp0";

  /** To change something. */
  final List<String> requests = Collections.synchronizedList(new ArrayList<>());

  private final HttpServer server;

  /** The HTTP status of its response to a request. */
  int status = 200;

  String responseBody = "Successfully switched over to \"n2\"";

  StandInPatroni(String host, int port) throws IOException {
    this(HttpServer.create(new InetSocketAddress(host, port), 0));
  }

  private StandInPatroni(HttpServer server) {
    this.server = server;
    server.createContext("/", this::handleRequest);
    server.start();
  }

  /**
   * Starts one with {@code verify_client} set to {@code certificateRequired} or {@code optional}.
   */
  static StandInPatroni withClientVerification(SSLContext context, boolean certificateRequired)
      throws IOException {
    HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(context) {
          @Override
          public void configure(HttpsParameters tlsParameters) {
            SSLParameters parameters = context.getDefaultSSLParameters();
            if (certificateRequired) {
              parameters.setNeedClientAuth(true);
            } else {
              parameters.setWantClientAuth(true);
            }
            tlsParameters.setSSLParameters(parameters);
          }
        });
    return new StandInPatroni(server);
  }

  private static boolean hasCertificate(HttpsExchange request) {
    try {
      return request.getSSLSession().getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException noCertificate) {
      return false;
    }
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void handleRequest(HttpExchange request) throws IOException {
    String path = request.getRequestURI().getPath();
    String body = new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    if (!request.getRequestMethod().equals("GET")) {
      requests.add(request.getRequestMethod() + " " + path + " " + body);
    }
    String authorization = request.getRequestHeaders().getFirst("Authorization");
    if (path.equals("/cluster")) {
      send(request, 200, CLUSTER);
    } else if (request.getRequestMethod().equals("GET")) {
      send(request, 200, "{\"ttl\": 30}");
    } else if (request instanceof HttpsExchange tls && !hasCertificate(tls)) {
      send(request, 403, "client certificate required");
    } else if (authorization == null) {
      send(request, 401, "no auth header received");
    } else if (!authorization.equals(BASIC_AUTH_HEADER)) {
      send(request, 401, "not authenticated");
    } else if (body.equals("{}")) {
      send(request, 400, "<html>Bad Request</html>");
    } else {
      send(request, status, path.equals("/config") ? "{\"ttl\": 30}" : responseBody);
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
