package org.failoverdashboard.bench.live;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.embedded.DashboardServer;

/** Measures the resource cost and maximum rate of probes. */
final class ProbeBench {
  private static final int USUAL_MS = 1_000;
  private static final List<Integer> INTERVALS_MS = List.of(500, 333, 250, 200);

  /** A changed interval starts every monitor anew, with a sign-in each. */
  private static final Duration SETTLED = Duration.ofSeconds(12);

  private static final Duration LENGTH = Duration.ofSeconds(8);

  private ProbeBench() {}

  static void measure(
      LoadTestEnvironment stage, LiveBench.Settings settings, Measurements measurements) {
    DashboardServer dashboardServer = stage.first();
    ProcessStats processStats = stage.vitals(dashboardServer);
    tell(stage, measurements, USUAL_MS, settings.length());
    measurements.state("probes", "instance memory", processStats.residentMb(), "MB");
    measurements.state("probes", "live heap", processStats.liveHeapKb() / 1_024.0, "MB");
    for (int interval : INTERVALS_MS) {
      stage.declare(interval);
      stage.environment().pause(SETTLED);
      tell(stage, measurements, interval, LENGTH);
    }
    stage.declare(USUAL_MS);
    stage.environment().pause(SETTLED);
  }

  private static void tell(
      LoadTestEnvironment stage, Measurements measurements, int intervalMs, Duration length) {
    ProcessStats processStats = stage.vitals(stage.first());
    String wanted = "of " + stage.nodes() * 1_000 / intervalMs + " probes a second";
    MetricsScraper metricsScraper = MetricsScraper.of(stage.first());
    double before = metricsScraper.value("failover_probe_seconds_count");
    ProcessStats.Moment begun = processStats.now();
    stage.environment().pause(length);
    double seconds = (stage.environment().time().nanoTime() - begun.atNanos()) / 1e9;
    double cpu = processStats.cpuSince(begun);
    double answered = (metricsScraper.value("failover_probe_seconds_count") - before) / seconds;
    measurements.state("probes", wanted + " answered", answered, "/s");
    measurements.state("probes", wanted + ", instance CPU usage", cpu, "%");
  }
}
