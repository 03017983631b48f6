package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * Periodically makes a small test write on a cluster's published primary, over a dedicated
 * connection.
 *
 * <p>Invariants: it never writes to a standby, a fenced node or a node in maintenance. At most one
 * write is in progress, so that sessions do not pile up on a hung disk. The wait event of a stuck
 * write is reported repeatedly.
 */
public final class WriteProbe {
  /** The connection for test writes, which is reused. */
  public interface Connection {
    /** Starts a test write without waiting for it. */
    Write write(Node primary) throws NodeException, InterruptedException;

    /**
     * Checks for free space on the data disk with a temporary file.
     *
     * @return {@link WriteCheck.Refused} if the disk is full; null on timeout
     */
    WriteCheck.@Nullable Result checkDiskSpace(Node primary, Duration timeout)
        throws NodeException, InterruptedException;

    /** Aborts the connection without waiting for a write in progress. */
    void drop();
  }

  /** A write that was sent. */
  public interface Write {
    boolean endedWithin(Duration timeout) throws InterruptedException;

    /**
     * Returns the session's wait event from {@code pg_stat_activity}, or {@link
     * WriteProbe#WAITS_FOR_CLIENT} if the session is gone.
     *
     * @throws NodeException if the query fails
     */
    String waitsFor() throws NodeException, InterruptedException;

    /** Cancels the statement. */
    void cancel() throws NodeException, InterruptedException;

    /**
     * Returns the result of the finished write.
     *
     * @throws NodeException if the connection failed, which says nothing about writes
     */
    WriteCheck.Result result() throws NodeException;
  }

  /** Receives the results of test writes. */
  @FunctionalInterface
  public interface Sink {
    void checked(Node node, WriteCheck check);
  }

  /** The wait event prefix of an idle session, which indicates a network problem, not a stall. */
  public static final String WAITS_FOR_CLIENT = "Client/";

  private static final Duration AFTER_TROUBLE = Duration.ofSeconds(5);
  private static final Duration SECOND_TRY = Duration.ofMillis(500);
  private static final Duration SPACE_CHECK_INTERVAL = Duration.ofMinutes(1);

  /** PostgreSQL's {@code disk_full}. */
  private static final String DISK_FULL = "53100";

  private final Supplier<ClusterObservations> seen;
  private final Policy policy;
  private final Connection connection;
  private final Sink sink;
  private final Time time;
  private @Nullable Long roomSeenNanos;

  public WriteProbe(
      Supplier<ClusterObservations> seen,
      Policy policy,
      Connection connection,
      Sink sink,
      Time time) {
    this.seen = seen;
    this.policy = policy;
    this.connection = connection;
    this.sink = sink;
    this.time = time;
  }

  /** Makes test writes until the thread is interrupted. */
  public void run() throws InterruptedException {
    try {
      while (true) {
        time.sleep(pause(policy, seen.get()));
        Optional<NodeObservations> primary = inUse();
        if (primary.isEmpty()) {
          connection.drop();
        } else if (acceptsWrites(primary.get())) {
          tryOn(primary.get().node());
        }
      }
    } finally {
      connection.drop();
    }
  }

  /**
   * Retries sooner after a failure, which counts until the next attempt. Otherwise, with a long
   * interval, one rejected write could cause a failover.
   */
  static Duration pause(Policy policy, ClusterObservations seen) {
    Duration interval = policy.writeProbeInterval();
    Duration limit =
        seen.primary()
            .map(primary -> primary.writes().check())
            .map(check ->
                switch (check.result()) {
                  // A write that is already waiting completes together with the first client
                  // commit.
                  case WriteCheck.Unconfirmed _ -> SECOND_TRY;
                  case WriteCheck.Refused _, WriteCheck.Stuck _, WriteCheck.NoRoom _ ->
                      AFTER_TROUBLE;
                  case WriteCheck.Accepted _, WriteCheck.Fenced _ -> interval;
                })
            .orElse(interval);
    return interval.compareTo(limit) > 0 ? limit : interval;
  }

  /**
   * Returns the published primary if it responds and is not in maintenance. The connection is kept
   * while it is read-only, because logins are expensive. It is dropped while the primary is
   * unresponsive, because a firewall may have discarded its state.
   */
  private Optional<NodeObservations> inUse() {
    return seen.get()
        .primary()
        .filter(node -> !node.node().maintenance() && node.current().isPresent());
  }

  private static boolean acceptsWrites(NodeObservations primary) {
    return primary.current().filter(state -> !state.inRecovery() && !state.readOnly()).isPresent();
  }

  /** Retries a rejected write once, because the error may affect only that session. */
  private void tryOn(Node primary) throws InterruptedException {
    WriteCheck.Result result = attemptWrite(primary);
    if (result instanceof WriteCheck.Refused) {
      time.sleep(SECOND_TRY);
      boolean still = inUse().filter(WriteProbe::acceptsWrites).isPresent();
      result = still ? attemptWrite(primary) : null;
    }
    if (result instanceof WriteCheck.Accepted && isSpaceCheckDue()) {
      String missing = confirmedSpaceError(primary);
      roomSeenNanos = missing == null ? time.nanoTime() : null;
      result = missing == null ? result : new WriteCheck.NoRoom(missing);
    }
    if (result != null) {
      report(primary, result);
    }
  }

  private boolean isSpaceCheckDue() {
    Long seenNanos = roomSeenNanos;
    return seenNanos == null || time.nanoTime() - seenNanos >= SPACE_CHECK_INTERVAL.toNanos();
  }

  /** Returns the disk-full error, or null. A changed result must be seen twice. */
  private @Nullable String confirmedSpaceError(Node primary) throws InterruptedException {
    String missing = spaceError(primary);
    if (seen.get().primaryOutOfSpace() == (missing != null)) {
      return missing;
    }
    time.sleep(SECOND_TRY);
    return spaceError(primary);
  }

  private @Nullable String spaceError(Node primary) throws InterruptedException {
    try {
      WriteCheck.Result result = connection.checkDiskSpace(primary, policy.writeStallLimit());
      if (result == null) {
        connection.drop();
      }
      return result instanceof WriteCheck.Refused refused && refused.sqlState().equals(DISK_FULL)
          ? reason(refused.message())
          : null;
    } catch (NodeException unusable) {
      connection.drop();
      return null;
    }
  }

  /** Extracts the operating system's message without the file name, which changes every time. */
  private static String reason(String message) {
    String line = message.lines().findFirst().orElse("");
    return line.substring(line.lastIndexOf(": ") + 1).strip();
  }

  /** Makes one test write; returns null on a network problem. */
  private WriteCheck.@Nullable Result attemptWrite(Node primary) throws InterruptedException {
    try {
      Write write = connection.write(primary);
      while (!write.endedWithin(policy.writeStallLimit())) {
        String waitsFor = write.waitsFor();
        if (waitsFor.startsWith(WAITS_FOR_CLIENT)) {
          // The statement or its response was lost in the network.
          connection.drop();
          return null;
        }
        report(primary, new WriteCheck.Stuck(waitsFor));
        if (waitsFor.equals(WriteStallDetector.WAITS_FOR_STANDBYS)) {
          write.cancel();
        }
      }
      return write.result();
    } catch (NodeException unusable) {
      connection.drop();
      return null;
    }
  }

  private void report(Node primary, WriteCheck.Result result) {
    sink.checked(primary, new WriteCheck(time.nanoTime(), result));
  }
}
