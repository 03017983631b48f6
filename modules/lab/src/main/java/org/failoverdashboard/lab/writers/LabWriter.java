package org.failoverdashboard.lab.writers;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;
import org.jspecify.annotations.Nullable;

/**
 * A client that writes continuously to a cluster and records acknowledged commits. It keeps a
 * session on every node and checks them in parallel for the primary, so an unresponsive node causes
 * no delay.
 */
public final class LabWriter implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration RECONNECT_DELAY = Duration.ofMillis(50);
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofMillis(250);

  /** Beyond this number, the older half is forgotten. */
  private static final int MAX_COMMITS = 1_000_000;

  private final LabCluster cluster;
  private final Duration writeInterval;
  private final Duration timeout;
  private final boolean reconnects;
  private final Time time;
  private final AtomicLong nextRowId;
  private final List<AcknowledgedCommit> commits = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  /** Set while one node's thread writes, and counted down when its session fails. */
  private final AtomicReference<@Nullable CountDownLatch> writing = new AtomicReference<>();

  private volatile boolean closed;

  private LabWriter(
      LabCluster cluster, Duration writeInterval, Duration timeout, boolean reconnects, Time time) {
    this.reconnects = reconnects;
    this.cluster = cluster;
    this.writeInterval = writeInterval;
    this.timeout = timeout;
    this.time = time;
    // Far apart from the ids of any writer before.
    this.nextRowId = new AtomicLong(time.now().toEpochMilli() * 1_000_000);
  }

  /**
   * Starts to write.
   *
   * @param writeInterval from the start of one commit to that of the next; a slower commit delays
   *     it
   * @param timeout after which a commit without an answer counts as failed
   */
  public static LabWriter start(
      LabCluster cluster, Duration writeInterval, Duration timeout, Time time) {
    return start(new LabWriter(cluster, writeInterval, timeout, false, time));
  }

  /** Like {@link #start}, but opens a new session on a promoted node, as an application does. */
  public static LabWriter startAsApplication(
      LabCluster cluster, Duration writeInterval, Duration timeout, Time time) {
    return start(new LabWriter(cluster, writeInterval, timeout, true, time));
  }

  private static LabWriter start(LabWriter writer) {
    for (LabNode node : writer.cluster.nodes()) {
      writer.threads.add(
          Thread.ofVirtual().name("writer of " + node.name()).start(() -> writer.run(node)));
    }
    return writer;
  }

  /** The commits so far, in their order. */
  public synchronized List<AcknowledgedCommit> acknowledged() {
    return List.copyOf(commits);
  }

  /** The latest commit; empty before the first. */
  public synchronized Optional<AcknowledgedCommit> latest() {
    return commits.isEmpty() ? Optional.empty() : Optional.of(commits.getLast());
  }

  /** The longest time without a commit between two; empty for fewer than two commits. */
  public Optional<CommitGap> longestGap() {
    return CommitGap.between(acknowledged()).max(Comparator.comparing(CommitGap::length));
  }

  /** The longest of {@link #gapsSince}. */
  public Optional<CommitGap> longestGapSince(long nanoTime) {
    return gapsSince(nanoTime).max(Comparator.comparing(CommitGap::length));
  }

  /** The gaps among the commits acknowledged at or after the instant. */
  public Stream<CommitGap> gapsSince(long nanoTime) {
    return CommitGap.between(
        acknowledged().stream().filter(row -> row.nanoTime() - nanoTime >= 0).toList());
  }

  /** Ids that were acknowledged and are missing on the node; asked behind its proxies. */
  public List<Long> lostRows(LabNode node) throws SQLException {
    List<Long> ids = acknowledged().stream().map(AcknowledgedCommit::id).toList();
    if (ids.isEmpty()) {
      return ids;
    }
    try (Connection connection = node.server().connect("app")) {
      String sql = "SELECT id FROM ticks WHERE id >= ?";
      Set<Long> stored = Set.copyOf(Sql.list(connection, sql, row -> row.getLong(1), ids.get(0)));
      return ids.stream().filter(id -> !stored.contains(id)).toList();
    }
  }

  /** Stops writing; what was acknowledged can still be asked for. */
  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join(Duration.ofSeconds(5));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(LabNode node) {
    try {
      while (!closed) {
        try (WriterSession session =
            WriterSession.open(node.address(), cluster.writer(), timeout)) {
          CountDownLatch turn = new CountDownLatch(1);
          boolean waited = false;
          while (!closed && !(session.isWritable() && writing.compareAndSet(null, turn))) {
            waited = true;
            pause(POLL_INTERVAL);
          }
          if (waited && reconnects) {
            endTurn(turn);
          } else {
            writeUntilFailure(node, session, turn);
          }
        } catch (SQLException _) {
          pause(RECONNECT_DELAY);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** While another node writes, a session is only checked often enough to replace a broken one. */
  private void pause(Duration withoutPrimary) throws InterruptedException {
    CountDownLatch turn = writing.get();
    if (turn == null) {
      time.sleep(withoutPrimary);
    } else {
      var _ = turn.await(KEEP_ALIVE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void writeUntilFailure(LabNode node, WriterSession session, CountDownLatch turn)
      throws InterruptedException {
    try {
      while (!closed) {
        long nextWriteNanos = time.nanoTime() + writeInterval.toNanos();
        long row = nextRowId.getAndIncrement();
        session.commit(row, time.now());
        add(new AcknowledgedCommit(row, time.nanoTime(), node.name()));
        Duration remainingDelay = Duration.ofNanos(nextWriteNanos - time.nanoTime());
        if (remainingDelay.isPositive()) {
          time.sleep(remainingDelay);
        }
      }
    } catch (SQLException _) {
      // The node may still be the primary, so the caller reconnects without a pause.
    } finally {
      endTurn(turn);
    }
  }

  private void endTurn(CountDownLatch turn) {
    writing.set(null);
    turn.countDown();
  }

  private synchronized void add(AcknowledgedCommit commit) {
    if (commits.size() == MAX_COMMITS) {
      commits.subList(0, MAX_COMMITS / 2).clear();
    }
    commits.add(commit);
  }
}
