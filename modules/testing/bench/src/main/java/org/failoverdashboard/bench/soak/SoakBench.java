package org.failoverdashboard.bench.soak;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.failoverdashboard.bench.ResultFile;
import org.failoverdashboard.embedded.ChildProcess;
import org.failoverdashboard.embedded.ProcessUser;
import org.failoverdashboard.lab.DemoTopology;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabDashboard;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.network.RegionLatency;
import org.failoverdashboard.lab.writers.LabWriter;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;
import org.failoverdashboard.launcher.ShutdownHook;
import org.failoverdashboard.launcher.StateDirectory;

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

  public static void run(List<String> arguments, CommandContext commandContext) {
    CliArguments options =
        CliArguments.parse(arguments, Set.of("minutes", "jitter-ms", "pause-ms", "busy", "seed"));
    new SoakBench(
            new Settings(
                Duration.ofMinutes(options.count("minutes", 60)),
                Duration.ofMillis(options.count("jitter-ms", 500)),
                Duration.ofMillis(options.count("pause-ms", 1_000)),
                options.count("busy", Runtime.getRuntime().availableProcessors()),
                options.count("seed", 1)),
            commandContext)
        .runSoakTest();
  }

  private void runSoakTest() {
    Path directory = StateDirectory.of(commandContext.repository(), "soak");
    StateDirectory.lockAndClear(directory, "A soak");
    LabDashboard dashboard =
        LabDashboard.starting(
            LabDashboard.Options.onFreePorts(
                commandContext.repository(), directory, commandContext.variables()),
            commandContext.time());
    ShutdownHook.register("end-soak", dashboard::close);
    CliConsole console = commandContext.console();
    console.step(
        "Starting Failover Dashboard and two clusters", () -> startLab(dashboard, directory));
    SoakResult result = runWithDisturbances(dashboard, directory);
    Path file = commandContext.repository().resolve("target/bench/soak.json");
    ResultFile.write(file, result);
    console.print(result.formatTable());
    console.print("Written to " + file);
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
    dashboard.awaitReady();
    dashboard.importInventory(UnaryOperator.identity());
    dashboard.awaitHealthy();
  }

  private SoakResult runWithDisturbances(LabDashboard dashboard, Path directory) {
    SplittableRandom random = new SplittableRandom(settings.seed());
    List<LabWriter> writers =
        dashboard.lab().clusters().stream()
            .map(c -> LabWriter.start(c, WRITE_INTERVAL, WRITER_TIMEOUT, commandContext.time()))
            .toList();
    addJitter(dashboard, random);
    try (BusyCores busy = BusyCores.start(settings.busy(), directory)) {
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
                      busy.count(),
                      settings.jitter().toMillis(),
                      settings.pause().toMillis(),
                      settings.length().toMinutes()),
              () -> monitor.monitorFor(settings.length(), pauseInjector));
      return SoakResult.of(settings.length(), settings.jitter(), monitor, pauseInjector, writers);
    } finally {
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

  /** Processes that take all the processor time they get. */
  private static final class BusyCores implements AutoCloseable {
    private static final List<String> BUSY_LOOP_COMMAND =
        List.of("sh", "-c", "while :; do :; done");

    private final List<ChildProcess> processes = new ArrayList<>();

    private BusyCores() {}

    static BusyCores start(int count, Path directory) {
      BusyCores busy = new BusyCores();
      try {
        for (int i = 0; i < count; i++) {
          Path log = directory.resolve("busy-" + i + ".log");
          busy.processes.add(
              ChildProcess.start(
                  new ProcessUser.CurrentOsUser(), BUSY_LOOP_COMMAND, Map.of(), directory, log));
        }
        return busy;
      } catch (IOException e) {
        busy.close();
        throw new LauncherException("Cannot start a busy process: " + e.getMessage(), e);
      }
    }

    int count() {
      return processes.size();
    }

    @Override
    public void close() {
      processes.forEach(ChildProcess::killTree);
    }
  }
}
