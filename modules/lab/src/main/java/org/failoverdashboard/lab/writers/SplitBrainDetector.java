package org.failoverdashboard.lab.writers;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.lab.SqlClient;
import org.failoverdashboard.regions.api.inventory.Credentials;

/**
 * Writes directly to every node at once, without asking which is the primary, and records the
 * acknowledged commits. It therefore finds a former primary that still commits, even behind a
 * network fault, and rows that a failover lost.
 */
public final class SplitBrainDetector implements AutoCloseable {
  /**
   * A write that a node acknowledged.
   *
   * @param timeline distinguishes the periods in which the same node was the primary
   */
  public record Write(String node, int timeline, long id, long sentNanos, long acknowledgedNanos) {
    private PrimaryPeriod period() {
      return new PrimaryPeriod(node, timeline);
    }

    private boolean follows(Write other) {
      return sentNanos - other.acknowledgedNanos > 0;
    }
  }

  private record PrimaryPeriod(String node, int timeline) {}

  /** A stopped node refuses at once, so shorter pauses would only add load. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(40);

  private static final Duration LAB_TIMEOUT = Duration.ofSeconds(3);
  private static final String INSERT_SQL =
      "insert into direct_write values (?) returning left(pg_walfile_name(pg_current_wal_lsn()), 8)";

  private final Duration interval;
  private final Time time;
  private final AtomicLong lastId;
  private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  /**
   * Starts to write to the table {@code direct_write (id bigint)}.
   *
   * @param nodes by name. Their sessions need a timeout
   * @param interval the pause after a commit
   */
  public SplitBrainDetector(Map<String, SqlClient.Source> nodes, Duration interval, Time time) {
    this.interval = interval;
    this.time = time;
    // Far apart from the IDs of any earlier detector.
    this.lastId = new AtomicLong(time.now().toEpochMilli() * 1_000);
    nodes.forEach((name, source) ->
        threads.add(Thread.startVirtualThread(() -> writeUntilClosed(name, source))));
  }

  /**
   * Starts to write to lab nodes, bypassing their proxies.
   *
   * @param sessionInitSql runs at the start of each session; may be empty
   */
  public static SplitBrainDetector start(
      List<LabNode> nodes, Credentials client, String sessionInitSql, Time time) {
    LabNode primary = nodes.stream().filter(LabNode::isPrimary).findFirst().orElseThrow();
    SqlClient.on(primary.server(), "app")
        .execute(
            "create table if not exists direct_write (id bigint primary key)",
            "grant all on direct_write to " + client.user());
    Map<String, SqlClient.Source> sources = new LinkedHashMap<>();
    nodes.forEach(node -> sources.put(node.name(), () -> connect(node, client, sessionInitSql)));
    return new SplitBrainDetector(sources, RETRY_DELAY, time);
  }

  private static Connection connect(LabNode node, Credentials client, String sessionInitSql)
      throws SQLException {
    Connection session = node.server().connect("app", client.user(), client.password());
    try {
      session.setNetworkTimeout(Runnable::run, (int) LAB_TIMEOUT.toMillis());
      Sql.execute(session, sessionInitSql);
      return session;
    } catch (SQLException failure) {
      session.close();
      throw failure;
    }
  }

  /** Returns the acknowledged writes in their order. */
  public List<Write> writes() {
    return List.copyOf(writes);
  }

  /** Returns the writes that were sent to the node at that time or later, and acknowledged. */
  public List<Write> writesSince(LabNode node, long nanos) {
    return writes.stream()
        .filter(write -> write.node().equals(node.name()) && write.sentNanos() - nanos >= 0)
        .toList();
  }

  /** Returns the pairs of nodes that were primaries at once. */
  public List<String> overlaps() {
    return overlaps(writes());
  }

  /** Returns the pairs of nodes of which each acknowledged a write that followed the other's. */
  public static List<String> overlaps(List<Write> writes) {
    Collection<Write> firstWrites = firstOfEachPeriod(writes);
    List<String> overlaps = new ArrayList<>();
    for (Write one : firstWrites) {
      for (Write other : firstWrites) {
        if (one.node().compareTo(other.node()) < 0
            && writes.stream().anyMatch(it -> it.period().equals(one.period()) && it.follows(other))
            && writes.stream()
                .anyMatch(it -> it.period().equals(other.period()) && it.follows(one))) {
          overlaps.add(one.period() + " and " + other.period());
        }
      }
    }
    return overlaps;
  }

  /**
   * Counts the writes that were sent to a node after another one had acknowledged a write on the
   * same or a later timeline. Unlike {@link #overlaps}, this requires that timelines only increase.
   */
  public static long countSecondWriterCommits(List<Write> writes) {
    Collection<Write> firstWrites = firstOfEachPeriod(writes);
    return writes.stream()
        .filter(write ->
            firstWrites.stream()
                .anyMatch(first ->
                    !first.node().equals(write.node())
                        && first.timeline() >= write.timeline()
                        && write.follows(first)))
        .count();
  }

  private static Collection<Write> firstOfEachPeriod(List<Write> writes) {
    return writes.stream()
        .sorted(Comparator.comparingLong(Write::acknowledgedNanos))
        .collect(Collectors.toMap(Write::period, it -> it, (first, _) -> first, LinkedHashMap::new))
        .values();
  }

  /** Returns the IDs of the acknowledged writes that the lab node lacks. */
  public List<Long> lostWritesOn(LabNode node) {
    return lostWritesOn(SqlClient.on(node.server(), "app"));
  }

  /** Returns the IDs of the acknowledged writes that the database lacks. */
  public List<Long> lostWritesOn(SqlClient database) {
    List<Write> acknowledged = writes();
    Set<Long> storedIds = Set.copyOf(database.numbers("select id from direct_write"));
    return acknowledged.stream().map(Write::id).filter(id -> !storedIds.contains(id)).toList();
  }

  /** Forgets the writes that have been checked. */
  public void clearWrites() {
    writes.clear();
  }

  /** Stops writing. The recorded writes stay available. */
  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
  }

  private void writeUntilClosed(String node, SqlClient.Source source) {
    try {
      while (!closed) {
        try (Connection session = source.connect()) {
          while (!closed) {
            writeIfWritable(node, session);
            time.sleep(interval);
          }
        } catch (SQLException _) {
          time.sleep(RETRY_DELAY);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeIfWritable(String node, Connection session) throws SQLException {
    // A rejected insert would fill the log of each standby.
    if (Sql.one(session, "show transaction_read_only", row -> row.getBoolean(1))) {
      return;
    }
    long id = lastId.incrementAndGet();
    long sentNanos = time.nanoTime();
    try (PreparedStatement insert = session.prepareStatement(INSERT_SQL)) {
      insert.setLong(1, id);
      try (ResultSet row = insert.executeQuery()) {
        row.next();
        int timeline = Integer.parseInt(row.getString(1), 16);
        // A warning means that the wait for a standby was cancelled, so the row may be lost.
        if (insert.getWarnings() == null) {
          writes.add(new Write(node, timeline, id, sentNanos, time.nanoTime()));
        }
      }
    }
  }
}
