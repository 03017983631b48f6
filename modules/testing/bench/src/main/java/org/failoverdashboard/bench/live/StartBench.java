package org.failoverdashboard.bench.live;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.embedded.ControlDatabaseHandle;
import org.failoverdashboard.embedded.PortAllocator;
import org.failoverdashboard.lab.DashboardClient;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabSpec;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StateDirectory;
import picocli.CommandLine.Option;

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

  /**
   * Gives each cluster a thousand finished failovers, one for each past hour. As in operation, only
   * the newest is still tracked.
   */
  private static final String HISTORY_SQL =
      """
      with past as (
        insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary, old_position,
                              old_timeline, synchronous_standby_names, new_primary, ended_at, rejoined_at, tracked)
        select gen_random_uuid(), gen_random_uuid(), cluster_id, -age, 'COMPLETED', '', '', nodes[1], '', 1, '',
               nodes[2], now() - age * interval '1 hour', now(), age = 1
          from (select cluster_id, array_agg(id) as nodes from node group by cluster_id) clusters,
               generate_series(1, 1000) age
        returning id, new_primary)
      insert into failover_step (failover_id, step, node_id, observer, token)
      select id, 'PROMOTE', new_primary, '', 0 from past
      """;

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

  static final class Options {
    @Option(names = "--release")
    String release = "";

    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(120);

    @Option(names = "--seconds")
    Duration seconds = Duration.ofSeconds(60);
  }

  /** Runs what the command line asks for. */
  public static void run(List<String> arguments, CommandContext commandContext) {
    Options options = BenchOptions.parse(new Options(), arguments);
    String releasePath = options.release;
    Path executable =
        releasePath.isEmpty()
            ? commandContext.repository().resolve("failover")
            : Path.of(releasePath, "bin", "failover").toAbsolutePath();
    if (!Files.isExecutable(executable)) {
      throw new LauncherException(
          "There is no %s: --release names the directory of an unpacked archive."
              .formatted(executable));
    }
    new StartBench(executable, commandContext).runBenchmark(options.settle, options.seconds);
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
    console.step("Storing 10,000 failovers", this::storeFailovers);
    console.step("Settling", () -> commandContext.pause(length));
    ProcessStats.Moment withHistory = processStats.snapshot();
    console.step("Measuring", () -> commandContext.pause(length));
    measurements.recordValue(
        REPORT_SECTION, "CPU usage with 10,000 failovers", processStats.cpuSince(withHistory), "%");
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

  private void storeFailovers() {
    try (ControlDatabaseHandle control =
            commandContext.openControlDatabase(directory.resolve("data"));
        Connection connection = control.dataSource().getConnection()) {
      Sql.execute(connection, HISTORY_SQL);
    } catch (SQLException e) {
      throw new LauncherException("Cannot store the failovers: " + Sql.errorSummary(e), e);
    }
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
