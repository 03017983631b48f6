package org.failoverdashboard.bench.soak;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.RegionLatency;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import picocli.CommandLine.Option;

/**
 * Checks that CPU saturation, network jitter and process pauses cause no false failover, for {@code
 * ./failover bench soak}.
 */
public final class SoakBench {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);

  /** Longer than the latest commit may take, so that a gap is a gap of the database's. */
  private static final Duration WRITER_TIMEOUT = Duration.ofSeconds(20);

  private final Settings settings;
  private final CommandContext commandContext;

  private record Settings(Duration length, Duration jitter, Duration pause, int busy, long seed) {}

  private SoakBench(Settings settings, CommandContext commandContext) {
    this.settings = settings;
    this.commandContext = commandContext;
  }

  static final class Options {
    @Option(names = "--minutes")
    int minutes = 60;

    @Option(names = "--jitter-ms")
    int jitterMs = 500;

    @Option(names = "--pause-ms")
    int pauseMs = 1_000;

    @Option(names = "--busy")
    int busy = Runtime.getRuntime().availableProcessors();

    @Option(names = "--seed")
    int seed = 1;
  }

  public static void run(List<String> arguments, CommandContext commandContext) {
    Options options = BenchOptions.parse(new Options(), arguments);
    new SoakBench(
            new Settings(
                Duration.ofMinutes(options.minutes),
                Duration.ofMillis(options.jitterMs),
                Duration.ofMillis(options.pauseMs),
                options.busy,
                options.seed),
            commandContext)
        .runSoakTest();
  }

  private void runSoakTest() {
    Path directory = BenchSetup.directory(commandContext, "soak", "A soak");
    LabDashboard dashboard =
        BenchSetup.dashboard(commandContext, commandContext.repository(), directory);
    CliConsole console = commandContext.console();
    console.step(
        "Starting Failover Dashboard and two clusters", () -> startLab(dashboard, directory));
    SoakResult result = runWithDisturbances(dashboard, directory);
    ResultFile.report(commandContext, "soak", result, result.formatTable());
    if (result.failovers() > 0) {
      throw new LauncherException(
          "There were failovers though no server ever failed; seed " + settings.seed() + ".");
    }
  }

  private static void startLab(LabDashboard dashboard, Path directory) {
    dashboard.startLab(List.of(DemoTopology.orders(directory), DemoTopology.catalog(directory)));
    for (LabCluster cluster : dashboard.lab().clusters()) {
      RegionLatency.apply(cluster, DemoTopology.INSTANCE_REGION);
    }
    dashboard.startMonitoring(UnaryOperator.identity());
  }

  private SoakResult runWithDisturbances(LabDashboard dashboard, Path directory) {
    SplittableRandom random = new SplittableRandom(settings.seed());
    List<LabWriter> writers =
        dashboard.lab().clusters().stream()
            .map(c -> LabWriter.start(c, WRITE_INTERVAL, WRITER_TIMEOUT, commandContext.time()))
            .toList();
    addJitter(dashboard, random);
    List<ChildProcess> busyLoops = new ArrayList<>();
    try {
      for (int i = 0; i < settings.busy(); i++) {
        busyLoops.add(startBusyLoop(directory, i));
      }
      SoakMonitor monitor = new SoakMonitor(dashboard, commandContext);
      PauseInjector pauseInjector =
          new PauseInjector(
              dashboard.program().liberty(),
              settings.pause(),
              random.split(),
              commandContext.time());
      commandContext
          .console()
          .step(
              "%d busy loops, packets up to %d ms late, pauses up to %d ms; for %d min"
                  .formatted(
                      settings.busy(),
                      settings.jitter().toMillis(),
                      settings.pause().toMillis(),
                      settings.length().toMinutes()),
              () -> monitor.monitorFor(settings.length(), pauseInjector));
      return SoakResult.of(settings.length(), settings.jitter(), monitor, pauseInjector, writers);
    } finally {
      busyLoops.forEach(ChildProcess::killTree);
      writers.forEach(LabWriter::close);
    }
  }

  private void addJitter(LabDashboard dashboard, SplittableRandom random) {
    for (LabCluster cluster : dashboard.lab().clusters()) {
      for (LabNode node : cluster.nodes()) {
        node.clientProxy().jitter(settings.jitter(), random.split());
        node.replicationProxy().jitter(settings.jitter(), random.split());
      }
    }
  }

  /** Starts a process that uses all the CPU time it can get. */
  private static ChildProcess startBusyLoop(Path directory, int number) {
    List<String> command = List.of("sh", "-c", "while :; do :; done");
    Path log = directory.resolve("busy-" + number + ".log");
    try {
      return ChildProcess.start(new ProcessUser.CurrentOsUser(), command, Map.of(), directory, log);
    } catch (IOException e) {
      throw new LauncherException("Cannot start a busy process: " + e.getMessage(), e);
    }
  }
}
