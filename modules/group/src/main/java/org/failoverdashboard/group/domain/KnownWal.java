package org.failoverdashboard.group.domain;

import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.group.domain.DatabaseStatus.Role;

/**
 * The WAL that the members are known to have had. An election relies on each member keeping its
 * WAL, which a restored snapshot or a damaged file breaks.
 *
 * @param highest the highest position of each member, by id
 * @param confirmed the highest position that this member has shared with a majority
 */
public record KnownWal(Map<String, Position> highest, Position confirmed) {
  public static final KnownWal NONE = new KnownWal(Map.of(), new Position(0, 0, 0));

  /** Whether the member has less WAL than before. Its report then proves nothing. */
  public boolean hasShrunk(String member, Position position) {
    return position.isBefore(highest.getOrDefault(member, position));
  }

  /** Whether data at this position has confirmed WAL that the epoch's primary lacks. */
  public boolean mustKeep(Position position, Epoch epoch) {
    return confirmed.markedEpoch() > 0
        && position.markedEpoch() == confirmed.markedEpoch()
        && !position.isBefore(confirmed)
        && epoch.lacks(confirmed);
  }

  KnownWal merge(Map<String, Position> positions) {
    Map<String, Position> merged = new HashMap<>(highest);
    positions.forEach((member, position) -> merged.merge(member, position, Position::max));
    return new KnownWal(merged, confirmed);
  }

  /** Uses only replayed positions, because they are flushed and at the end of a record. */
  KnownWal observe(String self, String member, DatabaseStatus status, Epoch epoch) {
    if (status.report() != null) {
      return merge(Map.of(member, status.report()));
    }
    if (!status.is(Role.STANDBY, epoch) || !epoch.hasPrimary()) {
      return this;
    }
    Position replayed = new Position(epoch.number(), status.lsn(), epoch.number());
    Map<String, Position> holders = Map.of(member, replayed, epoch.primary(), replayed);
    boolean confirms = holders.containsKey(self) && epoch.voters().contains(member);
    return new KnownWal(highest, confirms ? confirmed.max(replayed) : confirmed).merge(holders);
  }
}
