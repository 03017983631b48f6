package org.failoverdashboard.group.domain;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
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
  public static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(1_500);

  /** A new process needs longer for its first TLS connections. */
  private static final Duration STARTUP_GRACE = Duration.ofSeconds(5);

  /** For a primary whose own thread is blocked, such as by a stalled disk. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(15);

  /** The facts in a heartbeat that other parts of the member supply. */
  public record Details(
      boolean raftLeader,
      List<String> raftVoters,
      List<String> keys,
      Heartbeat.Installation installation,
      Heartbeat.@Nullable Placement placement,
      Health health) {}

  private final String id;
  private final Consumer<GroupState> store;
  private final Supplier<Details> details;
  private final Time time;
  private final long startNanos;
  private final Object storeLock = new Object();
  private final String process = UUID.randomUUID().toString();
  private final Recent<Heartbeat> received;
  private final Recent<Heartbeat> relayed;
  private final AtomicReference<KnownWal> knownWal = new AtomicReference<>(KnownWal.NONE);
  private volatile String dismissal = "";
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
    this.received = new Recent<>(time);
    this.relayed = new Recent<>(time);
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

  public String process() {
    return process;
  }

  /** Returns the process that last answered at the member's address; empty if it is unknown. */
  public String processOf(String member) {
    return member.equals(id) ? process : received.last(member).map(Heartbeat::process).orElse("");
  }

  public KnownWal knownWal() {
    return Objects.requireNonNull(knownWal.get());
  }

  /** Takes what this member knew before its restart. */
  public void restore(KnownWal stored) {
    knownWal.set(stored);
  }

  public void receive(String member, Heartbeat heartbeat) {
    knownWal.updateAndGet(it ->
        it.merge(heartbeat.highestPositions()).observe(id, member, heartbeat.database(), epoch()));
    received.put(member, heartbeat);
    signal();
  }

  public void receiveRelayed(String member, Heartbeat heartbeat) {
    relayed.put(member, heartbeat);
  }

  /** Ends the part of this process in the group. */
  public void dismiss(String reason) {
    dismissal = reason;
    retire();
  }

  public String dismissal() {
    return dismissal;
  }

  public void publish(DatabaseStatus status) {
    knownWal.updateAndGet(it -> it.observe(id, id, status, epoch()));
    progressNanos = time.nanoTime();
    if (!status.equals(database)) {
      database = status;
      signal();
    }
  }

  public synchronized void resign(long epoch) {
    resignedEpoch = Math.max(resignedEpoch, epoch);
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
    return member.equals(id) || received.get(member, within).isPresent();
  }

  public Heartbeat heartbeat() {
    // Read first, so that a report never goes out without the positions of its election.
    DatabaseStatus status = database;
    GroupState current = state;
    Details own = details.get();
    long number = current.epoch().number();
    return new Heartbeat(
        current.revision(),
        hasResigned(Long.MAX_VALUE) ? DatabaseStatus.of(number, Role.UNAVAILABLE) : status,
        suspects(current.epoch()) ? number : 0,
        own.raftLeader(),
        own.raftVoters(),
        own.keys(),
        own.installation(),
        own.placement(),
        Heartbeat.PROTOCOL,
        process,
        current.memberIds().stream().filter(it -> hasHeard(it, HEARTBEAT_TIMEOUT)).toList(),
        current.epoch().hasPrimary() ? Map.of() : knownWal().highest(),
        own.health());
  }

  private boolean suspects(Epoch epoch) {
    if (!epoch.hasPrimary()) {
      return false;
    }
    if (epoch.hasPrimary(id)) {
      return hasResigned(epoch.number()) || isOlder(progressNanos, STATUS_TIMEOUT);
    }
    return received
        .last(epoch.primary())
        .map(it ->
            !hasHeard(epoch.primary(), HEARTBEAT_TIMEOUT) || it.suspectedEpoch() == epoch.number())
        .orElseGet(() -> isOlder(startNanos, STARTUP_GRACE));
  }

  public GroupView view() {
    GroupState current = state;
    Map<String, Heartbeat> heartbeats = received.getAll(current.memberIds(), HEARTBEAT_TIMEOUT);
    heartbeats.put(id, heartbeat());
    return new GroupView(
        current, heartbeats, relayed.getAll(current.memberIds(), HEARTBEAT_TIMEOUT), dismissal);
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
