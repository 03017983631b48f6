package org.failoverdashboard.lab.control;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.EmbeddedServerException;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.Lab;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabException;
import org.failoverdashboard.lab.LabSecrets;
import org.jspecify.annotations.Nullable;

/**
 * Serves the lab's token-protected control API on the loopback address: {@code GET /status}, {@code
 * GET /addresses} and {@code POST /<command>?cluster=..&node=..}. See {@link LabCommands}.
 */
public final class LabControlServer implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();

  private final Lab lab;
  private final LabSimulations simulations;
  private final LabCommands commands;
  private final Path directory;
  private final LabControlFile file;
  private final HttpServer server;

  private LabControlServer(Lab lab, Path directory, HttpServer server, Time time) {
    this.lab = lab;
    this.simulations = new LabSimulations(lab, time);
    this.commands = new LabCommands(lab, simulations);
    this.directory = directory;
    this.file = new LabControlFile(server.getAddress().getPort(), LabSecrets.password());
    this.server = server;
  }

  /**
   * Opens the control and writes its file.
   *
   * @param directory where {@link LabClient} looks for the file
   */
  public static LabControlServer start(Lab lab, Path directory, Time time) {
    try {
      HttpServer server =
          HttpServer.create(
              new InetSocketAddress(
                  InetAddress.getLoopbackAddress(), PortAllocator.shared().next()),
              0);
      LabControlServer control = new LabControlServer(lab, directory, server, time);
      // Copying a server is work on files, which would hold up every virtual thread of a small
      // machine: also the writers, whose waiting is measured.
      server.setExecutor(
          Executors.newThreadPerTaskExecutor(
              Thread.ofPlatform().daemon().name("lab control").factory()));
      server.createContext("/", control::handleRequest);
      server.start();
      control.file.write(directory);
      return control;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot start the lab's control API", e);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    simulations.close();
    try {
      LabControlFile.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot delete the lab's control file", e);
    }
  }

  private record Answer(int status, Object body) {
    static Answer error(int status, String message) {
      return new Answer(status, Map.of("error", message));
    }
  }

  private void handleRequest(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer = dispatch(exchange);
      byte[] json = JSON.writeValueAsBytes(answer.body());
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(answer.status(), json.length);
      exchange.getResponseBody().write(json);
    }
  }

  private Answer dispatch(HttpExchange exchange) {
    if (!isAuthorized(exchange)) {
      return Answer.error(401, "The token of the lab's control file is needed.");
    }
    String commandName = exchange.getRequestURI().getPath().substring(1);
    try {
      if (commandName.equals("status")) {
        return new Answer(200, lab.status());
      }
      if (commandName.equals("addresses")) {
        return new Answer(200, nodeAddresses());
      }
      if (!exchange.getRequestMethod().equals("POST")) {
        return Answer.error(405, "Commands to the lab are sent by POST.");
      }
      return commands
          .run(commandName, parseQuery(exchange.getRequestURI().getRawQuery()))
          .map(message -> new Answer(200, Map.of("done", message)))
          .orElseGet(() -> Answer.error(404, "Unknown lab command " + commandName + "."));
    } catch (LabException | EmbeddedServerException e) {
      return Answer.error(409, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      return Answer.error(500, "The lab failed: " + e);
    }
  }

  /** Returns the address that instances use for each {@code cluster/node}. It queries no server. */
  private Map<String, String> nodeAddresses() {
    Map<String, String> addresses = new LinkedHashMap<>();
    for (LabCluster cluster : lab.clusters()) {
      cluster
          .nodes()
          .forEach(n -> addresses.put(cluster.name() + "/" + n.name(), n.address().toString()));
    }
    return addresses;
  }

  private boolean isAuthorized(HttpExchange exchange) {
    String actualHeader = exchange.getRequestHeaders().getFirst("Authorization");
    String expectedHeader = "Bearer " + file.token();
    return actualHeader != null && MessageDigest.isEqual(utf8(actualHeader), utf8(expectedHeader));
  }

  private static Map<String, String> parseQuery(@Nullable String query) {
    Map<String, String> parameters = new LinkedHashMap<>();
    if (query == null) {
      return parameters;
    }
    for (String pair : query.split("&")) {
      int separatorIndex = pair.indexOf('=');
      if (separatorIndex > 0) {
        parameters.put(
            urlDecode(pair.substring(0, separatorIndex)),
            urlDecode(pair.substring(separatorIndex + 1)));
      }
    }
    return parameters;
  }

  private static String urlDecode(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
