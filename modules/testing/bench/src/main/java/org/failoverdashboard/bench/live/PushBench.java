package org.failoverdashboard.bench.live;

import java.time.Duration;
import org.failoverdashboard.bench.browsers.FrameCounts;
import org.failoverdashboard.bench.browsers.SimulatedBrowsers;
import org.failoverdashboard.bench.servers.ReadOnlyToggler;

/** Measures the latency and resource cost of pushing changes to browsers. */
final class PushBench {
  private static final double P99_MS = 100;

  /** Sending a thousand snapshots leaves a backlog, which is not part of the measurement. */
  private static final Duration CATCH_UP = Duration.ofSeconds(10);

  private static final double MANY_P99_MS = 250;
  private static final double KB_PER_SESSION = 20;
  private static final Duration MANY_WARM_UP = Duration.ofSeconds(30);

  private PushBench() {}

  /** A thousand browsers and a hundred changes a second. Each run opens new sockets. */
  static void measure(
      LoadTestEnvironment stage, LiveBench.Settings settings, Measurements measurements) {
    try (ReadOnlyToggler changes = stage.manyChanges()) {
      try (SimulatedBrowsers browsers = browsers(stage)) {
        browsers.open(settings.sessions());
        stage.environment().pause(settings.warmUp());
      }
      for (int run = 1; run <= settings.runs(); run++) {
        try (SimulatedBrowsers browsers = browsers(stage)) {
          browsers.open(settings.sessions());
          stage.environment().pause(CATCH_UP);
          measurements.state("push", "run", run, "");
          measureRun(
              stage,
              browsers,
              settings.sessions(),
              settings.length(),
              "push",
              P99_MS,
              measurements);
        }
      }
    }
  }

  /** Ten thousand browsers, ten changes a second. */
  static void measureMany(
      LoadTestEnvironment stage, LiveBench.Settings settings, Measurements measurements) {
    ProcessStats processStats = stage.vitals(stage.first());
    long before = processStats.liveHeapKb();
    try (SimulatedBrowsers browsers = browsers(stage)) {
      browsers.open(settings.many());
      stage.environment().pause(MANY_WARM_UP);
      double each = (processStats.liveHeapKb() - before) / (double) settings.many();
      measurements.ask("many", "heap per session", each, "KB", KB_PER_SESSION);
      try (ReadOnlyToggler changes = stage.fewChanges()) {
        stage.environment().pause(MANY_WARM_UP);
        measureRun(
            stage, browsers, settings.many(), settings.length(), "many", MANY_P99_MS, measurements);
      }
    }
  }

  private static SimulatedBrowsers browsers(LoadTestEnvironment stage) {
    return new SimulatedBrowsers(stage.door(stage.first()), stage.environment());
  }

  private static void measureRun(
      LoadTestEnvironment stage,
      SimulatedBrowsers browsers,
      int sessions,
      Duration length,
      String part,
      double p99Ms,
      Measurements measurements) {
    ProcessStats processStats = stage.vitals(stage.first());
    browsers.restart();
    ProcessStats.Moment begun = processStats.now();
    stage.environment().pause(length);
    double cpu = processStats.cpuSince(begun);
    FrameCounts tally = browsers.restart();
    double seconds = length.toMillis() / 1_000.0;
    measurements.state(part, "sessions", sessions, "");
    measurements.state(part, "changes a second", tally.changes / seconds / sessions, "");
    measurements.state(part, "frames a second and session", tally.frames / seconds / sessions, "");
    measurements.state(part, "received by all", tally.bytes / seconds / 1e6, "MB/s");
    measurements.times(part, "committed to received", tally.latency, 0.99, p99Ms);
    measurements.none(part, "changes lost", tally.lost);
    measurements.none(part, "changes out of order", tally.disordered);
    measurements.state(part, "instance CPU usage", cpu, "%");
    measurements.state(part, "instance memory", processStats.residentMb(), "MB");
    measurements.none(part, "sessions closed by the server", browsers.closed());
  }
}
