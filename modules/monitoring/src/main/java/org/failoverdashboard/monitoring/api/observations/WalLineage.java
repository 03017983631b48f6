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
      Ended here = step(i);
      Ended there = other.step(i);
      if (here.timeline() != there.timeline()) {
        Ended shared = i == 0 ? new Ended(0, Lsn.ZERO) : step(i - 1);
        return Optional.of(new Fork(shared.timeline(), shared.at()));
      }
      if (endsAt(i) || other.endsAt(i)) {
        return partsOnLast(i, other);
      }
      if (!here.at().equals(there.at())) {
        Lsn first = here.at().compareTo(there.at()) < 0 ? here.at() : there.at();
        return Optional.of(new Fork(here.timeline(), first));
      }
    }
  }

  /** A server still on this timeline has diverged only if it is past the other's switch point. */
  private Optional<Fork> partsOnLast(int i, WalLineage other) {
    if (endsAt(i) && other.endsAt(i)) {
      return Optional.empty();
    }
    WalLineage standing = endsAt(i) ? this : other;
    Ended left = endsAt(i) ? other.step(i) : step(i);
    return standing.position().compareTo(left.at()) > 0
        ? Optional.of(new Fork(left.timeline(), left.at()))
        : Optional.empty();
  }

  private boolean endsAt(int i) {
    return i == history.ended().size();
  }

  private Ended step(int i) {
    return endsAt(i) ? new Ended(history.timeline(), position) : history.ended().get(i);
  }
}
