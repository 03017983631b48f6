package org.failoverdashboard.monitoring.domain;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.WriteCheck;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Tries a small write on the published primary of one cluster now and then, over a connection of
 * its own, for as long as it runs.
 *
 * <p>Invariants: nothing is written on a standby, a fenced node or one in maintenance. At most one
 * write is under way: one that does not come back is waited for, and what the server says it waits
 * for is told again and again, so that a wedged disk does not collect stuck sessions.
 */
public final class WriteProbe {
  /** The connection that is written over: kept from one write to the next. */
  public interface Connection {
    /** Sends a small write, and returns at once. */
    Write write(Node primary) throws NodeException, InterruptedException;

    /**
     * Takes a little room where tables are, for a moment.
     *
     * @return {@link WriteCheck.Refused} where there is none; null when it has not ended by then
     */
    WriteCheck.@Nullable Result room(Node primary, Duration patience)
        throws NodeException, InterruptedException;

    /** Closes it at once: a write that is under way could not be waited for. */
    void drop();
  }

  /** A write that was sent. */
  public interface Write {
    boolean endedWithin(Duration patience) throws InterruptedException;

    /**
     * The wait event of the session that makes it, as {@code pg_stat_activity} has it; {@link
     * WriteProbe#WAITS_FOR_CLIENT} when that is gone.
     *
     * @throws NodeException when the server does not say
     */
    String waitsFor() throws NodeException, InterruptedException;

    /** Asks the server to end it. */
    void cancel() throws NodeException, InterruptedException;

    /**
     * What came of it once it has ended.
     *
     * @throws NodeException when the connection failed, which says nothing about writes
     */
    WriteCheck.Result result() throws NodeException;
  }

  /** Where checks go. */
  @FunctionalInterface
  public interface Sink {
    void checked(Node node, WriteCheck check);
  }

  /** Then the server is not at work on what was sent: the way to it is the trouble. */
  public static final String WAITS_FOR_CLIENT = "Client/";

  private static final Duration AFTER_TROUBLE = Duration.ofSeconds(5);
  private static final Duration SECOND_TRY = Duration.ofMillis(500);
  private static final Duration WHILE_THERE_IS_ROOM = Duration.ofMinutes(1);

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

  /** Tries until it is interrupted. */
  public void run() throws InterruptedException {
    try {
      while (true) {
        time.sleep(pause(policy, seen.get()));
        Optional<NodeObservations> primary = inUse();
        if (primary.isEmpty()) {
          connection.drop();
        } else if (takesWrites(primary.get())) {
          tryOn(primary.get().node());
        }
      }
    } finally {
      connection.drop();
    }
  }

  /**
   * What went wrong counts until the next try, and may be over by then: somebody who tries once in
   * an hour would have a primary replaced for one refused write.
   */
  static Duration pause(Policy policy, ClusterObservations seen) {
    Duration interval = policy.writeProbeInterval();
    boolean failed =
        seen.primary()
            .map(primary -> primary.writes().check())
            .filter(check ->
                switch (check.result()) {
                  case WriteCheck.Refused _,
                      WriteCheck.Stuck _,
                      WriteCheck.Unconfirmed _,
                      WriteCheck.NoRoom _ ->
                      true;
                  case WriteCheck.Accepted _, WriteCheck.Fenced _ -> false;
                })
            .isPresent();
    return failed && interval.compareTo(AFTER_TROUBLE) > 0 ? AFTER_TROUBLE : interval;
  }

  /**
   * The published primary, while it answers and nobody works on it. The connection is kept while it
   * is read-only for a while: signing in costs more than anything else here. It is not while the
   * primary is silent: what lies on the way may have forgotten the connection.
   */
  private Optional<NodeObservations> inUse() {
    return seen.get()
        .primary()
        .filter(node -> !node.node().maintenance() && node.current().isPresent());
  }

  private static boolean takesWrites(NodeObservations primary) {
    return primary.current().filter(state -> !state.inRecovery() && !state.readOnly()).isPresent();
  }

  /** One that is refused is tried once more first: somebody may only have ended that session. */
  private void tryOn(Node primary) throws InterruptedException {
    WriteCheck.Result result = cameOf(primary);
    if (result instanceof WriteCheck.Refused) {
      time.sleep(SECOND_TRY);
      boolean still = inUse().filter(WriteProbe::takesWrites).isPresent();
      result = still ? cameOf(primary) : null;
    }
    if (result instanceof WriteCheck.Accepted && isRoomDue()) {
      String missing = room(primary);
      roomSeenNanos = missing == null ? time.nanoTime() : null;
      result = missing == null ? result : new WriteCheck.NoRoom(missing);
    }
    if (result != null) {
      tell(primary, result);
    }
  }

  private boolean isRoomDue() {
    Long seenNanos = roomSeenNanos;
    return seenNanos == null || time.nanoTime() - seenNanos >= WHILE_THERE_IS_ROOM.toNanos();
  }

  /** Why there is none, or null: another answer than before counts once it was given twice. */
  private @Nullable String room(Node primary) throws InterruptedException {
    String missing = roomNow(primary);
    if (seen.get().lackRoom() == (missing != null)) {
      return missing;
    }
    time.sleep(SECOND_TRY);
    return roomNow(primary);
  }

  private @Nullable String roomNow(Node primary) throws InterruptedException {
    try {
      WriteCheck.Result result = connection.room(primary, policy.writeStallLimit());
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

  /** The system's own words, without the file's name, which is another one at each try. */
  private static String reason(String message) {
    String line = message.lines().findFirst().orElse("");
    return line.substring(line.lastIndexOf(": ") + 1).strip();
  }

  /** Null where the way to the server is the trouble. */
  private WriteCheck.@Nullable Result cameOf(Node primary) throws InterruptedException {
    try {
      Write write = connection.write(primary);
      while (!write.endedWithin(policy.writeStallLimit())) {
        String waitsFor = write.waitsFor();
        if (waitsFor.startsWith(WAITS_FOR_CLIENT)) {
          // The write, or its answer, did not come through.
          connection.drop();
          return null;
        }
        tell(primary, new WriteCheck.Stuck(waitsFor));
        if (waitsFor.equals(Stalls.WAITS_FOR_STANDBYS)) {
          write.cancel();
        }
      }
      return write.result();
    } catch (NodeException unusable) {
      connection.drop();
      return null;
    }
  }

  private void tell(Node primary, WriteCheck.Result result) {
    sink.checked(primary, new WriteCheck(time.nanoTime(), result));
  }
}
