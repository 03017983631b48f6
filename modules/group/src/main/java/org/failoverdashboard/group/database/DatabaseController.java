package org.failoverdashboard.group.database;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.embedded.PostgresSettings;
import org.failoverdashboard.group.domain.DatabaseStatus;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;
import org.failoverdashboard.group.domain.Epoch;
import org.failoverdashboard.group.domain.GroupView;
import org.failoverdashboard.group.domain.Heartbeat;
import org.failoverdashboard.group.domain.KnownWal;
import org.failoverdashboard.group.domain.MemberState;
import org.failoverdashboard.group.domain.Position;
import org.failoverdashboard.group.domain.Stagnation;
import org.jspecify.annotations.Nullable;

/**
 * Gives the local PostgreSQL its role in each epoch: it detaches, reports, and then serves or
 * follows until the epoch ends.
 */
public final class DatabaseController {
  private static final Logger LOG = System.getLogger(DatabaseController.class.getName());
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
  private static final Duration QUICK_INTERVAL = Duration.ofMillis(20);
  private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(30);

  /**
   * The primary writes twice a second, so a standby that replays nothing for this long is not
   * current.
   */
  private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  /** Bounds the sessions that wait for a standby. */
  private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration CRASH_WINDOW = Duration.ofMinutes(5);

  private static final long MAX_STANDBY_LAG_BYTES = 16 << 20;
  private static final int FAILURES_BEFORE_COPY = 3;

  private final MemberState shared;
  private final MemberDatabase database;
  private final MemberDisk disk;
  private final int replicationPort;
  private final Time time;
  private volatile boolean stopping;
  private int failures;

  /** The failures that neither the disk nor a rebuild explains. */
  private int dataFailures;

  private long stalledLsn;
  private long lastCrashNanos;
  private volatile long previousCrashNanos;
  private DatabaseStatus.@Nullable Fork fork;
  private String error = "";

  /**
   * @param replicationPort the local end of the tunnel to the primary
   */
  public DatabaseController(
      MemberState shared,
      PostgresSettings settings,
      MemberDisk disk,
      int replicationPort,
      Time time) {
    this.shared = shared;
    this.database = new MemberDatabase(settings, time);
    this.replicationPort = replicationPort;
    this.time = time;
    this.disk = disk;
    this.lastCrashNanos = time.nanoTime() - CRASH_WINDOW.toNanos();
    this.previousCrashNanos = lastCrashNanos;
  }

  /** Runs until {@link #stop}. */
  public void run() {
    try {
      while (!stopping) {
        long epoch = shared.epoch().number();
        try {
          runEpoch(epoch);
        } catch (IOException | SQLException | RuntimeException e) {
          recoverFrom(e, epoch);
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      database.stop();
      shared.retire();
    }
  }

  public void stop() {
    stopping = true;
    shared.signal();
  }

  public void kill() {
    stop();
    database.kill();
  }

  /** After a single failure it is best elected again, because then no member needs a rewind. */
  public boolean failsRepeatedlyAsPrimary() {
    return time.nanoTime() - previousCrashNanos < CRASH_WINDOW.toNanos();
  }

  private void runEpoch(long number) throws IOException, SQLException, InterruptedException {
    if (shared.epoch().hasPrimary(shared.id())) {
      // It was elected before its restart or failure, so its report is out of date.
      shared.resign(number);
    }
    Rebuild.cleanUp(database.settings().dataDirectory());
    boolean damaged = dataFailures >= FAILURES_BEFORE_COPY && hasSource();
    Position position = database.exists() && !damaged ? database.detach() : null;
    shared.publish(
        new DatabaseStatus(
            number, position == null ? Role.UNAVAILABLE : Role.DETACHED, position, 0, error, null));
    if (!await(number, () -> shared.epoch().hasPrimary())) {
      return;
    }
    Epoch epoch = shared.epoch();
    if (epoch.number() != number) {
      return;
    }
    if (epoch.hasPrimary(shared.id())) {
      if (epoch.start().equals(position) && !shared.hasResigned(number)) {
        serve(epoch);
      }
      shared.resign(number);
      await(number, () -> false);
    } else if (position != null && epoch.canFollow(position)) {
      if (shared.knownWal().hasShrunk(shared.id(), position)) {
        LOG.log(
            Level.WARNING,
            "This member has less WAL than before, and gets it from the primary again. Unless it was restored from a snapshot, check its disk.");
      }
      follow(number);
    } else {
      rebuild(epoch, position);
    }
  }

  private void serve(Epoch epoch) throws IOException, SQLException, InterruptedException {
    long number = epoch.number();
    List<String> standbys = epoch.voters().stream().filter(it -> !it.equals(shared.id())).toList();
    long required = database.promote(number, epoch.start(), standbys);
    fork = database.fork();
    BooleanSupplier ended =
        () ->
            !isCurrent(number)
                || shared.state().switchoverTarget() != null
                || (disk.isFull() && shared.view().canReplacePrimary());
    Stagnation quorum = new Stagnation(time);
    boolean open = false;
    publish(number, Role.PROMOTED, required);
    while (!ended.getAsBoolean()) {
      long confirmed = standbys.isEmpty() ? database.flushLsn() : database.quorumLsn();
      boolean stalled = quorum.observe(confirmed).compareTo(QUORUM_TIMEOUT) > 0;
      if (stalled) {
        // A terminated session's commit becomes visible, so clients stay out until a standby has
        // it.
        open = false;
        publish(number, Role.PROMOTED, required);
        database.terminateWaitingSessions();
        database.checkWrite(number);
        required = database.flushLsn();
      } else {
        open |= confirmed >= required;
        publish(
            number,
            open ? Role.PRIMARY : Role.PROMOTED,
            open ? database.checkWrite(number) : required);
      }
      shared.await(ended, open || stalled ? CHECK_INTERVAL : QUICK_INTERVAL);
    }
    // This disconnects the clients first. The standbys then get the rest of the WAL, so no rewind
    // is needed.
    publish(number, Role.PROMOTED, 0);
    database.stop();
  }

  private void follow(long number) throws IOException, SQLException, InterruptedException {
    disk.storePositions();
    if (!await(number, this::hasSource)) {
      return;
    }
    database.attach(number);
    DatabaseStatus.Fork newTimeline =
        source().filter(it -> it.epoch() == number).map(DatabaseStatus::fork).orElse(null);
    if (newTimeline != null) {
      database.announce(newTimeline);
    }
    publish(number, Role.CATCHING_UP, 0);
    database.follow(database.login().conninfo(replicationPort, shared.id()));
    watchReplay(number);
  }

  private void watchReplay(long number) throws IOException, SQLException, InterruptedException {
    Stagnation replay = new Stagnation(time);
    while (!shared.await(() -> !isCurrent(number), CHECK_INTERVAL)) {
      boolean marked = database.markedEpoch() == number;
      long lsn = database.replayLsn();
      long lag = source().map(it -> it.lsn() - lsn).orElse(0L);
      Duration pause = replay.observe(List.of(lsn, lag > 0));
      boolean paused = lag > 0 && pause.compareTo(PAUSE_TIMEOUT) > 0;
      // A restart does not make a stalled standby current.
      boolean current =
          marked
              && !paused
              && lsn != stalledLsn
              && database.isStreaming()
              && lag < MAX_STANDBY_LAG_BYTES;
      publish(number, current ? Role.STANDBY : Role.CATCHING_UP, lsn);
      if (paused && disk.problem().isEmpty()) {
        diagnosePause(number, lsn, pause);
      }
    }
  }

  /** Blames this member's data only if the primary and the link work. */
  private void diagnosePause(long number, long lsn, Duration pause) throws IOException {
    try {
      if (rebuildFor(number).isWalRemoved(lsn)) {
        dataFailures = FAILURES_BEFORE_COPY;
        throw new IOException("The primary no longer has the WAL that this member needs.");
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "The primary does not respond to its standby", e);
      return;
    }
    if (pause.compareTo(STALL_TIMEOUT) > 0) {
      stalledLsn = lsn;
      // Counts twice, so that one restart precedes the copy.
      dataFailures++;
      throw new IOException(
          "It does not replay the primary's WAL. See " + database.settings().log());
    }
  }

  /**
   * @param position null if the data is missing or unusable
   */
  private void rebuild(Epoch epoch, @Nullable Position position)
      throws IOException, SQLException, InterruptedException {
    long number = epoch.number();
    if (!await(number, this::hasSource)) {
      return;
    }
    // Stopped first, because the new role opens the replication tunnel.
    database.stop();
    KnownWal known = shared.knownWal();
    if (database.exists()
        && known.mustKeep(Objects.requireNonNullElse(position, known.confirmed()), epoch)) {
      error =
          "This member has confirmed commits up to %s, which the control primary lacks. Its data was kept. To continue with it, stop all members and run failover group recover here. To give it up, rename %s."
              .formatted(known.confirmed().describe(), database.settings().dataDirectory());
      LOG.log(Level.WARNING, error);
      publish(number, Role.UNAVAILABLE, 0);
      await(number, () -> !database.exists());
      return;
    }
    // If this attempt fails, the existing data is tried again before the next.
    dataFailures = Math.min(dataFailures, FAILURES_BEFORE_COPY - 1);
    publish(number, Role.REBUILDING, 0);
    rebuildFor(number).run(position == null ? 0 : epoch.writerOf(position));
    failures = 0;
    dataFailures = 0;
  }

  private Rebuild rebuildFor(long number) {
    return new Rebuild(database, number, replicationPort, () -> isCurrent(number), time);
  }

  private void recoverFrom(Exception failure, long number) throws InterruptedException {
    boolean diskFails = disk.problem().isPresent();
    Role role = shared.database().role();
    if (isCurrent(number)) {
      error = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
      LOG.log(Level.WARNING, "This member's PostgreSQL failed and will be started again. " + error);
      failures++;
      dataFailures = diskFails ? 0 : dataFailures + (role == Role.REBUILDING ? 0 : 1);
    }
    if (role == Role.PRIMARY) {
      previousCrashNanos = lastCrashNanos;
      lastCrashNanos = time.nanoTime();
    }
    publish(number, Role.UNAVAILABLE, 0);
    if (shared.epoch().hasPrimary(shared.id())) {
      shared.resign(number);
    }
    database.kill();
    shared.await(
        () -> !isCurrent(number) || (diskFails && disk.problem().isEmpty()),
        Duration.ofSeconds(Math.min((long) failures * failures, MAX_RETRY_DELAY.toSeconds())));
  }

  private boolean hasSource() {
    return source().isPresent();
  }

  /** Returns the status of another member that has been promoted in the current epoch. */
  private Optional<DatabaseStatus> source() {
    GroupView view = shared.view();
    String primary = view.state().epoch().primary();
    return Optional.ofNullable(view.heartbeats().get(primary))
        .map(Heartbeat::database)
        .filter(_ -> view.has(primary, Role.PRIMARY) || view.has(primary, Role.PROMOTED));
  }

  private void publish(long number, Role role, long lsn) {
    if (role == Role.PRIMARY || role == Role.STANDBY) {
      failures = 0;
      dataFailures = 0;
      error = "";
    }
    shared.publish(
        new DatabaseStatus(number, role, null, lsn, error, role == Role.PROMOTED ? fork : null));
  }

  /** Returns false if the epoch ends first. */
  private boolean await(long number, BooleanSupplier condition) throws InterruptedException {
    while (isCurrent(number)) {
      if (shared.await(() -> !isCurrent(number) || condition.getAsBoolean(), CHECK_INTERVAL)) {
        break;
      }
    }
    return isCurrent(number);
  }

  private boolean isCurrent(long number) {
    return !stopping && shared.epoch().number() == number;
  }
}
