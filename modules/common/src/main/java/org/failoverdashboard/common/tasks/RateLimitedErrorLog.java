package org.failoverdashboard.common.tasks;

import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.ControlDatabaseException;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Logs errors of retried actions, at most once a minute per action and kind of error. All clusters
 * share the limit, so that an outage of the control database does not flood the log.
 */
public final class RateLimitedErrorLog {
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  /** The destination of the log lines. */
  @FunctionalInterface
  public interface Sink {
    void log(Level level, String message, @Nullable Throwable stackTrace);
  }

  private record Key(String action, Level level, String kind) {}

  private record Logged(long atNanos, long suppressed) {}

  private final Map<Key, Logged> loggedErrors = new HashMap<>();
  private final Sink sink;
  private final Time time;

  public RateLimitedErrorLog(Sink sink, Time time) {
    this.sink = sink;
    this.time = time;
  }

  /**
   * Logs an error, unless a similar one was logged recently. An unexpected error has the level
   * ERROR and a stack trace; a database error or a checked exception is a warning.
   *
   * @param action a constant verb phrase, which keeps the number of keys bounded
   * @param cluster the cluster's name; null for an action on all clusters
   * @return whether a line was logged
   */
  public boolean failed(String action, @Nullable String cluster, Throwable error) {
    boolean unchecked = error instanceof RuntimeException || error instanceof Error;
    boolean database =
        SqlErrors.sqlCause(error) != null || error instanceof ControlDatabaseException;
    return failed(unchecked && !database ? Level.ERROR : Level.WARNING, action, cluster, error);
  }

  /** Does the same at a level that the caller chooses. */
  public boolean failed(Level level, String action, @Nullable String cluster, Throwable error) {
    SQLException sql = SqlErrors.sqlCause(error);
    String errorKind = sql == null ? error.getClass().getName() : "SQLSTATE " + sql.getSQLState();
    long errorCount = countIfDue(new Key(action, level, errorKind));
    if (errorCount > 0) {
      sink.log(
          level,
          "Could not %s%s: %s%s%s"
              .formatted(
                  action,
                  cluster == null ? "" : " in cluster " + cluster,
                  error.getMessage(),
                  sql == null || sql.getSQLState() == null ? "" : " (" + errorKind + ")",
                  errorCount == 1 ? "" : " (" + errorCount + " times since the last message)"),
          level == Level.ERROR ? error : null);
    }
    return errorCount > 0;
  }

  /** Returns the number of errors that the next line covers; 0 if no line is due. */
  private synchronized long countIfDue(Key key) {
    long now = time.nanoTime();
    Logged lastLogged = loggedErrors.get(key);
    if (lastLogged != null && now - lastLogged.atNanos() < LOG_INTERVAL.toNanos()) {
      loggedErrors.put(key, new Logged(lastLogged.atNanos(), lastLogged.suppressed() + 1));
      return 0;
    }
    loggedErrors.put(key, new Logged(now, 0));
    return lastLogged == null ? 1 : lastLogged.suppressed() + 1;
  }
}
