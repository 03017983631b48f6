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
  private static final String REPORT_SECTION = "start";
  private static final int CLUSTER_COUNT = 10;
  private static final String[] REGIONS = {"eu-central-1", "eu-west-1", "us-east-1"};
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private static final double MAX_RESIDENT_MB = 500;
  private static final double MAX_IDLE_CPU_PERCENT = 5;

  private final Path executable;
  private final CommandContext commandContext;
  private final Path directory;
  private final int port = PortAllocator.shared().next();
  private final String password = UUID.randomUUID().toString();
  private final DashboardClient client =
      DashboardClient.of(URI.create("http://127.0.0.1:" + port), password);
  private final List<LabCluster> clusters = new ArrayList<>();

  private StartBench(Path executable, CommandContext commandContext) {
    this.executable = executable;
    this.commandContext = commandContext;
    this.directory = StateDirectory.of(commandContext.repository(), "bench-start");
  }

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments options =
        CliArguments.parse(
            arguments,
            Set.of("release", "settle", "seconds"),
            "Usage: ./failover bench start [--release DIR] [--settle SECONDS] [--seconds N].");
    String releasePath = options.option("release", "");
    Path executable =
        releasePath.isEmpty()
            ? commandContext.repository().resolve("failover")
            : Path.of(releasePath, "bin", "failover").toAbsolutePath();
    if (!Files.isExecutable(executable)) {
      throw new LauncherException(
          "There is no %s: --release names the directory of an unpacked archive."
              .formatted(executable));
    }
    new StartBench(executable, commandContext)
        .runBenchmark(options.seconds("settle", 120), options.seconds("seconds", 60));
  }

  private void runBenchmark(Duration settleTime, Duration length) {
    StateDirectory.lockAndClear(directory, "The startup benchmark");
    CliConsole console = commandContext.console();
    Measurements measurements = new Measurements();
    ShutdownHook.register("end-servers", () -> clusters.forEach(LabCluster::close));

    Started first = console.stepWithResult("Starting for the first time", this::startAndMeasure);
    measurements.recordValue(REPORT_SECTION, "ready after the first start", first.seconds(), "s");
    console.step("Starting %d clusters".formatted(CLUSTER_COUNT), this::addClusters);
    first.launcher().stop();

    Started restart = console.stepWithResult("Starting again", this::startAndMeasure);
    measurements.recordValue(REPORT_SECTION, "ready after another start", restart.seconds(), "s");
    awaitHealthy();
    ProcessStats processStats = restart.launcher().instanceStats();
    console.step("Warming up", () -> commandContext.pause(settleTime));
    ProcessStats.Moment startSnapshot = processStats.snapshot();
    console.step("Measuring", () -> commandContext.pause(length));
    measurements.recordWithLimit(
        REPORT_SECTION, "memory, resident", processStats.residentMb(), "MB", MAX_RESIDENT_MB);
    measurements.recordWithLimit(
        REPORT_SECTION,
        "CPU usage, of one core",
        processStats.cpuSince(startSnapshot),
        "%",
        MAX_IDLE_CPU_PERCENT);
    restart.launcher().stop();

    measurements.report(commandContext, "start", CLUSTER_COUNT * REGIONS.length);
  }

  /**
   * @param seconds from the command until it said that Failover Dashboard is ready
   */
  private record Started(LauncherProcess launcher, double seconds) {}

  private Started startAndMeasure() {
    long startNanos = commandContext.time().nanoTime();
    LauncherProcess launcher =
        LauncherProcess.start(
            List.of(executable.toString(), "start", "--data", directory.resolve("data").toString()),
            Map.of(
                "FAILOVER_ADMIN_PASSWORD", password, "FAILOVER_HTTP_PORT", Integer.toString(port)),
            directory.resolve("start.log"),
            commandContext);
    launcher.awaitOutput("is ready");
    return new Started(launcher, (commandContext.time().nanoTime() - startNanos) / 1e9);
  }

  private void addClusters() {
    for (int clusterNumber = 1; clusterNumber <= CLUSTER_COUNT; clusterNumber++) {
      String name = "c%02d".formatted(clusterNumber);
      LabSpec spec = LabSpec.synchronous(name, directory.resolve(name), REGIONS).withoutProxies();
      clusters.add(LabCluster.start(spec, commandContext.time()));
    }
    client.postYaml(
        "/api/v1/inventory/import?dry_run=false",
        DemoTopology.yaml(DemoTopology.inventory(clusters)));
    awaitHealthy();
  }

  private void awaitHealthy() {
    if (!commandContext.await(
        TIMEOUT, POLL_INTERVAL, () -> LoadTestEnvironment.countHealthy(client) == CLUSTER_COUNT)) {
      throw new LauncherException(
          "Timed out after "
              + TIMEOUT.toMinutes()
              + " minutes waiting for every cluster to be healthy.");
    }
  }
}
