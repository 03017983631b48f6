package org.failoverdashboard.bench.campaign;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.launcher.CommandContext;
import org.failoverdashboard.launcher.LauncherException;

/**
 * Sessions that write to one node whenever it is writable, and record each acknowledged commit.
 * They reach it without delay, also in an isolated site. They never cancel a commit, because
 * PostgreSQL would then acknowledge it without a standby.
 */
final class LoadClients {
  /**
   * @param commitsPerSecond of all sessions together; 0 for as many as possible
   */
  record Load(int commitsPerSecond, int rowBytes) {}

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final AtomicLong LAST_ID = new AtomicLong();
  private static final String INSERT_SQL =
      "insert into ledger values (?, repeat('x', ?)) returning (pg_current_wal_insert_lsn() - '0/0')::bigint";

  private final CommandContext context;
  private final Host node;
  private final int sessions;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
  private final AtomicInteger errors = new AtomicInteger();
  private final long startNanos;
  private volatile Load load;
  private volatile boolean stopped;

  private LoadClients(Host node, int sessions, Load load) {
    this.context = node.context();
    this.node = node;
    this.sessions = sessions;
    this.load = load;
    startNanos = now();
  }

  static LoadClients start(Host node, int sessions, Load load) {
    LoadClients clients = new LoadClients(node, sessions, load);
    for (int i = 0; i < sessions; i++) {
      int session = i;
      clients.threads.add(Thread.ofPlatform().daemon().start(() -> clients.run(session)));
    }
    return clients;
  }

  void change(Load newLoad) {
    load = newLoad;
  }

  private void run(int session) {
    String url = Workers.url(node, 5432, "app", 0);
    while (!stopped) {
      if (!Workers.inSession(url, connection -> write(connection, session))) {
        errors.incrementAndGet();
        context.pause(RETRY_INTERVAL.multipliedBy(sessions));
      }
    }
  }

  private void write(Connection connection, int session) throws SQLException {
    while (!stopped
        && Sql.one(connection, "show transaction_read_only", row -> row.getBoolean(1))) {
      context.pause(RETRY_INTERVAL.multipliedBy(sessions));
    }
    try (PreparedStatement insert = connection.prepareStatement(INSERT_SQL)) {
      while (!stopped) {
        long id = LAST_ID.incrementAndGet();
        insert.setLong(1, id);
        insert.setInt(2, load.rowBytes());
        awaitTurn(session);
        long sent = now();
        try (ResultSet row = insert.executeQuery()) {
          long acknowledged = now();
          row.next();
          commits.add(new Commit(id, node.name(), sent, acknowledged, row.getLong(1)));
        }
      }
    }
  }

  /** The sessions take evenly spaced turns. One whose commit still waits skips its turn. */
  private void awaitTurn(int session) {
    int rate = load.commitsPerSecond();
    if (rate > 0) {
      long spacing = 1_000_000_000L / rate;
      long now = now();
      long turn = now + Math.floorMod(startNanos + session * spacing - now, sessions * spacing);
      while (now() < turn) {
        LockSupport.parkNanos(turn - now());
      }
    }
  }

  /** Waits for the commits in progress, so that the records include the slowest. */
  List<Commit> stop() {
    stopped = true;
    if (!context.await(
        STOP_TIMEOUT, RETRY_INTERVAL, () -> threads.stream().noneMatch(Thread::isAlive))) {
      errors.addAndGet((int) threads.stream().filter(Thread::isAlive).count());
    }
    return List.copyOf(commits);
  }

  /** Returns when the node has acknowledged a commit. */
  LoadClients awaitCommit() {
    if (!context.await(STOP_TIMEOUT, RETRY_INTERVAL, this::hasCommitted)) {
      throw new LauncherException(node.name() + " acknowledges no commit. See " + node.serverLog());
    }
    return this;
  }

  boolean hasCommitted() {
    return !commits.isEmpty();
  }

  /** Counts the sessions that failed, and those whose commit still waited after {@link #stop}. */
  int errors() {
    return errors.get();
  }

  private long now() {
    return context.time().nanoTime();
  }
}
