package org.failoverdashboard.lab.writers;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.lab.LabCluster;
import org.failoverdashboard.lab.LabNode;

/**
 * Detects split brain by continuously writing to every node, bypassing the fault proxies, and
 * recording the acknowledged commits.
 */
public final class LocalWriters implements AutoCloseable {
  /** A dead node refuses at once; asking it much oftener would only take the machine's cores. */
  private static final Duration RECONNECT_DELAY = Duration.ofMillis(100);

  private static final Duration STANDBY_RETRY_DELAY = Duration.ofMillis(50);

  private final List<Thread> threads = new ArrayList<>();
  private final AcknowledgedCommits acknowledgedCommits = new AcknowledgedCommits();
  private final LabCluster cluster;
  private final Duration writeInterval;
  private final Duration timeout;
  private final Time time;
  private final AtomicLong nextId;
  private volatile boolean closed;

  private LocalWriters(LabCluster cluster, Duration writeInterval, Duration timeout, Time time) {
    this.cluster = cluster;
    this.writeInterval = writeInterval;
    this.timeout = timeout;
    this.time = time;
    // Negative, and so apart from the ids of a LabWriter.
    this.nextId = new AtomicLong(-time.now().toEpochMilli() * 1_000_000);
  }

  /**
   * Starts to write on every node.
   *
   * @param writeInterval between two tries of an open session
   * @param timeout after which a commit without an answer is given up with its connection
   */
  public static LocalWriters start(
      LabCluster cluster, Duration writeInterval, Duration timeout, Time time) {
    LocalWriters writers = new LocalWriters(cluster, writeInterval, timeout, time);
    for (LabNode node : cluster.nodes()) {
      writers.threads.add(
          Thread.ofVirtual()
              .name("local writer of " + node.name())
              .start(() -> writers.writeUntilClosed(node)));
    }
    return writers;
  }

  /** What was acknowledged so far, on all nodes, in its order. */
  public List<AcknowledgedCommit> acknowledged() {
    return acknowledgedCommits.all();
  }

  /** What was acknowledged and is missing on the node; asked behind its proxies. */
  public List<AcknowledgedCommit> lostRows(LabNode node) throws SQLException {
    return acknowledgedCommits.missingOn(node);
  }

  /** Stops writing; what was acknowledged can still be asked for. */
  @Override
  public void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
  }

  private void writeUntilClosed(LabNode node) {
    WriterSessionHolder directSession =
        new WriterSessionHolder(node.name(), node.server().address(), cluster.writer(), timeout);
    try {
      while (!closed) {
        time.sleep(tryWrite(directSession));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      directSession.close();
    }
  }

  /** Returns how long to wait before the next try. */
  private Duration tryWrite(WriterSessionHolder holder) {
    try {
      if (!holder.use(WriterSession::isWritable)) {
        return STANDBY_RETRY_DELAY;
      }
      long rowId = nextId.getAndIncrement();
      holder.use(session -> {
        session.commit(rowId, time.now());
        return rowId;
      });
      acknowledgedCommits.add(new AcknowledgedCommit(rowId, time.nanoTime(), holder.node()));
      return writeInterval;
    } catch (SQLException writeFailure) {
      return RECONNECT_DELAY;
    }
  }
}
