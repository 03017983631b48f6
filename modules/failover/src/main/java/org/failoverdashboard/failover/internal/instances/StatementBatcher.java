package org.failoverdashboard.failover.internal.instances;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.jspecify.annotations.Nullable;

/**
 * Combines the concurrent statements of many clusters into few round trips to the control database.
 * A request never waits for others to arrive: batches form only while the connections are busy.
 *
 * <p>Invariants: the rows of a request share a transaction. A batch holds one kind of statement, so
 * one that lowers {@code synchronous_commit} affects no other. One connection stays free for urgent
 * statements.
 */
@SingletonBean
public final class StatementBatcher {
  /** The data source's time to connect and to respond. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(7);

  /** One less than the reserved pool in control-database.xml. */
  static final int CONNECTIONS = 5;

  /** The driver splits a batch of 256 statements into several transactions. */
  static final int MAX_ROWS = 200;

  /** One kind of statement. Requests for equal ones are combined. */
  public interface Statement<R> {
    /** Runs in one transaction, and returns one result for each row of parameters. */
    List<R> execute(Connection connection, List<@Nullable Object[]> rows) throws SQLException;

    default boolean urgent() {
      return false;
    }

    /** Returns one parameter of every row as text, for {@code unnest}. */
    static Object column(List<@Nullable Object[]> rows, int index) {
      return rows.stream().map(row -> String.valueOf(row[index])).toArray(String[]::new);
    }
  }

  private record Request(
      Statement<?> statement, List<@Nullable Object[]> rows, CompletableFuture<List<?>> results) {}

  private final DataSource pool;
  private final ThreadFactory threads;
  private final Set<Request> queue = new LinkedHashSet<>();
  private int workers;
  private int runningBatches;

  @Inject
  public StatementBatcher(ReservedConnections connections, ThreadFactory threads) {
    this.pool = connections.pool();
    this.threads = threads;
  }

  /** Executes the statement for one row of parameters. */
  public <R> R execute(Statement<R> statement, @Nullable Object... parameters) throws SQLException {
    return executeAll(statement, Collections.singletonList(parameters), DEFAULT_TIMEOUT).getFirst();
  }

  /** After a timeout or an interrupt, rows that were already sent may still be committed. */
  @SuppressWarnings("unchecked") // An equal statement produced the results.
  public <R> List<R> executeAll(
      Statement<R> statement, List<@Nullable Object[]> rows, Duration timeout) throws SQLException {
    Request request = new Request(statement, rows, new CompletableFuture<>());
    try {
      enqueue(request);
      return (List<R>) request.results().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof SQLException cause) {
        throw cause;
      }
      throw new IllegalStateException(failure);
    } catch (TimeoutException expired) {
      throw new SQLTimeoutException(
          "the server did not respond within " + timeout.toMillis() + " ms", expired);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new SQLException("interrupted while waiting for the server", interrupted);
    } finally {
      withdraw(request);
    }
  }

  private synchronized void enqueue(Request request) {
    queue.add(request);
    if (workers < CONNECTIONS && mayStart(request)) {
      threads.newThread(this::work).start();
      workers++;
    }
  }

  private synchronized void withdraw(Request request) {
    queue.remove(request);
  }

  private boolean mayStart(Request request) {
    return request.statement().urgent() || runningBatches < CONNECTIONS - 1;
  }

  /**
   * Connects before it takes a batch, so that a slow login delays nothing that another connection
   * can send. The connection is returned each time, so that the pool can discard it.
   */
  private void work() {
    do {
      try (Connection connection = pool.getConnection()) {
        List<Request> batch = startBatch();
        try {
          send(connection, batch);
        } finally {
          endBatch();
        }
      } catch (SQLException | RuntimeException failure) {
        failQueueUnlessConnected(failure);
        if (retireUnlessLast()) {
          return;
        }
      }
    } while (!retireIfIdle());
  }

  private synchronized List<Request> startBatch() {
    List<Request> batch = new ArrayList<>();
    int rows = 0;
    for (Request request : queue) {
      if (batch.isEmpty()
          ? mayStart(request)
          : request.statement().equals(batch.getFirst().statement())
              && rows + request.rows().size() <= MAX_ROWS) {
        batch.add(request);
        rows += request.rows().size();
      }
    }
    batch.forEach(queue::remove);
    runningBatches++;
    return batch;
  }

  private synchronized void endBatch() {
    runningBatches--;
  }

  /** A server that has no further connection still serves the open ones. */
  private synchronized void failQueueUnlessConnected(Exception failure) {
    if (runningBatches == 0) {
      queue.forEach(request -> request.results().completeExceptionally(failure));
      queue.clear();
    }
  }

  private synchronized boolean retireUnlessLast() {
    return retireIf(workers > 1);
  }

  private synchronized boolean retireIfIdle() {
    return retireIf(queue.stream().noneMatch(this::mayStart));
  }

  private boolean retireIf(boolean condition) {
    if (condition) {
      workers--;
    }
    return condition;
  }

  /** Halves a rejected batch, so that only the request at fault fails. */
  private static void send(Connection connection, List<Request> batch) {
    if (batch.isEmpty()) {
      return;
    }
    try {
      List<?> results =
          batch
              .getFirst()
              .statement()
              .execute(connection, batch.stream().flatMap(it -> it.rows().stream()).toList());
      int from = 0;
      for (Request request : batch) {
        request.results().complete(results.subList(from, from + request.rows().size()));
        from += request.rows().size();
      }
    } catch (SQLException | RuntimeException failure) {
      if (batch.size() > 1 && failure instanceof SQLException error && !SqlErrors.isOutage(error)) {
        send(connection, batch.subList(0, batch.size() / 2));
        send(connection, batch.subList(batch.size() / 2, batch.size()));
      } else {
        batch.forEach(request -> request.results().completeExceptionally(failure));
      }
    }
  }
}
