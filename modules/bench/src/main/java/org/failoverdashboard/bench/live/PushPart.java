package org.failoverdashboard.bench.live;

import java.time.Duration;
import org.failoverdashboard.bench.browsers.Browsers;
import org.failoverdashboard.bench.browsers.FrameCounts;
import org.failoverdashboard.bench.servers.StateChanges;
import org.failoverdashboard.embedded.Program;

/** Measures the latency and resource cost of pushing changes to browsers. */
final class PushPart {
  private static final double P99_MS = 40;

  /** So long the program goes on compiling what it does here. */
  private static final Duration WARM_UP = Duration.ofSeconds(150);

  private static final double MANY_P99_MS = 250;
  private static final double KB_PER_SESSION = 20;
  private static final Duration MANY_WARM_UP = Duration.ofSeconds(30);

  private PushPart() {}

  /** Many regions, a thousand browsers, a hundred changes a second. */
  static void measure(ProgramUnderLoad stage, LiveBench.Settings settings, Figures figures) {
    Program program = stage.first();
    Vitals vitals = stage.vitals(program);
    try (Browsers crowd = new Browsers(stage.door(program), stage.environment())) {
      crowd.open(settings.sessions());
      try (StateChanges changes = stage.manyChanges()) {
        stage.environment().pause(WARM_UP);
        crowd.restart();
        Vitals.Moment begun = vitals.now();
        stage.environment().pause(settings.length());
        double cpu = vitals.cpuSince(begun);
        FrameCounts tally = crowd.restart();
        tell(figures, "push", tally, settings.sessions(), settings.length(), P99_MS);
        figures.state("push", "processor time of the program", cpu, "%");
        figures.state("push", "memory of the program", vitals.residentMb(), "MB");
        figures.none("push", "sessions that the program ended", crowd.closed());
      }
    }
  }

  /** Ten thousand browsers, ten changes a second. */
  static void measureMany(ProgramUnderLoad stage, LiveBench.Settings settings, Figures figures) {
    Program program = stage.first();
    Vitals vitals = stage.vitals(program);
    long before = vitals.liveHeapKb();
    try (Browsers crowd = new Browsers(stage.door(program), stage.environment())) {
      crowd.open(settings.many());
      stage.environment().pause(MANY_WARM_UP);
      double each = (vitals.liveHeapKb() - before) / (double) settings.many();
      figures.ask("many", "heap per session", each, "KB", KB_PER_SESSION);
      try (StateChanges changes = stage.fewChanges()) {
        stage.environment().pause(MANY_WARM_UP);
        crowd.restart();
        Vitals.Moment begun = vitals.now();
        stage.environment().pause(settings.length());
        double cpu = vitals.cpuSince(begun);
        FrameCounts tally = crowd.restart();
        tell(figures, "many", tally, settings.many(), settings.length(), MANY_P99_MS);
        figures.state("many", "processor time of the program", cpu, "%");
        figures.state("many", "memory of the program", vitals.residentMb(), "MB");
        figures.none("many", "sessions that the program ended", crowd.closed());
      }
    }
  }

  /** What a crowd received, the same for every part that pushes. */
  private static void tell(
      Figures figures,
      String part,
      FrameCounts tally,
      int sessions,
      Duration length,
      double p99Ms) {
    double seconds = length.toMillis() / 1_000.0;
    figures.state(part, "sessions", sessions, "");
    figures.state(part, "changes a second", tally.changes / seconds / sessions, "");
    figures.state(part, "frames a second and session", tally.frames / seconds / sessions, "");
    figures.state(part, "received by all", tally.bytes / seconds / 1e6, "MB/s");
    figures.times(part, "committed to received", tally.latency, 0.99, p99Ms);
    figures.none(part, "changes lost", tally.lost);
    figures.none(part, "changes out of order", tally.disordered);
  }
}
