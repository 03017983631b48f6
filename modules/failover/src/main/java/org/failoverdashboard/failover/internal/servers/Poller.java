package org.failoverdashboard.failover.internal.servers;

import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.Time;

/**
 * Paces the queries of one wait on a standby.
 *
 * <p>Invariant: the pause is on the client. Any statement that waits on the server holds a
 * snapshot, and replay stops at the first record that conflicts with it (PostgreSQL manual,
 * 26.4.2). Each query holds one briefly too, so the pause grows with the wait.
 */
final class Poller {
  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(2).toNanos();
  private static final long MAX_PAUSE_NANOS = Duration.ofMillis(50).toNanos();
  private static final long FIRST_ASSIST_NANOS = Duration.ofMillis(20).toNanos();
  private static final long MAX_ASSIST_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

  /** The timeout for a change that normally takes milliseconds. */
  static final Duration SHORT_TIMEOUT = Duration.ofMillis(500);

  private final Time time;
  private final Duration timeout;
  private final long startNanos;
  private long lastPollNanos;
  private long nextAssistNanos = FIRST_ASSIST_NANOS;

  Poller(Time time, Duration timeout) {
    this.time = time;
    this.timeout = timeout;
    this.startNanos = time.nanoTime();
  }

  /** Repeats a check on an open session, and returns whether it passed in time. */
  static boolean await(Duration timeout, SqlErrors.Query<Boolean> check) throws SQLException {
    Poller poller = new Poller(new SystemTime(), timeout);
    try {
      while (!check.run()) {
        if (!poller.next()) {
          return false;
        }
      }
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new SQLException("interrupted", "57014", interrupted);
    }
  }

  /** Pauses until the next query is due; returns false after the timeout. */
  boolean next() throws InterruptedException {
    long elapsed = elapsedNanos();
    if (elapsed >= timeout.toNanos()) {
      return false;
    }
    // The round trip to a distant server is pause enough.
    long pause = Math.min(elapsed / 20, MAX_PAUSE_NANOS) - (elapsed - lastPollNanos);
    time.sleep(Duration.ofNanos(Math.max(MIN_PAUSE_NANOS, pause)));
    lastPollNanos = elapsedNanos();
    return true;
  }

  /** Whether a costlier action, such as a reload, is due. Its interval doubles. */
  boolean isAssistDue() {
    long elapsed = elapsedNanos();
    if (elapsed < nextAssistNanos) {
      return false;
    }
    nextAssistNanos = elapsed + Math.min(elapsed, MAX_ASSIST_INTERVAL_NANOS);
    return true;
  }

  boolean hasWaited(Duration duration) {
    return elapsedNanos() >= duration.toNanos();
  }

  private long elapsedNanos() {
    return time.nanoTime() - startNanos;
  }
}
