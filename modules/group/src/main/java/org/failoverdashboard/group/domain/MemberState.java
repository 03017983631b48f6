package org.failoverdashboard.group.domain;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.jspecify.annotations.Nullable;

/**
 * What the threads of a member share: the latest committed state, its own status and the others'
 * heartbeats.
 */
public final class MemberState {
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(1_500);

  /** A new process needs longer for its first TLS connections. */
  private static final Duration STARTUP_GRACE = Duration.ofSeconds(5);

  /** For a primary whose own thread is blocked, such as by a stalled disk. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(15);

  /** The facts in a heartbeat that change rarely. */
  public record Details(
      boolean raftLeader,
      List<String> raftVoters,
      List<String> keys,
      Heartbeat.Installation installation,
      Heartbeat.@Nullable Placement placement) {}

  private record Received(Heartbeat heartbeat, long atNanos) {}

  private final String id;
  private final Consumer<GroupState> store;
  private final Supplier<Details> details;
  private final Time time;
  private final long startNanos;
  private final Object storeLock = new Object();
  private final Map<String, Received> received = new ConcurrentHashMap<>();
  private volatile GroupState state;
  private volatile DatabaseStatus database = DatabaseStatus.of(0, Role.STARTING);
  private volatile long progressNanos;
  private volatile long resignedEpoch;
  private long changes;

  /**
   * @param store makes a state durable, so that a restarted member never returns to an earlier
   *     epoch
   */
  public MemberState(
      String id,
      GroupState state,
      Consumer<GroupState> store,
      Supplier<Details> details,
      Time time) {
    this.id = id;
    this.state = state;
    this.store = store;
    this.details = details;
    this.time = time;
    this.startNanos = time.nanoTime();
    this.progressNanos = startNanos;
  }

  public String id() {
    return id;
  }

  public GroupState state() {
    return state;
  }

  public Epoch epoch() {
    return state.epoch();
  }

  public DatabaseStatus database() {
    return database;
  }

  /** Takes a committed state, from Raft or from another member. */
  public void accept(GroupState committed) {
    synchronized (storeLock) {
      if (committed.revision() > state.revision()) {
        store.accept(committed);
        progressNanos = time.nanoTime();
        state = committed;
      }
    }
    signal();
  }

  public void receive(String member, Heartbeat heartbeat) {
    received.put(member, new Received(heartbeat, time.nanoTime()));
    signal();
  }

  public void publish(DatabaseStatus status) {
    progressNanos = time.nanoTime();
    if (!status.equals(database)) {
      database = status;
      signal();
    }
  }

  public void resign(long epoch) {
    resignedEpoch = epoch;
    signal();
  }

  /** Declines every further role, because the member is stopping. */
  public void retire() {
    resign(Long.MAX_VALUE);
  }

  public boolean hasResigned(long epoch) {
    return resignedEpoch >= epoch;
  }

  public boolean hasHeard(String member, Duration within) {
    Received last = received.get(member);
    return member.equals(id) || (last != null && !isOlder(last.atNanos(), within));
  }

  public Heartbeat heartbeat() {
    GroupState current = state;
    Details own = details.get();
    long number = current.epoch().number();
    return new Heartbeat(
        current.revision(),
        hasResigned(Long.MAX_VALUE) ? DatabaseStatus.of(number, Role.UNAVAILABLE) : database,
        suspects(current.epoch()) ? number : 0,
        own.raftLeader(),
        own.raftVoters(),
        own.keys(),
        own.installation(),
        own.placement(),
        Heartbeat.PROTOCOL);
  }

  private boolean suspects(Epoch epoch) {
    if (!epoch.hasPrimary()) {
      return false;
    }
    if (epoch.hasPrimary(id)) {
      return hasResigned(epoch.number()) || isOlder(progressNanos, STATUS_TIMEOUT);
    }
    Received primary = received.get(epoch.primary());
    return primary == null
        ? isOlder(startNanos, STARTUP_GRACE)
        : isOlder(primary.atNanos(), HEARTBEAT_TIMEOUT)
            || primary.heartbeat().suspectedEpoch() == epoch.number();
  }

  public GroupView view() {
    GroupState current = state;
    Map<String, Heartbeat> heartbeats = new HashMap<>(Map.of(id, heartbeat()));
    received.forEach((member, last) -> {
      if (current.member(member).isPresent() && !isOlder(last.atNanos(), HEARTBEAT_TIMEOUT)) {
        heartbeats.put(member, last.heartbeat());
      }
    });
    return new GroupView(current, heartbeats);
  }

  /** Wakes the threads in {@link #await}. */
  public synchronized void signal() {
    changes++;
    notifyAll();
  }

  /** Returns whether the condition held in time. It is checked after each change. */
  public boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
    long deadline = time.nanoTime() + timeout.toNanos();
    for (long observed = changes(); !condition.getAsBoolean(); observed = changes()) {
      long remaining = deadline - time.nanoTime();
      if (remaining <= 0) {
        return false;
      }
      awaitChange(observed, Duration.ofNanos(remaining));
    }
    return true;
  }

  public synchronized long changes() {
    return changes;
  }

  /** May return early. */
  public synchronized void awaitChange(long observed, Duration timeout)
      throws InterruptedException {
    if (changes == observed) {
      TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos());
    }
  }

  private boolean isOlder(long atNanos, Duration age) {
    return time.nanoTime() - atNanos > age.toNanos();
  }
}
