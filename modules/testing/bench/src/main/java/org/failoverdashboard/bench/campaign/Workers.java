package org.failoverdashboard.bench.campaign;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/** The background threads of a cluster or an installation. */
final class Workers implements AutoCloseable {
  /** Runs in a session that stays open. */
  interface SessionTask {
    void run(Connection connection) throws SQLException;
  }

  private final CommandContext context;
  private volatile boolean closed;

  Workers(CommandContext context) {
    this.context = context;
  }

  /** Throws the first failure at once, because the other tasks may wait for the failed one. */
  static <T> void inParallel(List<T> items, Consumer<T> task) {
    CompletionService<T> tasks = new ExecutorCompletionService<>(Thread::startVirtualThread);
    List<Future<T>> started =
        items.stream().map(item -> tasks.submit(() -> task.accept(item), item)).toList();
    try {
      for (int ended = 0; ended < started.size(); ended++) {
        tasks.take().get();
      }
    } catch (ExecutionException failure) {
      throw failure.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failure);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new LauncherException("The campaign was interrupted.");
    }
  }

  /**
   * @param timeoutSeconds for each response; 0 is the driver's default, no limit
   */
  static String url(Host host, int port, String user, int timeoutSeconds) {
    return "jdbc:postgresql://%s:%d/postgres?user=%s&sslmode=disable&gssEncMode=disable&assumeMinServerVersion=15&connectTimeout=2&socketTimeout=%d"
        .formatted(host.address(), port, user, timeoutSeconds);
  }

  long now() {
    return context.time().now().toEpochMilli();
  }

  void repeat(long pauseMillis, Runnable task) {
    Thread.startVirtualThread(() -> {
      while (!closed) {
        task.run();
        context.pause(Duration.ofMillis(pauseMillis));
      }
    });
  }

  /** Like a pool, it connects again only after an error. */
  void repeatInSession(String url, long pauseMillis, SessionTask task) {
    repeat(Math.max(pauseMillis, 500), () -> untilError(url, pauseMillis, task));
  }

  void untilError(String url, long pauseMillis, SessionTask task) {
    inSession(
        url,
        connection -> {
          while (!closed) {
            task.run(connection);
            context.pause(Duration.ofMillis(pauseMillis));
          }
        });
  }

  /** Returns whether the task succeeded. Errors are normal during a fault. */
  static boolean inSession(String url, SessionTask task) {
    try (Connection connection = DriverManager.getConnection(url)) {
      task.run(connection);
      return true;
    } catch (SQLException _) {
      return false;
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
