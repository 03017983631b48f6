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
import java.util.concurrent.ConcurrentLinkedQueue;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.servers.ServerKind;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import picocli.CommandLine.Option;

/**
 * Measures metric scrapes and notifications when a large fleet fails at once, for {@code ./failover
 * bench alerts}.
 */
public final class AlertsBench {
  private static final String METRICS_SECTION = "metrics";
  private static final String ALERTS_SECTION = "alerts";
  private static final int PROBE_INTERVAL_MS = 1_000;
  private static final Duration SETTLE_TIME = Duration.ofSeconds(30);
  private static final int SCRAPE_COUNT = 5;

  private AlertsBench() {}

  /**
   * A message that came.
   *
   * @param alerts how many it tells of
   */
  private record Message(long atNanos, int alerts) {}

  static final class Options {
    @Option(names = "--clusters")
    int clusters = 1_000;

    @Option(names = "--seconds")
    Duration seconds = Duration.ofSeconds(60);
  }

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, CommandContext commandContext) {
    Options options = BenchOptions.parse(new Options(), arguments);
    int clusters = options.clusters;
    Path directory = BenchSetup.directory(commandContext, "bench-alerts", "The alerts benchmark");
    CliConsole console = commandContext.console();
    Measurements measurements = new Measurements();
    try (LoadTestEnvironment environment =
        console.stepWithResult(
            "Starting Failover Dashboard and " + clusters + " clusters",
            () ->
                LoadTestEnvironment.start(
                    directory, ServerKind.STAND_IN, clusters, PROBE_INTERVAL_MS, commandContext))) {
      ShutdownHook.register("end-alerts", environment::close);
      console.step("Warming up", () -> commandContext.pause(SETTLE_TIME));
      console.step("Reading the metrics", () -> measureScrapes(environment, measurements));
      Duration length = options.seconds;
      console.step(
          "Stopping every server", () -> measureOutageAlerts(environment, length, measurements));
    }
    measurements.report(commandContext, "alerts", clusters);
  }

  private static void measureScrapes(LoadTestEnvironment environment, Measurements measurements) {
    MetricsScraper metricsScraper = MetricsScraper.of(environment.firstInstance());
    String metricsText = "";
    double maxScrapeTime = 0;
    for (int i = 0; i < SCRAPE_COUNT; i++) {
      long startNanos = environment.commandContext().time().nanoTime();
      metricsText = metricsScraper.scrape();
      maxScrapeTime =
          Math.max(
              maxScrapeTime, (environment.commandContext().time().nanoTime() - startNanos) / 1e6);
    }
    long seriesCount = metricsText.lines().filter(line -> !line.startsWith("#")).count();
    measurements.recordValue(METRICS_SECTION, "series", seriesCount, "");
    measurements.recordValue(METRICS_SECTION, "size", metricsText.length() / 1e6, "MB");
    measurements.recordValue(
        METRICS_SECTION, "slowest of " + SCRAPE_COUNT + " scrapes", maxScrapeTime, "ms");
  }

  private static void measureOutageAlerts(
      LoadTestEnvironment environment, Duration length, Measurements measurements) {
    Queue<Message> messages = new ConcurrentLinkedQueue<>();
    HttpServer receiver = startReceiver(messages, environment.commandContext());
    try {
      DashboardClient.Answer response =
          DashboardClient.of(environment.firstInstance())
              .send(
                  "PUT",
                  "/api/v1/alerting/channels/bench",
                  "{\"type\": \"webhook\", \"address\": \"http://127.0.0.1:%d/\"}"
                      .formatted(receiver.getAddress().getPort()));
      if (response.status() >= 300) {
        throw new LauncherException("No alerts can be sent here: " + response.body());
      }
      ProcessStats processStats = environment.processStats();
      ProcessStats.Moment start = processStats.snapshot();
      environment.stopServers();
      environment.commandContext().pause(length);
      double first =
          messages.isEmpty() ? Double.NaN : (messages.peek().atNanos() - start.atNanos()) / 1e9;
      measurements.recordValue(ALERTS_SECTION, "servers stopped to first notification", first, "s");
      measurements.recordValue(
          ALERTS_SECTION, "messages in " + length.toSeconds() + " s", messages.size(), "");
      measurements.recordValue(
          ALERTS_SECTION, "alerts sent", messages.stream().mapToInt(Message::alerts).sum(), "");
      measurements.recordValue(
          ALERTS_SECTION, "CPU usage, of one core", processStats.cpuSince(start), "%");
    } finally {
      receiver.stop(0);
    }
  }

  private static HttpServer startReceiver(Queue<Message> messages, CommandContext commandContext) {
    try {
      HttpServer receiver =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      receiver.createContext(
          "/",
          exchange -> {
            long receivedNanos = commandContext.time().nanoTime();
            int alertCount =
                new JsonMapper().readTree(exchange.getRequestBody()).path("alerts").size();
            messages.add(new Message(receivedNanos, alertCount));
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
