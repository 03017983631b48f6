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
   * The primary writes twice a second, so a standby that replays nothing for this long lacks WAL or
   * is damaged.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private static final long MAX_STANDBY_LAG_BYTES = 16 << 20;
  private static final int FAILURES_BEFORE_COPY = 3;

  private final MemberState shared;
  private final MemberDatabase database;
  private final int replicationPort;
  private final Time time;
  private volatile boolean stopping;
  private int failures;
  private DatabaseStatus.@Nullable Fork fork;
  private String error = "";

  /**
   * @param replicationPort the local end of the tunnel to the primary
   */
  public DatabaseController(
      MemberState shared, PostgresSettings settings, int replicationPort, Time time) {
    this.shared = shared;
    this.database = new MemberDatabase(settings, time);
    this.replicationPort = replicationPort;
    this.time = time;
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

  private void runEpoch(long number) throws IOException, SQLException, InterruptedException {
    if (shared.epoch().hasPrimary(shared.id())) {
      // It was elected before its restart or failure, so its report is out of date.
      shared.resign(number);
    }
    Rebuild.cleanUp(database.settings().dataDirectory());
    boolean damaged = failures >= FAILURES_BEFORE_COPY && hasSource();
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
      follow(number);
    } else {
      rebuild(number, position != null);
    }
  }

  private void serve(Epoch epoch) throws IOException, SQLException, InterruptedException {
    long number = epoch.number();
    List<String> standbys = epoch.voters().stream().filter(it -> !it.equals(shared.id())).toList();
    long marker = database.promote(number, standbys);
    fork = database.fork();
    publish(number, Role.PROMOTED, marker);
    BooleanSupplier ended = () -> !isCurrent(number) || shared.state().switchoverTarget() != null;
    while (!standbys.isEmpty() && database.quorumLsn() < marker && !ended.getAsBoolean()) {
      time.sleep(QUICK_INTERVAL);
      publish(number, Role.PROMOTED, marker);
    }
    while (!ended.getAsBoolean()) {
      publish(number, Role.PRIMARY, database.checkWrite(number));
      shared.await(ended, CHECK_INTERVAL);
    }
    // This disconnects the clients first. The standbys then get the rest of the WAL, so no rewind
    // is needed.
    publish(number, Role.PROMOTED, 0);
    database.stop();
  }

  private void follow(long number) throws IOException, SQLException, InterruptedException {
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
    Stagnation replay = new Stagnation(time);
    while (!shared.await(() -> !isCurrent(number), CHECK_INTERVAL)) {
      long lsn = database.replayLsn();
      long lag = source().map(it -> it.lsn() - lsn).orElse(0L);
      boolean current =
          database.isStreaming() && database.markedEpoch() == number && lag < MAX_STANDBY_LAG_BYTES;
      publish(number, current ? Role.STANDBY : Role.CATCHING_UP, lsn);
      if (replay.observe(List.of(lsn, lag > 0)).compareTo(STALL_TIMEOUT) > 0 && lag > 0) {
        rebuild(number, false);
        return;
      }
    }
  }

  private void rebuild(long number, boolean mayRewind)
      throws IOException, SQLException, InterruptedException {
    if (await(number, this::hasSource)) {
      // Stopped first, because the new role opens the replication tunnel.
      database.stop();
      publish(number, Role.REBUILDING, 0);
      new Rebuild(database, number, replicationPort, () -> isCurrent(number), time).run(mayRewind);
      failures = 0;
    }
  }

  private void recoverFrom(Exception failure, long number) throws InterruptedException {
    if (isCurrent(number)) {
      error = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
      LOG.log(Level.WARNING, "This member's PostgreSQL failed and will be started again. " + error);
      failures++;
    }
    publish(number, Role.UNAVAILABLE, 0);
    if (shared.epoch().hasPrimary(shared.id())) {
      shared.resign(number);
    }
    database.kill();
    shared.await(
        () -> !isCurrent(number),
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
