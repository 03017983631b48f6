package org.failoverdashboard.bench.live;

import java.time.Duration;
import org.failoverdashboard.bench.browsers.FrameCounts;
import org.failoverdashboard.bench.browsers.SimulatedBrowsers;
import org.failoverdashboard.bench.servers.ReadOnlyToggler;
import org.failoverdashboard.embedded.DashboardServer;

/** Measures the latency and resource cost of pushing changes to browsers. */
final class PushBench {
  private static final double P99_MS = 40;

  /** So long Failover Dashboard goes on compiling what it does here. */
  private static final Duration WARM_UP = Duration.ofSeconds(150);

  private static final double MANY_P99_MS = 250;
  private static final double KB_PER_SESSION = 20;
  private static final Duration MANY_WARM_UP = Duration.ofSeconds(30);

  private PushBench() {}

  /** Many regions, a thousand browsers, a hundred changes a second. */
  static void measure(
      LoadTestEnvironment stage, LiveBench.Settings settings, Measurements measurements) {
    DashboardServer dashboardServer = stage.first();
    ProcessStats processStats = stage.vitals(dashboardServer);
    try (SimulatedBrowsers crowd =
        new SimulatedBrowsers(stage.door(dashboardServer), stage.environment())) {
      crowd.open(settings.sessions());
      try (ReadOnlyToggler changes = stage.manyChanges()) {
        stage.environment().pause(WARM_UP);
        crowd.restart();
        ProcessStats.Moment begun = processStats.now();
        stage.environment().pause(settings.length());
        double cpu = processStats.cpuSince(begun);
        FrameCounts tally = crowd.restart();
        tell(measurements, "push", tally, settings.sessions(), settings.length(), P99_MS);
        measurements.state("push", "instance CPU usage", cpu, "%");
        measurements.state("push", "instance memory", processStats.residentMb(), "MB");
        measurements.none("push", "sessions closed by the server", crowd.closed());
      }
    }
  }

  /** Ten thousand browsers, ten changes a second. */
  static void measureMany(
      LoadTestEnvironment stage, LiveBench.Settings settings, Measurements measurements) {
    DashboardServer dashboardServer = stage.first();
    ProcessStats processStats = stage.vitals(dashboardServer);
    long before = processStats.liveHeapKb();
    try (SimulatedBrowsers crowd =
        new SimulatedBrowsers(stage.door(dashboardServer), stage.environment())) {
      crowd.open(settings.many());
      stage.environment().pause(MANY_WARM_UP);
      double each = (processStats.liveHeapKb() - before) / (double) settings.many();
      measurements.ask("many", "heap per session", each, "KB", KB_PER_SESSION);
      try (ReadOnlyToggler changes = stage.fewChanges()) {
        stage.environment().pause(MANY_WARM_UP);
        crowd.restart();
        ProcessStats.Moment begun = processStats.now();
        stage.environment().pause(settings.length());
        double cpu = processStats.cpuSince(begun);
        FrameCounts tally = crowd.restart();
        tell(measurements, "many", tally, settings.many(), settings.length(), MANY_P99_MS);
        measurements.state("many", "instance CPU usage", cpu, "%");
        measurements.state("many", "instance memory", processStats.residentMb(), "MB");
        measurements.none("many", "sessions closed by the server", crowd.closed());
      }
    }
  }

  /** What a crowd received, the same for every part that pushes. */
  private static void tell(
      Measurements measurements,
      String part,
      FrameCounts tally,
      int sessions,
      Duration length,
      double p99Ms) {
    double seconds = length.toMillis() / 1_000.0;
    measurements.state(part, "sessions", sessions, "");
    measurements.state(part, "changes a second", tally.changes / seconds / sessions, "");
    measurements.state(part, "frames a second and session", tally.frames / seconds / sessions, "");
    measurements.state(part, "received by all", tally.bytes / seconds / 1e6, "MB/s");
    measurements.times(part, "committed to received", tally.latency, 0.99, p99Ms);
    measurements.none(part, "changes lost", tally.lost);
    measurements.none(part, "changes out of order", tally.disordered);
  }
}
