package org.failoverdashboard.core.api;

import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ReplayProgress;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * The WAL position of a standby after it was detached from its upstream.
 *
 * @param position the end of its WAL, as far as is known
 * @param timeline the highest timeline that it was observed on
 * @param replayPaused whether WAL replay is paused
 * @param extent whether the position covers everything that it has confirmed
 * @param heldUpBy a clause that says what would delay its promotion; null if nothing is known
 * @param receivesFrom the upstream of a WAL receiver that is still running, which stops only when
 *     replay requests more WAL; null if no more WAL can arrive
 * @param history the evidence that the position is on that timeline
 */
public record StandbyPosition(
    Node node,
    Lsn position,
    int timeline,
    boolean replayPaused,
    Extent extent,
    @Nullable String heldUpBy,
    @Nullable HostPort receivesFrom,
    TimelineProof.Status history,
    Replay replay) {
  /**
   * How far a standby has replayed its WAL.
   *
   * @param remainingBytes excludes an incomplete last record
   * @param idle whether it has found no further valid WAL
   */
  public record Replay(Lsn position, long remainingBytes, boolean idle) {
    public static Replay finishedAt(Lsn position) {
      return new Replay(position, 0, true);
    }
  }

  /** How much of a standby's confirmed WAL its position covers. */
  public enum Extent {
    /** All of it. */
    WHOLE,
    /** Only part: the standby is still replaying its local WAL after a restart. */
    REPLAYING,
    /** Only part: the standby has lost WAL that it had before. */
    LESS_THAN_BEFORE
  }

  /** Creates the position of a standby that has a proven history and nothing to replay. */
  public StandbyPosition(
      Node node,
      Lsn position,
      int timeline,
      boolean replayPaused,
      Extent extent,
      @Nullable String heldUpBy,
      @Nullable HostPort receivesFrom) {
    this(
        node,
        position,
        timeline,
        replayPaused,
        extent,
        heldUpBy,
        receivesFrom,
        TimelineProof.Status.REPLAYED,
        Replay.finishedAt(position));
  }

  /** Creates the position of a standby that can receive no more WAL. */
  public StandbyPosition(
      Node node,
      Lsn position,
      int timeline,
      boolean replayPaused,
      Extent extent,
      @Nullable String replayBlocker) {
    this(node, position, timeline, replayPaused, extent, replayBlocker, null);
  }

  /** Creates a complete position of a standby that can be promoted without delay. */
  public StandbyPosition(Node node, Lsn position, int timeline, boolean replayPaused) {
    this(node, position, timeline, replayPaused, Extent.WHOLE, null);
  }

  /** Whether every commit that it ever confirmed lies before its position. */
  public boolean complete() {
    return extent == Extent.WHOLE;
  }

  /**
   * Whether a promotion would be delayed. Conflicting sessions do not count: they are terminated.
   */
  public boolean staysInRecovery() {
    return heldUpBy != null && !heldUpBy.equals(ReplayProgress.BLOCKED_BY_SESSIONS);
  }

  /**
   * Whether the standby would stream from a new primary promptly. The WAL receiver starts only when
   * replay runs out of WAL (PostgreSQL's xlogrecovery.c, {@code WaitForWALToBecomeAvailable}), so
   * paused or delayed replay prevents it. Conflicting sessions are terminated.
   */
  public boolean canRepointPromptly() {
    return !replayPaused && !ReplayProgress.isDelay(heldUpBy) && !hasDiverged();
  }

  /** Marks this position as incomplete if it is behind one that the standby reached earlier. */
  public StandbyPosition checkedAgainst(Lsn before) {
    return complete() && position.compareTo(before) < 0
        ? new StandbyPosition(
            node,
            position,
            timeline,
            replayPaused,
            Extent.LESS_THAN_BEFORE,
            heldUpBy,
            receivesFrom,
            history,
            replay)
        : this;
  }

  /** Returns a copy on the given timeline. */
  public StandbyPosition onTimeline(int other) {
    return new StandbyPosition(
        node, position, other, replayPaused, extent, heldUpBy, receivesFrom, history, replay);
  }

  /** Returns a copy at the given position. */
  public StandbyPosition at(Lsn other) {
    return new StandbyPosition(
        node, other, timeline, replayPaused, extent, heldUpBy, receivesFrom, history, replay);
  }

  public StandbyPosition withHistory(TimelineProof.Status status) {
    return new StandbyPosition(
        node, position, timeline, replayPaused, extent, heldUpBy, receivesFrom, status, replay);
  }

  public StandbyPosition withReplay(Replay progress) {
    return new StandbyPosition(
        node, position, timeline, replayPaused, extent, heldUpBy, receivesFrom, history, progress);
  }

  /**
   * Applies a later reading. After a restart, the standby shows less WAL until it has replayed it.
   */
  public StandbyPosition updatedWith(StandbyPosition reading) {
    if (extent == Extent.LESS_THAN_BEFORE
        && !hasBacklog()
        && reading.replay.position().equals(replay.position())) {
      return this;
    }
    return reading.extent == Extent.REPLAYING && extent != Extent.REPLAYING
        ? withReplay(new Replay(reading.position, position.bytesAheadOf(reading.position), false))
        : reading.checkedAgainst(lastRecord());
  }

  /** Returns a copy without the WAL that the standby has received but cannot replay. */
  public StandbyPosition withoutUnreplayedWal() {
    return at(replay.position())
        .withReplay(Replay.finishedAt(replay.position()))
        .checkedAgainst(position);
  }

  public boolean hasDiverged() {
    return history == TimelineProof.Status.DIVERGED;
  }

  public boolean hasBacklog() {
    return replay.remainingBytes() > 0;
  }

  /** Returns the end of the last record that it is certain to have in full. */
  public Lsn lastRecord() {
    return ReplayProgress.lastRecord(position, replay.position());
  }
}
