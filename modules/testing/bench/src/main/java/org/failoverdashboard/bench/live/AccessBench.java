package org.failoverdashboard.bench.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.Histogram;
import org.failoverdashboard.bench.browsers.BrowserSession;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.ShutdownHook;
import picocli.CommandLine.Option;

/**
 * Measures how slow clients (Slowloris) affect other requests, for {@code ./failover bench access}.
 */
public final class AccessBench {
  private static final String SECTION = "access";
  private static final double P95_TARGET_MS = 50;
  private static final int REQUESTS_PER_SECOND = 50;
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration BYTE_INTERVAL = Duration.ofSeconds(5);
  private static final List<String> PATHS = List.of("/api/v1/me", "/api/v1/clusters");
  private static final String PARTIAL_HEADERS =
      "GET /api/v1/me HTTP/1.1\r\nHost: localhost\r\nX-Slow: ";
  private static final String PARTIAL_BODY =
      "POST /login.xhtml HTTP/1.1\r\nHost: localhost\r\n"
          + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: 10000\r\n\r\n";

  private final CommandContext commandContext;
  private final int connectionCount;
  private final Duration length;
  private final Measurements measurements = new Measurements();

  private AccessBench(int connectionCount, Duration length, CommandContext commandContext) {
    this.connectionCount = connectionCount;
    this.length = length;
    this.commandContext = commandContext;
  }

  static final class Options {
    @Option(names = "--connections")
    int connections = 1_000;

    @Option(names = "--seconds")
    Duration seconds = Duration.ofSeconds(30);
  }

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, CommandContext commandContext) {
    Options options = BenchOptions.parse(new Options(), arguments);
    new AccessBench(options.connections, options.seconds, commandContext).runBenchmark();
  }

  private void runBenchmark() {
    Path directory = BenchSetup.directory(commandContext, "bench-access", "The access benchmark");
    CliConsole console = commandContext.console();
    var settings =
        DashboardServerSettings.onFreePorts(commandContext.repository(), directory, Map.of());
    DashboardServer dashboardServer =
        console.stepWithResult(
            "Starting Failover Dashboard",
            () -> DashboardServer.start(settings, commandContext.time()));
    ShutdownHook.register("end-program", dashboardServer::kill);
    console.step("Waiting until it is ready", dashboardServer::awaitReady);
    RestLoad load =
        new RestLoad(
            BrowserSession.signIn(dashboardServer.uri(), dashboardServer.adminPassword()),
            commandContext);
    console.step("Warming up", () -> load.run(PATHS, REQUESTS_PER_SECOND, WARM_UP));
    console.step(
        "Measuring alone",
        () -> {
          measurements.recordPercentiles(
              SECTION, "alone", load.run(PATHS, REQUESTS_PER_SECOND, length), 0.95, P95_TARGET_MS);
        });
    console.step(
        "Measuring with slow headers",
        () -> measureWithSlowSenders(dashboardServer, PARTIAL_HEADERS, "headers", load));
    console.step(
        "Measuring with slow bodies",
        () -> measureWithSlowSenders(dashboardServer, PARTIAL_BODY, "bodies", load));
    measurements.expectZero(SECTION, "requests not answered with 200", load.failureCount());
    dashboardServer.kill();
    measurements.report(commandContext, "access", 0);
  }

  private void measureWithSlowSenders(
      DashboardServer dashboardServer, String requestPrefix, String label, RestLoad load) {
    try (SlowSenders senders =
        SlowSenders.open(dashboardServer.uri(), connectionCount, requestPrefix, BYTE_INTERVAL)) {
      Histogram latency = load.run(PATHS, REQUESTS_PER_SECOND, length);
      measurements.recordPercentiles(
          SECTION, "beside " + connectionCount + " slow " + label, latency, 0.95, P95_TARGET_MS);
      measurements.recordValue(
          SECTION, "slow " + label + " closed by the server", senders.closedCount(), "");
    }
  }
}
