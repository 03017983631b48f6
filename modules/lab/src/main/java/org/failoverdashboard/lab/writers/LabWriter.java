package org.failoverdashboard.lab.writers;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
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

  private final List<WriterSessionHolder> sessionHolders;
  private final Duration writeInterval;
  private final Time time;
  private final AcknowledgedCommits acknowledgedCommits = new AcknowledgedCommits();
  private final Thread thread;
  private volatile boolean closed;
  private volatile @Nullable WriterSessionHolder activeHolder;
  private long nextRowId;

  private LabWriter(LabCluster cluster, Duration writeInterval, Duration timeout, Time time) {
    this.sessionHolders =
        cluster.nodes().stream()
            .map(node ->
                new WriterSessionHolder(node.name(), node.address(), cluster.writer(), timeout))
            .toList();
    this.writeInterval = writeInterval;
    this.time = time;
    // Far apart from the ids of any writer before.
    this.nextRowId = time.now().toEpochMilli() * 1_000_000;
    this.thread = Thread.ofVirtual().name("writer of " + cluster.name()).unstarted(this::run);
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
    LabWriter writer = new LabWriter(cluster, writeInterval, timeout, time);
    writer.thread.start();
    writer.sessionHolders.forEach(
        holder -> Thread.ofVirtual().start(() -> writer.keepSessionAlive(holder)));
    return writer;
  }

  /** The commits so far, in their order. */
  public List<AcknowledgedCommit> acknowledged() {
    return acknowledgedCommits.all();
  }

  /** The latest commit; empty before the first. */
  public Optional<AcknowledgedCommit> latest() {
    return acknowledgedCommits.latest();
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
    return acknowledgedCommits.missingOn(node).stream().map(AcknowledgedCommit::id).toList();
  }

  /** Stops writing; what was acknowledged can still be asked for. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      thread.join(Duration.ofSeconds(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    sessionHolders.forEach(WriterSessionHolder::close);
  }

  private void run() {
    try {
      while (!closed) {
        WriterSessionHolder holder = activeHolder;
        activeHolder = holder == null ? findWritableNode() : writeRow(holder);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the seat after a commit, null after a failure. */
  private @Nullable WriterSessionHolder writeRow(WriterSessionHolder holder)
      throws InterruptedException {
    long nextWriteNanos = time.nanoTime() + writeInterval.toNanos();
    long row = nextRowId++;
    try {
      holder.use(session -> {
        session.commit(row, time.now());
        return row;
      });
    } catch (SQLException e) {
      return null;
    }
    acknowledgedCommits.add(new AcknowledgedCommit(row, time.nanoTime(), holder.node()));
    Duration remainingDelay = Duration.ofNanos(nextWriteNanos - time.nanoTime());
    if (remainingDelay.isPositive()) {
      time.sleep(remainingDelay);
    }
    return holder;
  }

  /** Asks every node on a thread of its own until one takes writes. */
  private WriterSessionHolder findWritableNode() throws InterruptedException {
    CompletableFuture<WriterSessionHolder> writableHolder = new CompletableFuture<>();
    for (WriterSessionHolder holder : sessionHolders) {
      Thread.ofVirtual().start(() -> pollUntilWritable(holder, writableHolder));
    }
    try {
      return writableHolder.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("unexpected failure", e);
    }
  }

  private void pollUntilWritable(
      WriterSessionHolder holder, CompletableFuture<WriterSessionHolder> writableHolder) {
    try {
      while (!closed && !writableHolder.isDone()) {
        if (holder.isWritable()) {
          writableHolder.complete(holder);
          return;
        }
        time.sleep(holder.hasSession() ? POLL_INTERVAL : RECONNECT_DELAY);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Sessions end unnoticed while nobody uses them: when their node is copied anew, for one. */
  private void keepSessionAlive(WriterSessionHolder holder) {
    try {
      while (!closed) {
        if (holder != activeHolder) {
          holder.isWritable();
        }
        time.sleep(KEEP_ALIVE_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
