package org.failoverdashboard.faults;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.inventory.Credentials;
import org.jspecify.annotations.Nullable;

/**
 * Detects split brain by continuously writing directly to every node and recording the acknowledged
 * commits.
 */
final class SplitBrainDetector implements AutoCloseable {
  /**
   * A write that a node acknowledged.
   *
   * @param timeline on which the node took it: a node that becomes the primary again does so on
   *     another one
   */
  record Write(String node, int timeline, long id, long sentNanos, long acknowledgedNanos) {}

  private record Reign(String node, int timeline) {}

  private static final Duration WRITE_INTERVAL = Duration.ofMillis(40);
  private static final int NETWORK_TIMEOUT_MS = 3_000;
  private static final String INSERT_SQL =
      """
      insert into referee values (?)
      returning ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int
      """;

  private final Credentials client;
  private final String sessionInitSql;
  private final Time time;
  private final AtomicLong ids;
  private final List<Write> writes = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  private SplitBrainDetector(Credentials client, String sessionInitSql, Time time) {
    this.client = client;
    this.sessionInitSql = sessionInitSql;
    this.time = time;
    this.ids = new AtomicLong(time.now().toEpochMilli() * 1_000);
  }

  /**
   * Starts to write.
   *
   * @param client as whom, in database {@code app}
   * @param sessionInitSql with which every session begins; may be empty
   */
  static SplitBrainDetector start(
      List<LabNode> nodes, Credentials client, String sessionInitSql, Time time)
      throws SQLException {
    LabNode primary = nodes.stream().filter(LabNode::isPrimary).findFirst().orElseThrow();
    SqlClient.on(primary.server(), "app")
        .execute(
            "create table if not exists referee (id bigint primary key)",
            "grant all on referee to " + client.user());
    SplitBrainDetector splitBrainDetector = new SplitBrainDetector(client, sessionInitSql, time);
    for (LabNode node : nodes) {
      Thread thread =
          Thread.ofVirtual()
              .name("referee " + node.name())
              .unstarted(() -> splitBrainDetector.runWriteLoop(node));
      splitBrainDetector.threads.add(thread);
      thread.start();
    }
    return splitBrainDetector;
  }

  /** Everything that was acknowledged, in its order. */
  List<Write> writes() {
    return List.copyOf(writes);
  }

  /** Acknowledged by that node for what was sent at that instant or later. */
  List<Write> writesSince(LabNode node, long nanos) {
    return writes.stream()
        .filter(write -> write.node().equals(node.name()) && write.sentNanos() - nanos >= 0)
        .toList();
  }

  /**
   * Pairs of nodes of which each acknowledged a write sent after the other had acknowledged one of
   * its own: both were primaries at once.
   */
  List<String> overlaps() {
    return overlaps(writes);
  }

  /** Pairs of nodes that were primaries at once, judged by these writes only. */
  static List<String> overlaps(List<Write> writes) {
    Map<Reign, List<Write>> reigns = new LinkedHashMap<>();
    for (Write write : writes) {
      reigns
          .computeIfAbsent(new Reign(write.node(), write.timeline()), _ -> new ArrayList<>())
          .add(write);
    }
    List<String> overlaps = new ArrayList<>();
    for (Reign first : reigns.keySet()) {
      for (Reign other : reigns.keySet()) {
        if (first.node().compareTo(other.node()) < 0
            && wroteAfter(reigns.get(first), reigns.get(other))
            && wroteAfter(reigns.get(other), reigns.get(first))) {
          overlaps.add(first + " and " + other);
        }
      }
    }
    return overlaps;
  }

  /** Whether the one acknowledged a write sent after the other's first acknowledged one. */
  private static boolean wroteAfter(List<Write> nodeWrites, List<Write> other) {
    long first = other.getFirst().acknowledgedNanos();
    return nodeWrites.stream().anyMatch(write -> write.sentNanos() - first > 0);
  }

  /** Acknowledged writes that the node does not have; asked behind its proxies. */
  List<Long> lostWritesOn(LabNode node) {
    List<Write> acknowledgedWrites = List.copyOf(writes);
    Set<Long> storedIds =
        Set.copyOf(SqlClient.on(node.server(), "app").numbers("select id from referee"));
    return acknowledgedWrites.stream()
        .map(Write::id)
        .filter(id -> !storedIds.contains(id))
        .toList();
  }

  /** What was acknowledged until now is judged already. */
  void clearWrites() {
    writes.clear();
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
  }

  private void runWriteLoop(LabNode node) {
    Connection session = null;
    try {
      while (!closed) {
        session = tryWrite(node, session);
        time.sleep(WRITE_INTERVAL);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      abortSession(session);
    }
  }

  /** Returns the session to use next; null when it has to be a new one. */
  private @Nullable Connection tryWrite(LabNode node, @Nullable Connection session) {
    Connection connection = session;
    try {
      if (connection == null) {
        connection = node.server().connect("app", client.user(), client.password());
        connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MS);
        initializeSession(connection);
      }
      write(node, connection);
      return connection;
    } catch (SQLException failure) {
      if (connection != null && "25006".equals(failure.getSQLState())) {
        return connection; // read-only: a standby, or fenced
      }
      abortSession(connection);
      return null;
    }
  }

  private void initializeSession(Connection session) throws SQLException {
    try (Statement statement = session.createStatement()) {
      statement.execute(sessionInitSql);
    }
  }

  private void write(LabNode node, Connection session) throws SQLException {
    long id = ids.incrementAndGet();
    long sentNanos = time.nanoTime();
    try (PreparedStatement statement = session.prepareStatement(INSERT_SQL)) {
      statement.setLong(1, id);
      int timeline;
      try (ResultSet row = statement.executeQuery()) {
        row.next();
        timeline = row.getInt(1);
      }
      // With a warning the wait for a standby was cancelled: that is no promise.
      if (statement.getWarnings() == null) {
        writes.add(new Write(node.name(), timeline, id, sentNanos, time.nanoTime()));
      }
    }
  }

  private static void abortSession(@Nullable Connection session) {
    if (session == null) {
      return;
    }
    try {
      session.abort(Runnable::run);
    } catch (SQLException ignored) {
      // Gone either way.
    }
  }
}
