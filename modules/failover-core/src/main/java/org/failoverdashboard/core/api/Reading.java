package org.failoverdashboard.core.api;

import org.failoverdashboard.monitoring.api.observations.Recovery;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * Where a standby stands after it was cut from its upstream.
 *
 * @param position the end of the WAL it holds, as far as that was read
 * @param timeline the highest it was ever seen on
 * @param replayPaused it would not end its recovery when promoted
 * @param extent whether that is all it holds, and all it ever held
 * @param heldUpBy what would keep it in recovery when promoted, a clause; null when nothing is
 *     known to
 * @param receivesFrom the sender of a receiver that has not ended yet: it does only when the replay
 *     asks for more WAL; null when it can receive nothing more
 */
public record Reading(
    Node node,
    Lsn position,
    int timeline,
    boolean replayPaused,
    Extent extent,
    @Nullable String heldUpBy,
    @Nullable HostPort receivesFrom) {

  /** How much of what a standby has confirmed its position tells. */
  public enum Extent {
    /** All of it. */
    WHOLE,
    /** Less: since its server was started it has not come to the end of its own WAL yet. */
    REPLAYING,
    /** Less: it once held more, and has lost it. */
    LESS_THAN_BEFORE
  }

  /** One that can receive nothing more. */
  public Reading(
      Node node,
      Lsn position,
      int timeline,
      boolean replayPaused,
      Extent extent,
      @Nullable String heldUpBy) {
    this(node, position, timeline, replayPaused, extent, heldUpBy, null);
  }

  /** One that was read as a whole, and that nothing holds up. */
  public Reading(Node node, Lsn position, int timeline, boolean replayPaused) {
    this(node, position, timeline, replayPaused, Extent.WHOLE, null);
  }

  /** Whether every commit that it ever confirmed lies before its position. */
  public boolean whole() {
    return extent == Extent.WHOLE;
  }

  /** Whether a promotion would have to wait: sessions that hold it up it ends by itself. */
  public boolean staysInRecovery() {
    return heldUpBy != null && !heldUpBy.equals(Recovery.BY_SESSIONS);
  }

  /**
   * Whether it would stream from another primary soon. Its replay starts the receiver, once it asks
   * for more WAL than there is (PostgreSQL's xlogrecovery.c, {@code WaitForWALToBecomeAvailable}):
   * not while it is paused or late on purpose. Sessions in its way are ended.
   */
  public boolean turnsSoon() {
    return !replayPaused && !Recovery.isDelay(heldUpBy);
  }

  /** This reading, of a standby that is known to have held that much: less is not all. */
  public Reading ofOneThatHeld(Lsn before) {
    return whole() && position.compareTo(before) < 0
        ? new Reading(
            node, position, timeline, replayPaused, Extent.LESS_THAN_BEFORE, heldUpBy, receivesFrom)
        : this;
  }

  /** This reading, counted as one of another timeline. */
  public Reading onTimeline(int other) {
    return new Reading(node, position, other, replayPaused, extent, heldUpBy, receivesFrom);
  }
}
