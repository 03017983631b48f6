package org.failoverdashboard.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.failoverdashboard.client.commands.ClientCommands;
import org.failoverdashboard.fixtures.ManualTime;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Runs commands against scripted responses. {@code DocumentExamplesIT} runs them against a real
 * server.
 */
abstract class ClientFixture {
  record Request(String line, String body, String authorization, String contentType) {}

  final List<Request> requests = new CopyOnWriteArrayList<>();
  final Map<String, String> settings = new HashMap<>();
  HttpServer server;
  String out = "";
  String err = "";

  /** What the user types; null without a terminal. */
  @Nullable String typedInput;

  private final Map<String, Deque<String>> responses = new ConcurrentHashMap<>();

  @BeforeEach
  void startServer() throws IOException {
    serve(HttpServer.create());
  }

  final void serve(HttpServer unboundServer) throws IOException {
    server = unboundServer;
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  /** Each response is a status and a body with single quotes. The last one repeats. */
  void respond(String path, String... sequence) {
    responses.put(path, new ArrayDeque<>(List.of(sequence)));
  }

  private void handle(HttpExchange exchange) throws IOException {
    String target = exchange.getRequestURI().toString().replace("/api/v1", "");
    requests.add(
        new Request(
            exchange.getRequestMethod() + " " + target,
            new String(exchange.getRequestBody().readAllBytes(), UTF_8).replace('"', '\''),
            exchange.getRequestHeaders().getFirst("Authorization"),
            exchange.getRequestHeaders().getFirst("Content-Type")));
    Deque<String> sequence = responses.get(target.replaceFirst("\\?.*", ""));
    String response =
        sequence == null
            ? "404 {'detail':'Not found.'}"
            : sequence.size() > 1 ? sequence.remove() : sequence.element();
    byte[] body = response.substring(4).replace('\'', '"').getBytes(UTF_8);
    exchange.getResponseHeaders().add("Location", "/elsewhere");
    exchange.getResponseHeaders().add("Connection", "close");
    exchange.sendResponseHeaders(Integer.parseInt(response.substring(0, 3)), body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  void run(int expectedCode, String line) {
    requests.clear();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new ByteArrayInputStream(Objects.toString(typedInput, "").getBytes(UTF_8)),
            new PrintStream(output, true, UTF_8),
            new PrintStream(errors, true, UTF_8),
            typedInput != null);
    ClientEnvironment environment =
        new ClientEnvironment(
            settings, URI.create(url()), () -> Optional.of("local"), terminal, new ManualTime());
    int code =
        Cli.run(
            ClientCommands.ALL_COMMANDS,
            List.of(line.split(" ")),
            terminal,
            command -> ((ClientCommand) command.userObject()).execute(environment));
    out = output.toString(UTF_8);
    err = errors.toString(UTF_8);
    assertThat(code).as(out + err).isEqualTo(expectedCode);
  }
}
