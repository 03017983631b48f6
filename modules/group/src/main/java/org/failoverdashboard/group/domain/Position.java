package org.failoverdashboard.group.domain;

import java.util.Comparator;

/**
 * The end of a member's WAL, after it has stopped receiving and has replayed everything.
 *
 * @param markedEpoch the last epoch whose marker row is in the WAL
 * @param attachedEpoch the WAL is a prefix of what this epoch's primary wrote
 */
public record Position(long markedEpoch, long lsn, long attachedEpoch) {
  /** Timelines cannot rank members, because two promotions may choose the same one. */
  static final Comparator<Position> RANK =
      Comparator.comparingLong(Position::markedEpoch).thenComparingLong(Position::lsn);

  public boolean isBefore(Position other) {
    return RANK.compare(this, other) < 0;
  }

  Position max(Position other) {
    return isBefore(other) ? other : this;
  }

  public String describe() {
    return "%X/%X in epoch %d".formatted(lsn >>> 32, lsn & 0xFFFFFFFFL, markedEpoch);
  }
}
