package org.failoverdashboard.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;

/**
 * Skips the pool's validation of a distant connection that was used a moment ago. Across regions,
 * validation doubles the time of each statement. If the server has failed in that moment, the
 * statement fails and the pool is emptied.
 */
final class RecentUseValidation implements InvocationHandler {
  private static final Duration RECENT_USE_WINDOW = Duration.ofSeconds(2);

  /** A faster validation is always worth its time. */
  private static final Duration SLOW_ROUND_TRIP = Duration.ofMillis(10);

  /** One slow validation may be due to load. */
  private static final int MIN_SAMPLES = 2;

  private final Connection connection;
  private final LongSupplier nanoTime;
  private long fastestNanos = Long.MAX_VALUE;
  private long sampleCount;
  private long lastBorrowedNanos;

  private RecentUseValidation(Connection connection, LongSupplier nanoTime) {
    this.connection = connection;
    this.nanoTime = nanoTime;
  }

  static Connection wrap(Connection connection, LongSupplier nanoTime) {
    return (Connection)
        Proxy.newProxyInstance(
            BaseConnection.class.getClassLoader(),
            new Class<?>[] {BaseConnection.class},
            new RecentUseValidation(connection, nanoTime));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments != null && method.getName().equals("isValid")) {
      return isValid((int) arguments[0]);
    }
    try {
      return method.invoke(connection, arguments);
    } catch (InvocationTargetException failure) {
      throw failure.getTargetException();
    }
  }

  /**
   * The pool calls this before each use, and the driver closes a connection whose last use hit a
   * network error.
   */
  private boolean isValid(int timeoutSeconds) throws SQLException {
    long now = nanoTime.getAsLong();
    boolean recentlyUsed = now - lastBorrowedNanos < RECENT_USE_WINDOW.toNanos();
    lastBorrowedNanos = now;
    if (recentlyUsed && sampleCount >= MIN_SAMPLES && fastestNanos > SLOW_ROUND_TRIP.toNanos()) {
      return !connection.isClosed();
    }
    boolean valid = connection.isValid(timeoutSeconds);
    sampleCount = valid ? sampleCount + 1 : 0;
    fastestNanos = Math.min(fastestNanos, nanoTime.getAsLong() - now);
    return valid;
  }
}
