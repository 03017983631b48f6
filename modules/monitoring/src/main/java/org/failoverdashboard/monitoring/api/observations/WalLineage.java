package org.failoverdashboard.monitoring.api.observations;

import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.TimelineHistory.Ended;

/**
 * A server's timeline history and WAL position, used to detect divergence.
 *
 * @param position the end of its last complete WAL record on its current timeline
 */
public record WalLineage(TimelineHistory history, Lsn position) {

  /**
   * The point up to which two servers have the same WAL.
   *
   * @param timeline the last timeline that they share
   */
  public record Fork(int timeline, Lsn at) {}

  /**
   * Returns where two lineages diverge; empty if one is a prefix of the other. Timelines with the
   * same number and switch point cannot be distinguished and are treated as one.
   */
  public Optional<Fork> divergenceFrom(WalLineage other) {
    for (int i = 0; ; i++) {
      Ended ownEnd = timelineEndAt(i);
      Ended otherEnd = other.timelineEndAt(i);
      if (ownEnd.timeline() != otherEnd.timeline()) {
        Ended lastCommonEnd = i == 0 ? new Ended(0, Lsn.ZERO) : timelineEndAt(i - 1);
        return Optional.of(new Fork(lastCommonEnd.timeline(), lastCommonEnd.at()));
      }
      if (isLastTimeline(i) || other.isLastTimeline(i)) {
        return findForkOnLastTimeline(i, other);
      }
      if (!ownEnd.at().equals(otherEnd.at())) {
        Lsn forkLsn = ownEnd.at().compareTo(otherEnd.at()) < 0 ? ownEnd.at() : otherEnd.at();
        return Optional.of(new Fork(ownEnd.timeline(), forkLsn));
      }
    }
  }

  /** A server still on this timeline has diverged only if it is past the other's switch point. */
  private Optional<Fork> findForkOnLastTimeline(int i, WalLineage other) {
    if (isLastTimeline(i) && other.isLastTimeline(i)) {
      return Optional.empty();
    }
    WalLineage stillOnTimeline = isLastTimeline(i) ? this : other;
    Ended endedTimeline = isLastTimeline(i) ? other.timelineEndAt(i) : timelineEndAt(i);
    return stillOnTimeline.position().compareTo(endedTimeline.at()) > 0
        ? Optional.of(new Fork(endedTimeline.timeline(), endedTimeline.at()))
        : Optional.empty();
  }

  private boolean isLastTimeline(int i) {
    return i == history.ended().size();
  }

  private Ended timelineEndAt(int i) {
    return isLastTimeline(i) ? new Ended(history.timeline(), position) : history.ended().get(i);
  }
}
