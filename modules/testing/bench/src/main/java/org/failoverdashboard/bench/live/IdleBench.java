package org.failoverdashboard.bench.live;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import picocli.CommandLine.Option;

/**
 * {@code ./failover bench idle}: measures the startup time and the idle load with ten three-node
 * clusters. A baseline runs at the same time, so that both meet the same machine load.
 */
public final class IdleBench {
  private static final int CLUSTER_COUNT = 10;
  private static final String[] REGIONS = {"eu-central-1", "eu-west-1", "us-east-1"};
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final double MAX_RESIDENT_MB = 500;
  private static final double MAX_IDLE_CPU_PERCENT = 5;

  static final class Options {
    @Option(names = "--release")
    Optional<Path> release = Optional.empty();

    @Option(names = "--baseline")
    Optional<Path> baseline = Optional.empty();

    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(120);

    @Option(names = "--seconds")
    Duration seconds = Duration.ofSeconds(60);
  }

  private final String name;
  private final Path executable;
  private final Path directory;
  private final CommandContext context;
  private final Measurements measurements;
  private final int port = PortAllocator.shared().next();
  private final String password = UUID.randomUUID().toString();
  private final DashboardClient client =
      DashboardClient.of(URI.create("http://127.0.0.1:" + port), password);

  /** One instance with clusters of its own. The build is an unpacked release or a checkout. */
  private IdleBench(String name, Path build, CommandContext context, Measurements measurements) {
    Path releaseCommand = build.resolve("bin/failover").toAbsolutePath();
    this.name = name;
    this.executable =
        Files.isExecutable(releaseCommand)
            ? releaseCommand
            : LauncherProcess.checkout(build.toString()).resolve("failover");
    this.directory = BenchSetup.directory(context, "bench-" + name, "The idle benchmark");
    this.context = context;
    this.measurements = measurements;
  }

  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    Measurements measurements = new Measurements();
    Path build = options.release.orElse(context.repository());
    List<IdleBench> benches = new ArrayList<>();
    benches.add(new IdleBench("idle", build, context, measurements));
    options.baseline.ifPresent(
        baseline -> benches.add(new IdleBench("baseline", baseline, context, measurements)));
    benches.forEach(IdleBench::install);

    List<LauncherProcess> launchers = new ArrayList<>();
    try {
      benches.forEach(bench -> launchers.add(bench.start("later start")));
      benches.forEach(IdleBench::awaitHealthy);
      context.console().step("Warming up", () -> context.pause(options.settle));
      List<ProcessStats> stats = launchers.stream().map(LauncherProcess::instanceStats).toList();
      List<ProcessStats.Moment> before = stats.stream().map(ProcessStats::snapshot).toList();
      context.console().step("Measuring", () -> context.pause(options.seconds));
      for (int i = 0; i < benches.size(); i++) {
        benches.get(i).recordUsage(stats.get(i), before.get(i));
      }
    } finally {
      launchers.forEach(LauncherProcess::stop);
    }
    measurements.report(context, "idle");
  }

  /** Starts the instance for the first time, adds the clusters, and stops it. */
  private void install() {
    LauncherProcess launcher = start("first start");
    try {
      context.console().step("Starting %d clusters".formatted(CLUSTER_COUNT), this::addClusters);
    } finally {
      launcher.stop();
    }
  }

  private LauncherProcess start(String label) {
    long startNanos = context.time().nanoTime();
    LauncherProcess launcher =
        LauncherProcess.start(
            List.of(executable.toString(), "start", "--data", directory.resolve("data").toString()),
            Map.of(
                "FAILOVER_ADMIN_PASSWORD", password, "FAILOVER_HTTP_PORT", Integer.toString(port)),
            directory.resolve("start.log"),
            context);
    context.console().step("Starting " + executable, () -> launcher.awaitOutput("is ready"));
    double seconds = (context.time().nanoTime() - startNanos) / 1e9;
    measurements.recordValue(name, label + ", until ready", seconds, "s");
    return launcher;
  }

  private void addClusters() {
    List<LabCluster> clusters = new ArrayList<>();
    ShutdownHook.register("end-" + name, () -> clusters.forEach(LabCluster::close));
    for (int clusterNumber = 1; clusterNumber <= CLUSTER_COUNT; clusterNumber++) {
      String cluster = "c%02d".formatted(clusterNumber);
      LabSpec spec = LabSpec.synchronous(cluster, directory.resolve(cluster), REGIONS);
      clusters.add(LabCluster.start(spec.withoutProxies(), context.time()));
    }
    client.postYaml(
        "/api/v1/inventory/import?dry_run=false",
        DemoTopology.yaml(DemoTopology.inventory(clusters)));
    awaitHealthy();
  }

  private void awaitHealthy() {
    if (!context.await(
        TIMEOUT, POLL_INTERVAL, () -> LoadTestEnvironment.countHealthy(client) == CLUSTER_COUNT)) {
      throw new LauncherException(
          "Timed out after %d minutes waiting for every cluster to be healthy."
              .formatted(TIMEOUT.toMinutes()));
    }
  }

  private void recordUsage(ProcessStats stats, ProcessStats.Moment before) {
    measurements.recordWithLimit(
        name, "CPU usage, of one core", stats.cpuSince(before), "%", MAX_IDLE_CPU_PERCENT);
    measurements.recordWithLimit(
        name, "memory, resident", stats.residentMb(), "MB", MAX_RESIDENT_MB);
  }
}
