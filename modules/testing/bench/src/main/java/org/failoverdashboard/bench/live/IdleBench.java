package org.failoverdashboard.bench.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.bench.BenchOptions;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;
import picocli.CommandLine.Option;

/**
 * {@code ./failover bench idle}: measures the CPU usage of the demo's instance while no browser is
 * connected. A baseline checkout runs at the same time, so that both meet the same machine load.
 */
public final class IdleBench {
  private static final int DEMO_NODE_COUNT = 7;

  private IdleBench() {}

  static final class Options {
    @Option(names = "--settle")
    Duration settle = Duration.ofSeconds(120);

    @Option(names = "--seconds")
    Duration seconds = Duration.ofSeconds(60);

    @Option(names = "--baseline")
    String baseline = "";
  }

  /** Runs the benchmark with the given command-line arguments. */
  public static void run(List<String> arguments, CommandContext context) {
    Options options = BenchOptions.parse(new Options(), arguments);
    Duration settleTime = options.settle;
    Duration runDuration = options.seconds;
    List<Path> checkouts = new ArrayList<>(List.of(context.repository()));
    if (!options.baseline.isEmpty()) {
      checkouts.add(LauncherProcess.checkout(options.baseline));
    }
    Path benchDirectory = BenchSetup.directory(context, "bench-idle", "The idle benchmark");
    CliConsole console = context.console();
    List<LauncherProcess> demos = new ArrayList<>();
    try {
      for (Path checkout : checkouts) {
        List<String> command = List.of(checkout.resolve("failover").toString(), "demo");
        Path logFile = benchDirectory.resolve("demo-" + demos.size() + ".log");
        demos.add(LauncherProcess.start(command, Map.of(), logFile, context));
      }
      console.step(
          "Starting the demo", () -> demos.forEach(demo -> demo.awaitOutput("Ctrl-C stops")));
      console.step("Warming up", () -> context.pause(settleTime));
      Measurements result =
          console.stepWithResult("Measuring", () -> measureIdleUsage(demos, runDuration, context));
      result.report(context, "idle", DEMO_NODE_COUNT);
    } finally {
      demos.forEach(LauncherProcess::stop);
    }
  }

  private static Measurements measureIdleUsage(
      List<LauncherProcess> demos, Duration length, CommandContext context) {
    List<ProcessStats> instanceStats = demos.stream().map(LauncherProcess::instanceStats).toList();
    List<ProcessStats.Moment> before = instanceStats.stream().map(ProcessStats::snapshot).toList();
    context.pause(length);
    Measurements result = new Measurements();
    double cpuPercent = instanceStats.getFirst().cpuSince(before.getFirst());
    result.recordValue("idle", "CPU usage, of one core", cpuPercent, "%");
    result.recordValue("idle", "memory, resident", instanceStats.getFirst().residentMb(), "MB");
    if (instanceStats.size() > 1) {
      double baselineCpu = instanceStats.getLast().cpuSince(before.getLast());
      result.recordValue("idle", "baseline: CPU usage, of one core", baselineCpu, "%");
      result.recordValue(
          "idle", "baseline: memory, resident", instanceStats.getLast().residentMb(), "MB");
      result.recordValue(
          "idle", "CPU usage relative to the baseline", 100 * cpuPercent / baselineCpu, "%");
    }
    return result;
  }
}
