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
     * WriteProbe#CLIENT_WAIT_PREFIX} if the session is gone.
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
  public static final String CLIENT_WAIT_PREFIX = "Client/";

  private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration SPACE_CHECK_INTERVAL = Duration.ofMinutes(1);

  /** PostgreSQL's {@code disk_full}. */
  private static final String DISK_FULL_SQLSTATE = "53100";

  private final Supplier<ClusterObservations> observations;
  private final Policy policy;
  private final Connection connection;
  private final Sink sink;
  private final Time time;
  private @Nullable Long spaceConfirmedNanos;

  public WriteProbe(
      Supplier<ClusterObservations> observations,
      Policy policy,
      Connection connection,
      Sink sink,
      Time time) {
    this.observations = observations;
    this.policy = policy;
    this.connection = connection;
    this.sink = sink;
    this.time = time;
  }

  /** Makes test writes until the thread is interrupted. */
  public void run() throws InterruptedException {
    try {
      while (true) {
        time.sleep(nextDelay(policy, observations.get()));
        Optional<NodeObservations> primary = activePrimary();
        if (primary.isEmpty()) {
          connection.drop();
        } else if (acceptsWrites(primary.get())) {
          probeWrites(primary.get().node());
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
  static Duration nextDelay(Policy policy, ClusterObservations observations) {
    Duration probeInterval = policy.writeProbeInterval();
    Duration maxInterval =
        observations
            .primary()
            .map(primary -> primary.writes().check())
            .map(check ->
                switch (check.result()) {
                  // A write that is already waiting completes together with the first client
                  // commit.
                  case WriteCheck.Unconfirmed _ -> RETRY_DELAY;
                  case WriteCheck.Refused _, WriteCheck.Stuck _, WriteCheck.NoRoom _ ->
                      INTERVAL_AFTER_FAILURE;
                  case WriteCheck.Accepted _, WriteCheck.Fenced _ -> probeInterval;
                })
            .orElse(probeInterval);
    return probeInterval.compareTo(maxInterval) > 0 ? maxInterval : probeInterval;
  }

  /**
   * Returns the published primary if it responds and is not in maintenance. The connection is kept
   * while it is read-only, because logins are expensive. It is dropped while the primary is
   * unresponsive, because a firewall may have discarded its state.
   */
  private Optional<NodeObservations> activePrimary() {
    return observations
        .get()
        .primary()
        .filter(node -> !node.node().maintenance() && node.current().isPresent());
  }

  private static boolean acceptsWrites(NodeObservations primary) {
    return primary.current().filter(state -> !state.inRecovery() && !state.readOnly()).isPresent();
  }

  /** Retries a rejected write once, because the error may affect only that session. */
  private void probeWrites(Node primary) throws InterruptedException {
    WriteCheck.Result result = attemptWrite(primary);
    if (result instanceof WriteCheck.Refused) {
      time.sleep(RETRY_DELAY);
      boolean stillWritable = activePrimary().filter(WriteProbe::acceptsWrites).isPresent();
      result = stillWritable ? attemptWrite(primary) : null;
    }
    if (result instanceof WriteCheck.Accepted && isSpaceCheckDue()) {
      String diskFullError = confirmedSpaceError(primary);
      spaceConfirmedNanos = diskFullError == null ? time.nanoTime() : null;
      result = diskFullError == null ? result : new WriteCheck.NoRoom(diskFullError);
    }
    if (result != null) {
      reportResult(primary, result);
    }
  }

  private boolean isSpaceCheckDue() {
    Long confirmedNanos = spaceConfirmedNanos;
    return confirmedNanos == null
        || time.nanoTime() - confirmedNanos >= SPACE_CHECK_INTERVAL.toNanos();
  }

  /** Returns the disk-full error, or null. A changed result must be seen twice. */
  private @Nullable String confirmedSpaceError(Node primary) throws InterruptedException {
    String diskFullError = spaceError(primary);
    if (observations.get().primaryOutOfSpace() == (diskFullError != null)) {
      return diskFullError;
    }
    time.sleep(RETRY_DELAY);
    return spaceError(primary);
  }

  private @Nullable String spaceError(Node primary) throws InterruptedException {
    try {
      WriteCheck.Result result = connection.checkDiskSpace(primary, policy.writeStallLimit());
      if (result == null) {
        connection.drop();
      }
      return result instanceof WriteCheck.Refused refused
              && refused.sqlState().equals(DISK_FULL_SQLSTATE)
          ? extractOsMessage(refused.message())
          : null;
    } catch (NodeException connectionFailure) {
      connection.drop();
      return null;
    }
  }

  /** Extracts the operating system's message without the file name, which changes every time. */
  private static String extractOsMessage(String message) {
    String firstLine = message.lines().findFirst().orElse("");
    return firstLine.substring(firstLine.lastIndexOf(": ") + 1).strip();
  }

  /** Makes one test write; returns null on a network problem. */
  private WriteCheck.@Nullable Result attemptWrite(Node primary) throws InterruptedException {
    try {
      Write write = connection.write(primary);
      while (!write.endedWithin(policy.writeStallLimit())) {
        String waitEvent = write.waitsFor();
        if (waitEvent.startsWith(CLIENT_WAIT_PREFIX)) {
          // The statement or its response was lost in the network.
          connection.drop();
          return null;
        }
        reportResult(primary, new WriteCheck.Stuck(waitEvent));
        if (waitEvent.equals(WriteStallDetector.SYNC_REP_WAIT_EVENT)) {
          write.cancel();
        }
      }
      return write.result();
    } catch (NodeException connectionFailure) {
      connection.drop();
      return null;
    }
  }

  private void reportResult(Node primary, WriteCheck.Result result) {
    sink.checked(primary, new WriteCheck(time.nanoTime(), result));
  }
}
