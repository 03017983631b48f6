package org.failoverdashboard.simulation.postgres;

import java.time.Duration;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.simulation.kernel.Scheduler;

/** Replays a standby's WAL, and chooses the timeline to follow (PostgreSQL's xlogrecovery.c). */
public final class StartupProcess {
  /** Shorter than {@code checkpoint_timeout}, so that a run includes restartpoints. */
  private static final Duration RESTARTPOINT_INTERVAL = Duration.ofSeconds(20);

  private final SimulatedServer server;
  private final Wal wal;
  private final Scheduler scheduler;
  private Duration timePerRecord = Duration.ZERO;
  private boolean paused;
  private boolean applying;
  private boolean confirmsEveryTimeline;
  private int replayedRows;

  /** The minimum recovery point in the control file. */
  private int recordedRows;

  private long restartpointNanos;
  private Timeline target = Timeline.FIRST;

  /** The newest history file in {@code pg_wal}. */
  private Timeline newestHistory = Timeline.FIRST;

  StartupProcess(SimulatedServer server, Scheduler scheduler) {
    this.server = server;
    this.wal = server.wal();
    this.scheduler = scheduler;
  }

  /** Sets the replay speed. With zero, WAL is replayed on arrival. */
  public void setTimePerRecord(Duration time) {
    timePerRecord = time;
  }

  public void setPaused(boolean pause) {
    paused = pause && server.standby();
    replay();
  }

  public boolean isPaused() {
    return paused;
  }

  public Lsn replayed() {
    return Wal.lsn(replayedRows);
  }

  /** Whether it has replayed all local WAL and looks for more. */
  public boolean needsWal() {
    return hasReplayed(wal.size());
  }

  boolean hasReplayed(int rows) {
    return !paused && replayedRows >= rows;
  }

  /** Disables the timeline proof, which relies on the control file. */
  public void confirmEveryTimeline() {
    confirmsEveryTimeline = true;
  }

  int recordedTimeline() {
    return confirmsEveryTimeline ? Integer.MAX_VALUE : wal.timelineBefore(recordedRows).id();
  }

  /** This follows from the target's history, whichever timeline has been replayed. */
  Timeline timelineToRequest() {
    return target.at(wal.size());
  }

  /** Returns the ID that a promotion would choose. */
  int nextTimelineId() {
    return newestKnownTimeline().id() + 1;
  }

  String waitEvent() {
    if (!needsWal()) {
      return paused ? "IPC/RecoveryPause" : "";
    }
    return server.receiver().running()
        ? "Activity/RecoveryWalStream"
        : "Timeout/RecoveryRetrieveRetryInterval";
  }

  void onServerStart() {
    wal.discardHiddenRows();
    paused = false;
    applying = false;
    recordedRows = Math.min(recordedRows, wal.size());
    replayedRows = recordedRows;
    target = wal.timeline();
    chooseTarget();
    replay();
  }

  /** Starts over with a data directory that is consistent at the end of its WAL. */
  void reset() {
    recordedRows = wal.size();
    newestHistory = wal.timeline();
  }

  void addHistory(Timeline timeline) {
    newestHistory = newestHistory.newest(timeline);
  }

  /** Looks for a new timeline and for archived WAL, and returns whether it has restored any. */
  boolean findMoreWal() {
    chooseTarget();
    WalArchive archive = server.archive();
    boolean restored = archive != null && archive.restoreNextSegment(wal, target);
    if (restored) {
      server.senders().sendNewWal();
      replay();
    }
    return restored;
  }

  /** A timeline is rejected only if replay has already passed its fork. */
  private void chooseTarget() {
    Timeline newest = newestKnownTimeline();
    if (newest.endOf(wal.timelineBefore(replayedRows).id()) >= replayedRows) {
      target = target.newest(newest);
    }
  }

  Timeline newestKnownTimeline() {
    WalArchive archive = server.archive();
    Timeline local = wal.timeline().newest(newestHistory);
    return archive == null ? local : local.newest(archive.newestTimeline());
  }

  void tick() {
    if (scheduler.now() - restartpointNanos >= RESTARTPOINT_INTERVAL.toNanos()) {
      restartpointNanos = scheduler.now();
      recordedRows = replayedRows;
    }
    replay();
  }

  void replay() {
    if (applying || !canReplay()) {
      return;
    }
    if (timePerRecord.isZero()) {
      replayedRows = wal.size();
      server.receiver().onReplayProgress();
      return;
    }
    applying = true;
    int generation = server.generation();
    scheduler.after(timePerRecord, () -> applyRecord(generation));
  }

  private void applyRecord(int generation) {
    if (generation != server.generation()) {
      return;
    }
    applying = false;
    if (canReplay()) {
      replayedRows = wal.skipRecords(replayedRows, 1);
      server.receiver().onReplayProgress();
      replay();
    }
  }

  private boolean canReplay() {
    return server.works() && server.standby() && !paused && replayedRows < wal.size();
  }
}
