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
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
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
  public static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments parsed = CliArguments.parse(arguments, Set.of("clusters", "seconds"));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException("Usage: ./failover bench alerts [--clusters N] [--seconds N].");
    }
    int clusters = parsed.count("clusters", 1_000);
    Path directory = StateDirectory.of(commandContext.repository(), "bench-alerts");
    StateDirectory.lockAndClear(directory, "The alerts benchmark");
    CliConsole console = commandContext.console();
    Measurements measurements = new Measurements();
    try (LoadTestEnvironment stage =
        console.stepWithResult(
            "Starting Failover Dashboard and " + clusters + " clusters",
            () ->
                LoadTestEnvironment.set(
                    directory, ServerKind.STAND_IN, clusters, PROBE_INTERVAL_MS, commandContext))) {
      ShutdownHook.register("end-alerts", stage::close);
      console.step("Warming up", () -> commandContext.pause(SETTLE));
      console.step("Reading the metrics", () -> scrape(stage, measurements));
      Duration length = Duration.ofSeconds(parsed.count("seconds", 60));
      console.step("Stopping every server", () -> trouble(stage, length, measurements));
    }
    Path file = commandContext.repository().resolve("target/bench/alerts.json");
    ResultFile.write(file, measurements.result(clusters));
    console.print("\n" + measurements.table() + "\nWritten to " + file);
  }

  private static void scrape(LoadTestEnvironment stage, Measurements measurements) {
    MetricsScraper metricsScraper = MetricsScraper.of(stage.first());
    String text = "";
    double slowest = 0;
    for (int i = 0; i < SCRAPES; i++) {
      long begun = stage.environment().time().nanoTime();
      text = metricsScraper.read();
      slowest = Math.max(slowest, (stage.environment().time().nanoTime() - begun) / 1e6);
    }
    long series = text.lines().filter(line -> !line.startsWith("#")).count();
    measurements.state(METRICS, "series", series, "");
    measurements.state(METRICS, "size", text.length() / 1e6, "MB");
    measurements.state(METRICS, "slowest of " + SCRAPES + " scrapes", slowest, "ms");
  }

  private static void trouble(
      LoadTestEnvironment stage, Duration length, Measurements measurements) {
    Queue<Message> messages = new ConcurrentLinkedQueue<>();
    HttpServer receiver = receiver(messages, stage.environment());
    try {
      DashboardClient.Answer saved =
          DashboardClient.of(stage.first())
              .send(
                  "PUT",
                  "/api/v1/alerting/channels/bench",
                  "{\"type\": \"webhook\", \"address\": \"http://127.0.0.1:%d/\"}"
                      .formatted(receiver.getAddress().getPort()));
      if (saved.status() >= 300) {
        throw new LauncherException("No alerts can be sent here: " + saved.body());
      }
      ProcessStats processStats = stage.vitals(stage.first());
      ProcessStats.Moment begun = processStats.now();
      stage.endServers();
      stage.environment().pause(length);
      double first =
          messages.isEmpty() ? Double.NaN : (messages.peek().atNanos() - begun.atNanos()) / 1e9;
      measurements.state(ALERTS, "servers stopped to first notification", first, "s");
      measurements.state(ALERTS, "messages in " + length.toSeconds() + " s", messages.size(), "");
      measurements.state(
          ALERTS, "alerts sent", messages.stream().mapToInt(Message::alerts).sum(), "");
      measurements.state(ALERTS, "CPU usage, of one core", processStats.cpuSince(begun), "%");
    } finally {
      receiver.stop(0);
    }
  }

  private static HttpServer receiver(Queue<Message> messages, CommandContext commandContext) {
    try {
      HttpServer receiver =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      receiver.createContext(
          "/",
          exchange -> {
            long at = commandContext.time().nanoTime();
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
