package org.failoverdashboard.failover.internal.instances;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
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

  /**
   * A statement that can wait for a row lock evaluates this first, so that one locked row does not
   * hold up its batch. The batcher repeats it after the timeout. The setting is local, because a
   * pooler may share the session.
   */
  public static final String LIMIT_LOCK_WAIT_SQL = "set_config('lock_timeout', '150ms', true)";

  private static final String LOCK_NOT_AVAILABLE = "55P03";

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

  /**
   * @param batchKey only requests with equal keys share a batch
   */
  private record Request(
      Statement<?> statement,
      List<@Nullable Object[]> rows,
      CompletableFuture<List<?>> results,
      Object batchKey) {
    Request withBatchKey(Object key) {
      return new Request(statement, rows, results, key);
    }
  }

  /** Requests that waited for a lock share batches again, because one lock may block them all. */
  private record Locked(Statement<?> statement) {}

  private final DataSource pool;
  private final ThreadFactory threads;
  private final SequencedMap<CompletableFuture<?>, Request> queue = new LinkedHashMap<>();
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
    Request request = new Request(statement, rows, new CompletableFuture<>(), statement);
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
    queue.putLast(request.results(), request);
    startWorkerFor(request);
  }

  private void startWorkerFor(Request request) {
    if (workers < CONNECTIONS && mayStart(request)) {
      threads.newThread(this::work).start();
      workers++;
    }
  }

  private synchronized void withdraw(Request request) {
    request.results().cancel(false);
    queue.remove(request.results());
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
    for (Request request : queue.values()) {
      if (batch.isEmpty()
          ? mayStart(request)
          : request.batchKey().equals(batch.getFirst().batchKey())
              && rows + request.rows().size() <= MAX_ROWS) {
        batch.add(request);
        rows += request.rows().size();
      }
    }
    batch.forEach(request -> queue.remove(request.results()));
    runningBatches++;
    return batch;
  }

  private synchronized void endBatch() {
    runningBatches--;
  }

  /** A server that has no further connection still serves the open ones. */
  private synchronized void failQueueUnlessConnected(Exception failure) {
    if (runningBatches == 0) {
      queue.keySet().forEach(results -> results.completeExceptionally(failure));
      queue.clear();
    }
  }

  private synchronized boolean retireUnlessLast() {
    return retireIf(workers > 1);
  }

  private synchronized boolean retireIfIdle() {
    return retireIf(queue.values().stream().noneMatch(this::mayStart));
  }

  private boolean retireIf(boolean condition) {
    if (condition) {
      workers--;
    }
    return condition;
  }

  private void send(Connection connection, List<Request> batch) {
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
      if (failure instanceof SQLException error && isWorthRepeating(batch, error)) {
        requeue(batch);
      } else {
        batch.forEach(request -> request.results().completeExceptionally(failure));
      }
    }
  }

  private static boolean isWorthRepeating(List<Request> batch, SQLException error) {
    return batch.size() > 1
        ? !SqlErrors.isOutage(error)
        : LOCK_NOT_AVAILABLE.equals(error.getSQLState());
  }

  /**
   * Splits a rejected batch into one part for each connection, until the request at fault is alone.
   */
  private synchronized void requeue(List<Request> batch) {
    int partSize = Math.ceilDiv(batch.size(), CONNECTIONS - 1);
    for (int from = 0; from < batch.size(); from += partSize) {
      Object key = batch.size() == 1 ? new Locked(batch.getFirst().statement()) : new Object();
      for (Request request : batch.subList(from, Math.min(from + partSize, batch.size()))) {
        if (!request.results().isDone()) {
          queue.putLast(request.results(), request.withBatchKey(key));
        }
      }
      if (from > 0) {
        startWorkerFor(batch.get(from));
      }
    }
  }
}
