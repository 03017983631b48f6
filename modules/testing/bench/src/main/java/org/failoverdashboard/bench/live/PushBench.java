package org.failoverdashboard.bench.live;

import java.time.Duration;
import org.failoverdashboard.bench.Measurements;
import org.failoverdashboard.bench.browsers.FrameCounts;
import org.failoverdashboard.bench.browsers.SimulatedBrowsers;
import org.failoverdashboard.bench.servers.ReadOnlyToggler;

/** Measures the latency and resource cost of pushing changes to browsers. */
record PushBench(
    LoadTestEnvironment environment, LiveBench.Options options, Measurements measurements) {
  private static final double P99_TARGET_MS = 100;

  /** Sending a thousand snapshots leaves a backlog, which is not part of the measurement. */
  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(10);

  private static final double MANY_P99_TARGET_MS = 250;
  private static final double MAX_KB_PER_SESSION = 20;
  private static final Duration MANY_WARM_UP = Duration.ofSeconds(30);

  /** A thousand browsers and a hundred changes a second. Each run opens new sockets. */
  void measure() {
    try (ReadOnlyToggler toggler = environment.startFrequentChanges()) {
      try (SimulatedBrowsers browsers = environment.browsers(environment.firstInstance())) {
        browsers.open(options.sessions);
        environment.commandContext().pause(options.warmUp);
      }
      for (int run = 1; run <= options.runs; run++) {
        try (SimulatedBrowsers browsers = environment.browsers(environment.firstInstance())) {
          browsers.open(options.sessions);
          environment.commandContext().pause(CATCH_UP_TIME);
          measurements.recordValue("push", "run", run, "");
          measureRun(browsers, options.sessions, "push", P99_TARGET_MS);
        }
      }
    }
  }

  /** Ten thousand browsers, ten changes a second. */
  void measureManySessions() {
    ProcessStats processStats = environment.processStats();
    long heapKbBefore = processStats.liveHeapKb();
    try (SimulatedBrowsers browsers = environment.browsers(environment.firstInstance())) {
      browsers.open(options.many);
      environment.commandContext().pause(MANY_WARM_UP);
      double kbPerSession = (processStats.liveHeapKb() - heapKbBefore) / (double) options.many;
      measurements.recordWithLimit(
          "many", "heap per session", kbPerSession, "KB", MAX_KB_PER_SESSION);
      try (ReadOnlyToggler toggler = environment.startInfrequentChanges()) {
        environment.commandContext().pause(MANY_WARM_UP);
        measureRun(browsers, options.many, "many", MANY_P99_TARGET_MS);
      }
    }
  }

  private void measureRun(SimulatedBrowsers browsers, int sessions, String section, double p99Ms) {
    ProcessStats processStats = environment.processStats();
    browsers.restart();
    ProcessStats.Moment startSnapshot = processStats.snapshot();
    environment.commandContext().pause(options.length);
    double cpuPercent = processStats.cpuSince(startSnapshot);
    FrameCounts counts = browsers.restart();
    double seconds = options.length.toMillis() / 1_000.0;
    measurements.recordValue(section, "sessions", sessions, "");
    measurements.recordValue(section, "changes a second", counts.changes / seconds / sessions, "");
    measurements.recordValue(
        section, "frames a second and session", counts.frames / seconds / sessions, "");
    measurements.recordValue(section, "received by all", counts.bytes / seconds / 1e6, "MB/s");
    measurements.recordPercentiles(section, "committed to received", counts.latency, 99, p99Ms);
    measurements.expectZero(section, "changes lost", counts.lost);
    measurements.expectZero(section, "changes out of order", counts.disordered);
    measurements.recordValue(section, "instance CPU usage", cpuPercent, "%");
    measurements.recordValue(section, "instance memory", processStats.residentMb(), "MB");
    measurements.expectZero(section, "sessions closed by the server", browsers.closed());
  }
}
