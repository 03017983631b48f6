package org.failoverdashboard.bench.live;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StateDirectory;

/**
 * Measures startup time and resource usage with ten three-node clusters, for {@code ./failover
 * bench start}.
 */
public final class StartBench {
  private static final String PART = "start";
  private static final int CLUSTERS = 10;
  private static final String[] REGIONS = {"eu-central-1", "eu-west-1", "us-east-1"};
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(50);

  private static final double RESIDENT_MB = 500;
  private static final double IDLE_PERCENT = 5;

  private final Path command;
  private final CommandContext commandContext;
  private final Path directory;
  private final int port = PortAllocator.shared().next();
  private final String password = UUID.randomUUID().toString();
  private final DashboardClient client =
      DashboardClient.of(URI.create("http://127.0.0.1:" + port), password);
  private final List<LabCluster> clusters = new ArrayList<>();

  private StartBench(Path command, CommandContext commandContext) {
    this.command = command;
    this.commandContext = commandContext;
    this.directory = StateDirectory.of(commandContext.repository(), "bench-start");
  }

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments parsed = CliArguments.parse(arguments, Set.of("release", "settle", "seconds"));
    if (!parsed.words().isEmpty()) {
      throw new LauncherException(
          "Usage: ./failover bench start [--release DIR] [--settle SECONDS] [--seconds N].");
    }
    String release = parsed.option("release", "");
    Path command =
        release.isEmpty()
            ? commandContext.repository().resolve("failover")
            : Path.of(release, "bin", "failover").toAbsolutePath();
    if (!Files.isExecutable(command)) {
      throw new LauncherException(
          "There is no %s: --release names the directory of an unpacked archive."
              .formatted(command));
    }
    new StartBench(command, commandContext)
        .measure(
            Duration.ofSeconds(parsed.count("settle", 120)),
            Duration.ofSeconds(parsed.count("seconds", 60)));
  }

  private void measure(Duration settle, Duration length) {
    StateDirectory.lockAndClear(directory, "The startup benchmark");
    CliConsole console = commandContext.console();
    Measurements measurements = new Measurements();
    ShutdownHook.register("end-servers", () -> clusters.forEach(LabCluster::close));

    Started first = console.stepWithResult("Starting for the first time", this::start);
    measurements.state(PART, "ready after the first start", first.seconds(), "s");
    console.step("Starting %d clusters".formatted(CLUSTERS), this::watchClusters);
    first.launcher().stop();

    Started again = console.stepWithResult("Starting again", this::start);
    measurements.state(PART, "ready after another start", again.seconds(), "s");
    awaitHealthy();
    ProcessStats processStats = again.launcher().instance();
    console.step("Warming up", () -> commandContext.pause(settle));
    ProcessStats.Moment before = processStats.now();
    console.step("Measuring", () -> commandContext.pause(length));
    measurements.ask(PART, "memory, resident", processStats.residentMb(), "MB", RESIDENT_MB);
    measurements.ask(
        PART, "CPU usage, of one core", processStats.cpuSince(before), "%", IDLE_PERCENT);
    again.launcher().stop();

    Path file = commandContext.repository().resolve("target/bench/start.json");
    ResultFile.write(file, measurements.result(CLUSTERS * REGIONS.length));
    console.print("\n" + measurements.table() + "\nWritten to " + file);
  }

  /**
   * @param seconds from the command until it said that Failover Dashboard is ready
   */
  private record Started(LauncherProcess launcher, double seconds) {}

  private Started start() {
    long begun = commandContext.time().nanoTime();
    LauncherProcess launcher =
        LauncherProcess.start(
            List.of(command.toString(), "start", "--data", directory.resolve("data").toString()),
            Map.of(
                "FAILOVER_ADMIN_PASSWORD", password, "FAILOVER_HTTP_PORT", Integer.toString(port)),
            directory.resolve("start.log"),
            commandContext);
    launcher.awaitOutput("is ready");
    return new Started(launcher, (commandContext.time().nanoTime() - begun) / 1e9);
  }

  private void watchClusters() {
    for (int number = 1; number <= CLUSTERS; number++) {
      String name = "c%02d".formatted(number);
      LabSpec spec = LabSpec.synchronous(name, directory.resolve(name), REGIONS).withoutProxies();
      clusters.add(LabCluster.start(spec, commandContext.time()));
    }
    client.postYaml(
        "/api/v1/inventory/import?dry_run=false",
        DemoTopology.yaml(DemoTopology.inventory(clusters)));
    awaitHealthy();
  }

  private void awaitHealthy() {
    await("every cluster to be healthy", () -> LoadTestEnvironment.healthy(client) == CLUSTERS);
  }

  private void await(String what, BooleanSupplier happened) {
    if (!commandContext.await(LIMIT, POLL, happened)) {
      throw new LauncherException(
          "Timed out after " + LIMIT.toMinutes() + " minutes waiting for " + what + ".");
    }
  }
}
