package org.failoverdashboard.bench.live;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.bench.Measurements;

/** Measures the resource cost and maximum rate of probes. */
record ProbeBench(
    LoadTestEnvironment environment, LiveBench.Options options, Measurements measurements) {
  private static final int DEFAULT_INTERVAL_MS = 1_000;
  private static final List<Integer> INTERVALS_MS = List.of(500, 333, 250, 200);

  /** A changed interval starts every monitor anew, with a sign-in each. */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(12);

  private static final Duration RUN_DURATION = Duration.ofSeconds(8);

  void measure() {

    ProcessStats processStats = environment.processStats();
    measureInterval(DEFAULT_INTERVAL_MS, options.length);
    measurements.recordValue("probes", "instance memory", processStats.residentMb(), "MB");
    measurements.recordValue("probes", "live heap", processStats.liveHeapKb() / 1_024.0, "MB");
    for (int intervalMs : INTERVALS_MS) {
      environment.importInventory(intervalMs);
      environment.commandContext().pause(SETTLE_TIME);
      measureInterval(intervalMs, RUN_DURATION);
    }
    environment.importInventory(DEFAULT_INTERVAL_MS);
    environment.commandContext().pause(SETTLE_TIME);
  }

  private void measureInterval(int intervalMs, Duration length) {
    ProcessStats processStats = environment.processStats();
    String label = "of " + environment.nodeCount() * 1_000 / intervalMs + " probes a second";
    MetricsScraper metricsScraper = MetricsScraper.of(environment.firstInstance());
    double probesBefore = metricsScraper.metricSum("failover_probe_seconds_count");
    ProcessStats.Moment start = processStats.snapshot();
    environment.commandContext().pause(length);
    double seconds = (environment.commandContext().time().nanoTime() - start.atNanos()) / 1e9;
    double cpuPercent = processStats.cpuSince(start);
    double probeRate =
        (metricsScraper.metricSum("failover_probe_seconds_count") - probesBefore) / seconds;
    measurements.recordValue("probes", label + " answered", probeRate, "/s");
    measurements.recordValue("probes", label + ", instance CPU usage", cpuPercent, "%");
  }
}
