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
  private static final Duration WRITE_EVERY = Duration.ofMillis(20);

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
    CliArguments parsed =
        CliArguments.parse(arguments, Set.of("minutes", "jitter-ms", "pause-ms", "busy", "seed"));
    new SoakBench(
            new Settings(
                Duration.ofMinutes(parsed.count("minutes", 60)),
                Duration.ofMillis(parsed.count("jitter-ms", 500)),
                Duration.ofMillis(parsed.count("pause-ms", 1_000)),
                parsed.count("busy", Runtime.getRuntime().availableProcessors()),
                parsed.count("seed", 1)),
            commandContext)
        .soak();
  }

  private void soak() {
    Path directory = StateDirectory.of(commandContext.repository(), "soak");
    StateDirectory.lockAndClear(directory, "A soak");
    LabDashboard system =
        LabDashboard.starting(
            LabDashboard.Options.onFreePorts(
                commandContext.repository(), directory, commandContext.variables()),
            commandContext.time());
    ShutdownHook.register("end-soak", system::close);
    CliConsole console = commandContext.console();
    console.step("Starting Failover Dashboard and two clusters", () -> bringUp(system, directory));
    SoakResult result = disturb(system, directory);
    Path file = commandContext.repository().resolve("target/bench/soak.json");
    ResultFile.write(file, result);
    console.print(result.table());
    console.print("Written to " + file);
    if (result.failovers() > 0) {
      throw new LauncherException(
          "There were failovers though no server ever failed; seed " + settings.seed() + ".");
    }
  }

  private static void bringUp(LabDashboard system, Path directory) {
    system.startLab(List.of(DemoTopology.orders(directory), DemoTopology.catalog(directory)));
    for (LabCluster cluster : system.lab().clusters()) {
      RegionLatency.apply(cluster, DemoTopology.OBSERVER_REGION);
    }
    system.awaitReady();
    system.importInventory(UnaryOperator.identity());
    system.awaitHealthy();
  }

  private SoakResult disturb(LabDashboard system, Path directory) {
    SplittableRandom random = new SplittableRandom(settings.seed());
    List<LabWriter> writers =
        system.lab().clusters().stream()
            .map(c -> LabWriter.start(c, WRITE_EVERY, WRITER_TIMEOUT, commandContext.time()))
            .toList();
    makeLate(system, random);
    try (BusyCores busy = BusyCores.start(settings.busy(), directory)) {
      SoakMonitor watch = new SoakMonitor(system, commandContext);
      PauseInjector pauseInjector =
          new PauseInjector(
              system.program().liberty(), settings.pause(), random.split(), commandContext.time());
      commandContext
          .console()
          .step(
              "%d busy loops, packets up to %d ms late, pauses up to %d ms; for %d min"
                  .formatted(
                      busy.count(),
                      settings.jitter().toMillis(),
                      settings.pause().toMillis(),
                      settings.length().toMinutes()),
              () -> watch.during(settings.length(), pauseInjector));
      return SoakResult.of(settings.length(), settings.jitter(), watch, pauseInjector, writers);
    } finally {
      writers.forEach(LabWriter::close);
    }
  }

  private void makeLate(LabDashboard system, SplittableRandom random) {
    for (LabCluster cluster : system.lab().clusters()) {
      for (LabNode node : cluster.nodes()) {
        node.clientProxy().jitter(settings.jitter(), random.split());
        node.replicationProxy().jitter(settings.jitter(), random.split());
      }
    }
  }

  /** Processes that take all the processor time they get. */
  private static final class BusyCores implements AutoCloseable {
    private static final List<String> LOOP = List.of("sh", "-c", "while :; do :; done");

    private final List<ChildProcess> processes = new ArrayList<>();

    private BusyCores() {}

    static BusyCores start(int count, Path directory) {
      BusyCores busy = new BusyCores();
      try {
        for (int i = 0; i < count; i++) {
          Path log = directory.resolve("busy-" + i + ".log");
          busy.processes.add(
              ChildProcess.start(new ProcessUser.CurrentOsUser(), LOOP, Map.of(), directory, log));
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
