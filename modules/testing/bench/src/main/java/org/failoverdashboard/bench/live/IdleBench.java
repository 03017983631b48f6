package org.failoverdashboard.bench.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.bench.BenchSetup;
import org.failoverdashboard.launcher.CliArguments;
import org.failoverdashboard.launcher.CliConsole;
import org.failoverdashboard.launcher.CommandContext;

/**
 * {@code ./failover bench idle}: measures the CPU usage of the demo's instance while no browser is
 * connected. A baseline checkout runs at the same time, so that both meet the same machine load.
 */
public final class IdleBench {
  private static final int DEMO_NODE_COUNT = 7;

  private IdleBench() {}

  /** Runs the benchmark with the given command-line arguments. */
  public static void run(List<String> arguments, CommandContext context) {
    CliArguments options =
        CliArguments.parse(
            arguments,
            Set.of("baseline", "settle", "seconds"),
            "Usage: ./failover bench idle [--baseline DIR] [--settle SECONDS] [--seconds N].");
    Duration settleTime = options.seconds("settle", 120);
    Duration runDuration = options.seconds("seconds", 60);
    List<Path> checkouts = new ArrayList<>(List.of(context.repository()));
    if (options.options().containsKey("baseline")) {
      checkouts.add(LauncherProcess.checkout(options.option("baseline", "")));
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
