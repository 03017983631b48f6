package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.domain.NodeException;
import org.failoverdashboard.simulation.kernel.Scheduler;
import org.failoverdashboard.simulation.net.HostNetwork;
import org.jspecify.annotations.Nullable;

/** A simulated PostgreSQL server with persistent and volatile state. */
public final class SimulatedServer {
  /** Whether anything runs there. */
  public enum Life {
    RUNNING,
    /** It starts, or is in crash recovery. */
    STARTING,
    /** The host is there, and nothing listens. */
    STOPPED,
    /** The host has no power: nothing answers at all. */
    DARK
  }

  private final String name;
  private final String systemIdentifier;
  private final Scheduler scheduler;
  private final HostNetwork network;
  private final ServerEventListener serverEventListener;
  private final Wal wal = new Wal();
  private final WalSenders senders;
  private final SimulatedWalReceiver receiver;
  private final PendingCommits commits;
  private final StartupProcess startup;
  private final AlteredSettings settings = new AlteredSettings();
  private int settingSessionCounter;
  private final Set<ServerSession> sessions = new LinkedHashSet<>();
  private final List<Runnable> deferredTasks = new ArrayList<>();
  private Life life = Life.RUNNING;
  private int generation = 1;
  private long startedAt;
  private Lsn startPosition = Wal.lsn(0);
  private boolean hung;
  private boolean diskStalled;
  private boolean diskFull;
  private boolean standby;
  private boolean promoting;
  private @Nullable WalArchive archive;
  private long availableSince;
  private @Nullable FailureKind rejectionKind;

  /**
   * @param systemIdentifier what all copies of one database share
   */
  public SimulatedServer(
      String name,
      String systemIdentifier,
      Scheduler scheduler,
      HostNetwork network,
      ServerEventListener serverEventListener) {
    this.name = name;
    this.systemIdentifier = systemIdentifier;
    this.scheduler = scheduler;
    this.network = network;
    this.serverEventListener = serverEventListener;
    this.senders = new WalSenders(this, scheduler, network);
    this.receiver = new SimulatedWalReceiver(this, scheduler, network);
    this.startup = new StartupProcess(this, scheduler);
    this.commits = new PendingCommits(this, serverEventListener);
  }

  public String name() {
    return name;
  }

  public String systemIdentifier() {
    return systemIdentifier;
  }

  public AlteredSettings settings() {
    return settings;
  }

  public Life life() {
    return life;
  }

  public boolean standby() {
    return standby;
  }

  public StartupProcess startup() {
    return startup;
  }

  @Nullable WalArchive archive() {
    return archive;
  }

  /** Sets {@code archive_command} and {@code restore_command}. */
  public void useArchive(WalArchive sharedArchive) {
    archive = sharedArchive;
  }

  /** Whether a partly received segment of a new timeline hides some of its WAL. */
  public boolean hasPartialSegment() {
    return wal.hasHiddenRows();
  }

  public long startedAt() {
    return startedAt;
  }

  /** Where its last recovery ended. */
  Lsn startPosition() {
    return startPosition;
  }

  public SimulatedWalReceiver receiver() {
    return receiver;
  }

  public WalSenders senders() {
    return senders;
  }

  public PendingCommits commits() {
    return commits;
  }

  Wal wal() {
    return wal;
  }

  ServerEventListener eventListener() {
    return serverEventListener;
  }

  public int timeline() {
    return wal.timeline().id();
  }

  /** Reads a history file. A standby also has that of a timeline which it has only requested. */
  public String history(int timelineId) throws NodeException {
    return Stream.of(wal.timeline(), startup.newestKnownTimeline())
        .flatMap(newest -> Stream.iterate(newest, Objects::nonNull, Timeline::parent))
        .filter(timeline -> timeline.id() == timelineId)
        .findFirst()
        .orElseThrow(() -> new NodeException(FailureKind.ERROR, "no such history file"))
        .historyFile();
  }

  /** Returns where the row with that index ends. */
  public static Lsn endOfRow(int index) {
    return Wal.lsn(index + 1);
  }

  public Lsn position() {
    return wal.endLsn();
  }

  /** Distinguishes the runs of this server. Connections to an earlier generation are closed. */
  public int generation() {
    return generation;
  }

  public boolean works() {
    return life == Life.RUNNING && !hung;
  }

  public boolean rejecting() {
    return rejectionKind != null;
  }

  /** A row written here now. */
  public WalRecord newRow(long id, String label) {
    return new WalRecord(id, wal.timeline(), label);
  }

  boolean isRecovering() {
    return works() && standby && !promoting;
  }

  /** Since when it has run without a break; meaningless while it does not. */
  public long worksSince() {
    return availableSince;
  }

  public boolean wedged() {
    return diskStalled;
  }

  /** It runs, and a client that asks for a write gets one. */
  public boolean takesWrites() {
    return works() && !standby && !settings.readOnly();
  }

  public boolean holds(WalRecord walRecord, int index) {
    return wal.containsAt(walRecord, index);
  }

  // ---- what arrives over the network

  /** A client connects; the answer is the server's present life. */
  void connect(Consumer<Reply<Integer>> reply) {
    switch (life) {
      case DARK -> {}
      case STOPPED -> reply.accept(refusal(FailureKind.REFUSED));
      case STARTING -> reply.accept(refusal(FailureKind.STARTING_UP));
      case RUNNING -> runOrDefer(() -> authenticate(reply));
    }
  }

  private void authenticate(Consumer<Reply<Integer>> reply) {
    FailureKind rejection = rejectionKind;
    reply.accept(rejection == null ? new Reply.Result<>(generation) : refusal(rejection));
  }

  private Reply<Integer> refusal(FailureKind kind) {
    return new Reply.Error<>(new NodeException(kind, name + ": " + kind));
  }

  /** Something arrives on a connection to that life of the server. */
  public void arrive(int expectedGeneration, Runnable task, Runnable onReset) {
    if (life == Life.DARK) {
      return;
    }
    if (life != Life.RUNNING || expectedGeneration != generation) {
      onReset.run();
      return;
    }
    runOrDefer(task);
  }

  /** Sends a replication message, which is dropped if the peer has restarted since. */
  void sendTo(SimulatedServer peer, int peerGeneration, Runnable message) {
    network.send(name, peer.name, () -> peer.arrive(peerGeneration, message, () -> {}));
  }

  private void runOrDefer(Runnable task) {
    if (hung) {
      deferredTasks.add(task);
    } else {
      task.run();
    }
  }

  void attach(ServerSession session) {
    sessions.add(session);
  }

  void detach(ServerSession session) {
    sessions.remove(session);
  }

  // ---- faults

  /** All of its processes end; the host's kernel says so to everybody connected. */
  public void kill() {
    exit(NodeException.Exit.CRASH);
  }

  /** Completes and archives the current segment of a primary that has an archive. */
  public void switchWal() {
    if (archive != null
        && works()
        && !standby
        && !diskStalled
        && wal.size() > Wal.segmentStart(wal.size())) {
      wal.appendSwitch(serverEventListener.newRow(this, "switch"));
      archive.addLastSegment(wal);
      senders.sendNewWal();
    }
  }

  /** A fast shutdown. */
  public void shutDown() {
    switchWal();
    exit(NodeException.Exit.SHUTDOWN);
  }

  /** Kills the server and replaces its volume with a snapshot taken before the first row. */
  public void loseVolume() {
    kill();
    wal.truncate(wal.size());
  }

  private void exit(NodeException.Exit exitKind) {
    if (life == Life.STOPPED || life == Life.DARK) {
      return;
    }
    stop(Life.STOPPED);
    List.copyOf(sessions).forEach(session -> session.onBackendExit(exitKind));
    senders.closeOnProcessExit();
    receiver.stop();
    sessions.clear();
    clearConnections();
  }

  /** Simulates a power loss. Peers are not notified that their connections have closed. */
  public void powerOff() {
    stop(Life.DARK);
    network.forgetHeldBy(name);
    sessions.clear();
    clearConnections();
  }

  private void stop(Life to) {
    life = to;
    generation++;
    hung = false;
    promoting = false;
    deferredTasks.clear();
    commits.discardAll();
  }

  private void clearConnections() {
    senders.clearConnections();
    receiver.clearConnection();
  }

  /** The host is there again, and the server starts: crash recovery takes a while. */
  public void start(Duration recoveryTime) {
    if (life == Life.RUNNING || life == Life.STARTING) {
      return;
    }
    life = Life.STARTING;
    int startGeneration = generation;
    scheduler.after(
        recoveryTime,
        () -> {
          if (life == Life.STARTING && generation == startGeneration) {
            life = Life.RUNNING;
            startedAt = scheduler.now();
            startPosition = position();
            availableSince = startedAt;
            receiver.onServerStart();
            startup.onServerStart();
          }
        });
  }

  public void hang() {
    hung = life == Life.RUNNING;
  }

  public void thaw() {
    if (!hung) {
      return;
    }
    hung = false;
    availableSince = scheduler.now();
    List<Runnable> pendingTasks = List.copyOf(deferredTasks);
    deferredTasks.clear();
    pendingTasks.forEach(task -> scheduler.at(scheduler.now(), () -> runDeferred(task)));
    receiver.tick();
  }

  private void runDeferred(Runnable task) {
    if (life == Life.RUNNING) {
      runOrDefer(task);
    }
  }

  /** Its disk takes no writes any more, or takes them again. */
  public void wedge(boolean stalled) {
    diskStalled = stalled;
    commits.flush();
  }

  /** Its tables have no room left; its WAL is on another disk. */
  public void fill() {
    diskFull = true;
  }

  public boolean full() {
    return diskFull;
  }

  /** From now on it takes no new connection, and says why; null: it takes them again. */
  public void reject(@Nullable FailureKind kind) {
    rejectionKind = kind;
  }

  /** It takes no new connection, and those there are end too. */
  public void rejectAll(FailureKind kind) {
    reject(kind);
    List.copyOf(sessions).forEach(ServerSession::reset);
    sessions.clear();
  }

  // ---- what the server does by itself and at an operator's word

  /** What a server does every now and then. */
  public void tick() {
    if (works()) {
      startup.tick();
      receiver.tick();
      senders.tick();
    }
  }

  /** {@code pg_promote(false)}. It ends a pause, and only a restart cancels it. */
  public void promote(String reason) {
    if (!standby || promoting) {
      return;
    }
    promoting = true;
    int now = generation;
    receiver.stop();
    startup.setPaused(false);
    serverEventListener.promotionBegins(this, reason);
    scheduler.afterNanos(
        scheduler.random().nextLong(5_000_000, 80_000_000), () -> finishPromotion(now));
  }

  private void finishPromotion(int promotionGeneration) {
    if (generation != promotionGeneration || !promoting) {
      return;
    }
    if (hung || diskStalled || !startup.needsWal() || startup.findMoreWal()) {
      scheduler.after(Duration.ofMillis(20), () -> finishPromotion(promotionGeneration));
      return;
    }
    if (hasPartialSegment()) {
      // The end of recovery reads the last record again, and fails with a PANIC.
      kill();
      start(Duration.ofMillis(300));
      return;
    }
    promoting = false;
    standby = false;
    startPosition = position();
    wal.startNewTimeline(startup.nextTimelineId());
    if (archive != null) {
      archive.addHistory(wal.timeline());
    }
    wal.append(serverEventListener.newRow(this, "end of recovery"));
    serverEventListener.promoted(this);
    senders.sendNewWal();
  }

  /**
   * A commit that waits for this server's own disk only.
   *
   * @return whether other commits wait for standbys
   * @throws NodeException when it takes no writes, or its disk none
   */
  public boolean commitLocally(String label) throws NodeException {
    if (!takesWrites() || diskStalled) {
      throw new NodeException(FailureKind.ERROR, name + " takes no writes");
    }
    wal.append(serverEventListener.newRow(this, label));
    senders.sendNewWal();
    return settings.synchronous().count() > 0;
  }

  /**
   * What a primary writes that takes no commits.
   *
   * @return the end of its WAL after that
   * @throws NodeException when it is no primary, or its disk takes nothing
   */
  public Lsn writeOnItsOwn(String label) throws NodeException {
    if (standby || diskStalled) {
      throw new NodeException(FailureKind.ERROR, name + " writes nothing");
    }
    wal.append(serverEventListener.newRow(this, label));
    senders.sendNewWal();
    return position();
  }

  @Override
  public String toString() {
    return "%s: %s%s%s%s%s, timeline %d, %d rows, upstream '%s', receiver %s"
        .formatted(
            name,
            life,
            hung ? " hung" : "",
            diskStalled ? " wedged" : "",
            standby ? " standby" : " primary",
            settings.readOnly() ? " read-only" : "",
            timeline(),
            wal.size(),
            settings.upstream(),
            receiver);
  }

  /**
   * On its host an operator restores it to an older state, and has it take writes: it opens a later
   * timeline (PostgreSQL manual, 26.3.6).
   *
   * @param rows how many it lacks then
   */
  public void restore(int rows) {
    kill();
    standby = false;
    settings.lower();
    settings.upstream("");
    int timelineId = startup.nextTimelineId();
    wal.truncate(rows);
    wal.startNewTimeline(timelineId);
    wal.append(serverEventListener.newRow(this, "end of recovery"));
    start(Duration.ofMillis(300));
  }

  /** On its host an operator makes it a new copy of that server, and starts it as its standby. */
  public void copyOf(SimulatedServer primary) {
    kill();
    wal.replaceBy(primary.wal);
    startup.reset();
    standby = true;
    settings.lower();
    settings.upstream(primary.name());
    settings.synchronous(primary.settings().synchronous());
    start(Duration.ofMillis(300));
  }

  /**
   * Restarts the server as a standby without an upstream, as an operator would. It keeps its
   * timeline history.
   */
  public void restartAsStandby() {
    kill();
    startup.reset();
    standby = true;
    settings.upstream("");
    start(Duration.ofMillis(300));
  }

  /** How the cluster is set up before the world begins. */
  public void beginAsStandbyOf(SimulatedServer primary) {
    standby = true;
    settings.upstream(primary.name());
    receiver.onServerStart();
  }

  /** Starts a session that changes the synchronous standbys, and terminates any earlier one. */
  public int openSettingSession() {
    return ++settingSessionCounter;
  }

  /**
   * Changes the synchronous standbys, unless a later session or a fence has terminated this one.
   */
  public Lsn setSynchronous(int session, SynchronousNames names) throws NodeException {
    if (session != settingSessionCounter || settings.readOnly()) {
      throw new NodeException(FailureKind.RESET, "the session was terminated");
    }
    SynchronousNames before = settings.synchronous();
    settings.synchronous(names);
    // Each sender reloads by itself, so one can count the former list's gate towards the new list.
    commits().releaseReplicated(before);
    commits().releaseReplicated();
    return position();
  }
}
