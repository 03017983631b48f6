package org.failoverdashboard.bench.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.bench.Histogram;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.bench.browsers.BrowserSession;
import org.failoverdashboard.embedded.DashboardServer;
import org.failoverdashboard.embedded.DashboardServerSettings;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StateDirectory;

/**
 * Measures how slow clients (Slowloris) affect other requests, for {@code ./failover bench access}.
 */
public final class AccessBench {
  private static final String PART = "access";
  private static final double P95_MS = 50;
  private static final int PER_SECOND = 50;
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration A_BYTE_EACH = Duration.ofSeconds(5);
  private static final List<String> PATHS = List.of("/api/v1/me", "/api/v1/clusters");
  private static final String HEADERS = "GET /api/v1/me HTTP/1.1\r\nHost: localhost\r\nX-Slow: ";
  private static final String BODY =
      "POST /login.xhtml HTTP/1.1\r\nHost: localhost\r\n"
          + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: 10000\r\n\r\n";

  private final CommandContext commandContext;
  private final int connections;
  private final Duration length;
  private final Measurements measurements = new Measurements();

  private AccessBench(int connections, Duration length, CommandContext commandContext) {
    this.connections = connections;
    this.length = length;
    this.commandContext = commandContext;
  }

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments parsed = CliArguments.parse(arguments, Set.of("connections", "seconds"));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException(
          "Usage: ./failover bench access [--connections N] [--seconds N].");
    }
    new AccessBench(
            parsed.count("connections", 1_000),
            Duration.ofSeconds(parsed.count("seconds", 30)),
            commandContext)
        .measure();
  }

  private void measure() {
    Path directory = StateDirectory.of(commandContext.repository(), "bench-access");
    StateDirectory.lockAndClear(directory, "The access benchmark");
    CliConsole console = commandContext.console();
    DashboardServer dashboardServer =
        console.stepWithResult("Starting Failover Dashboard", () -> start(directory));
    ShutdownHook.register("end-program", dashboardServer::kill);
    console.step("Waiting until it is ready", dashboardServer::awaitReady);
    RestLoad asking =
        new RestLoad(
            BrowserSession.signIn(dashboardServer.uri(), dashboardServer.adminPassword()),
            commandContext);
    console.step("Warming up", () -> asking.ask(PATHS, PER_SECOND, WARM_UP));
    console.step(
        "Measuring alone",
        () -> {
          measurements.times(PART, "alone", asking.ask(PATHS, PER_SECOND, length), 0.95, P95_MS);
        });
    console.step(
        "Measuring with slow headers", () -> beside(dashboardServer, HEADERS, "headers", asking));
    console.step(
        "Measuring with slow bodies", () -> beside(dashboardServer, BODY, "bodies", asking));
    measurements.none(PART, "requests not answered with 200", asking.refused());
    dashboardServer.kill();
    Path file = commandContext.repository().resolve("target/bench/access.json");
    ResultFile.write(file, measurements.result(0));
    console.print("\n" + measurements.table() + "\nWritten to " + file);
  }

  private void beside(DashboardServer dashboardServer, String begun, String what, RestLoad asking) {
    try (SlowSenders senders =
        SlowSenders.open(dashboardServer.uri(), connections, begun, A_BYTE_EACH)) {
      Histogram spread = asking.ask(PATHS, PER_SECOND, length);
      measurements.times(PART, "beside " + connections + " slow " + what, spread, 0.95, P95_MS);
      measurements.state(PART, "slow " + what + " closed by the server", senders.ended(), "");
    }
  }

  private DashboardServer start(Path directory) {
    return DashboardServer.start(
        DashboardServerSettings.onFreePorts(commandContext.repository(), directory, Map.of()),
        commandContext.time());
  }
}
