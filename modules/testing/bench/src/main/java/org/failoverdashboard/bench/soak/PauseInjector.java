package org.failoverdashboard.bench.soak;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.LibertyServer;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Stalls an instance by suspending its process or forcing a full garbage collection. Not
 * thread-safe.
 */
final class PauseInjector {
  private static final Duration MIN_QUIET_TIME = Duration.ofSeconds(2);
  private static final Duration MAX_QUIET_TIME = Duration.ofSeconds(8);

  private final LibertyServer liberty;
  private final Duration maxPause;
  private final RandomGenerator random;
  private final Time time;
  private final LongSummaryStatistics pauseMillis = new LongSummaryStatistics();
  private final LongSummaryStatistics gcMillis = new LongSummaryStatistics();

  PauseInjector(LibertyServer liberty, Duration maxPause, RandomGenerator random, Time time) {
    this.liberty = liberty;
    this.maxPause = maxPause;
    this.random = random;
    this.time = time;
  }

  LongSummaryStatistics pauseMillis() {
    return pauseMillis;
  }

  /** Includes the time that jcmd takes to start. */
  LongSummaryStatistics gcMillis() {
    return gcMillis;
  }

  /** How long nothing happens before the next one. */
  Duration nextQuietTime() {
    return Duration.ofNanos(random.nextLong(MIN_QUIET_TIME.toNanos(), MAX_QUIET_TIME.toNanos()));
  }

  void injectNext() throws InterruptedException {
    if (random.nextBoolean()) {
      injectPause();
    } else {
      forceGc();
    }
  }

  private void injectPause() throws InterruptedException {
    long startNanos = time.nanoTime();
    liberty.pause();
    try {
      time.sleep(Duration.ofNanos(random.nextLong(maxPause.toNanos() + 1)));
    } finally {
      liberty.resume();
    }
    pauseMillis.accept(TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - startNanos));
  }

  private void forceGc() throws InterruptedException {
    long startNanos = time.nanoTime();
    String jcmdPath = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    try {
      Process process =
          new ProcessBuilder(List.of(jcmdPath, Long.toString(liberty.pid()), "GC.run"))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
        throw new LauncherException("jcmd could not trigger a garbage collection.");
      }
    } catch (IOException e) {
      throw new LauncherException("Cannot run " + jcmdPath + ": " + e.getMessage(), e);
    }
    gcMillis.accept(TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - startNanos));
  }
}
