package org.failoverdashboard.bench.live;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.servers.ServerKind;
import org.failoverdashboard.lab.ProgramClient;
import org.failoverdashboard.launcher.Arguments;
import org.failoverdashboard.launcher.Console;
import org.failoverdashboard.launcher.Ending;
import org.failoverdashboard.launcher.Environment;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.StateDirectory;

/**
 * Measures metric scrapes and notifications when a large fleet fails at once, for {@code ./failover
 * bench alerts}.
 */
public final class AlertsBench {
  private static final String METRICS = "metrics";
  private static final String ALERTS = "alerts";
  private static final int PROBE_INTERVAL_MS = 1_000;
  private static final Duration SETTLE = Duration.ofSeconds(30);
  private static final int SCRAPES = 5;

  private AlertsBench() {}

  /**
   * A message that came.
   *
   * @param alerts how many it tells of
   */
  private record Message(long atNanos, int alerts) {}

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, Environment environment) {
    Arguments parsed = Arguments.parse(arguments, Set.of("clusters", "seconds"));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException("Usage: ./failover bench alerts [--clusters N] [--seconds N].");
    }
    int clusters = parsed.count("clusters", 1_000);
    Path directory = StateDirectory.of(environment.repository(), "bench-alerts");
    StateDirectory.takeEmpty(directory, "The benchmark of alerts");
    Console console = environment.console();
    Figures figures = new Figures();
    try (ProgramUnderLoad stage =
        console.make(
            "Starting Failover Dashboard and " + clusters + " clusters",
            () ->
                ProgramUnderLoad.set(
                    directory, ServerKind.STAND_IN, clusters, PROBE_INTERVAL_MS, environment))) {
      Ending.closes("end-alerts", stage::close);
      console.step("Warming up", () -> environment.pause(SETTLE));
      console.step("Reading the metrics", () -> scrape(stage, figures));
      Duration length = Duration.ofSeconds(parsed.count("seconds", 60));
      console.step("Stopping every server", () -> trouble(stage, length, figures));
    }
    Path file = environment.repository().resolve("target/bench/alerts.json");
    ResultFile.write(file, figures.result(clusters));
    console.say("\n" + figures.table() + "\nWritten to " + file);
  }

  private static void scrape(ProgramUnderLoad stage, Figures figures) {
    Metrics metrics = Metrics.of(stage.first());
    String text = "";
    double slowest = 0;
    for (int i = 0; i < SCRAPES; i++) {
      long begun = stage.environment().time().nanoTime();
      text = metrics.read();
      slowest = Math.max(slowest, (stage.environment().time().nanoTime() - begun) / 1e6);
    }
    long series = text.lines().filter(line -> !line.startsWith("#")).count();
    figures.state(METRICS, "series", series, "");
    figures.state(METRICS, "size", text.length() / 1e6, "MB");
    figures.state(METRICS, "slowest of " + SCRAPES + " scrapes", slowest, "ms");
  }

  private static void trouble(ProgramUnderLoad stage, Duration length, Figures figures) {
    Queue<Message> messages = new ConcurrentLinkedQueue<>();
    HttpServer receiver = receiver(messages, stage.environment());
    try {
      ProgramClient.Answer saved =
          ProgramClient.of(stage.first())
              .send(
                  "PUT",
                  "/api/v1/alerting/channels/bench",
                  "{\"type\": \"webhook\", \"address\": \"http://127.0.0.1:%d/\"}"
                      .formatted(receiver.getAddress().getPort()));
      if (saved.status() >= 300) {
        throw new LauncherException("No alerts can be sent here: " + saved.body());
      }
      Vitals vitals = stage.vitals(stage.first());
      Vitals.Moment begun = vitals.now();
      stage.endServers();
      stage.environment().pause(length);
      double first =
          messages.isEmpty() ? Double.NaN : (messages.peek().atNanos() - begun.atNanos()) / 1e9;
      figures.state(ALERTS, "from the end of all servers to the first message", first, "s");
      figures.state(ALERTS, "messages in " + length.toSeconds() + " s", messages.size(), "");
      figures.state(ALERTS, "alerts told", messages.stream().mapToInt(Message::alerts).sum(), "");
      figures.state(ALERTS, "processor, of one core", vitals.cpuSince(begun), "%");
    } finally {
      receiver.stop(0);
    }
  }

  private static HttpServer receiver(Queue<Message> messages, Environment environment) {
    try {
      HttpServer receiver =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      receiver.createContext(
          "/",
          exchange -> {
            long at = environment.time().nanoTime();
            int alerts = new JsonMapper().readTree(exchange.getRequestBody()).path("alerts").size();
            messages.add(new Message(at, alerts));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
          });
      receiver.start();
      return receiver;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot listen for alerts", e);
    }
  }
}
