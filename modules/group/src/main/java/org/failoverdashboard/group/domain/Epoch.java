package org.failoverdashboard.group.domain;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The period in which one member is the control primary. These rules carry the safety of the group,
 * and {@code ProtocolModelTest} checks them exhaustively.
 *
 * @param voters a commit waits for a majority of them
 * @param formerVoters the voters of the last confirmed epoch
 * @param primary during an election, the previous primary
 * @param start the primary's position at its election
 * @param earlierStarts the same for the latest earlier epochs, by their numbers
 */
public record Epoch(
    long number,
    Phase phase,
    List<String> voters,
    List<String> formerVoters,
    String primary,
    Position start,
    Map<Long, Position> earlierStarts) {

  private static final int REMEMBERED_EPOCHS = 10;

  /** Release 0.2.0 omits the earlier starts. */
  public Epoch {
    earlierStarts = Objects.requireNonNullElse(earlierStarts, Map.of());
  }

  public enum Phase {
    /** Members stop writing and receiving WAL, and report their positions. */
    ELECTION,
    PROMOTION,
    /** A majority of the voters has the primary's marker row. */
    CONFIRMED
  }

  public static Epoch first(String member) {
    return new Epoch(
        1,
        Phase.ELECTION,
        List.of(member),
        List.of(member),
        member,
        new Position(0, 0, 0),
        Map.of());
  }

  public boolean hasPrimary() {
    return phase != Phase.ELECTION;
  }

  public boolean hasPrimary(String member) {
    return hasPrimary() && primary.equals(member);
  }

  Epoch next() {
    return new Epoch(number + 1, Phase.ELECTION, voters, formerVoters, primary, start, starts());
  }

  /** Voters change only with the epoch, so a primary never changes its synchronous standbys. */
  Epoch nextWith(List<String> newVoters) {
    if (phase != Phase.CONFIRMED) {
      throw new IllegalStateException("The voters of an unconfirmed epoch cannot change.");
    }
    return new Epoch(number + 1, Phase.ELECTION, newVoters, voters, primary, start, starts());
  }

  Epoch elect(String member, Position position) {
    return new Epoch(
        number, Phase.PROMOTION, voters, formerVoters, member, position, earlierStarts);
  }

  Epoch confirm() {
    return new Epoch(number, Phase.CONFIRMED, voters, voters, primary, start, earlierStarts);
  }

  /**
   * Whether the reports prove that the member has every acknowledged commit, and that no earlier
   * primary can commit.
   *
   * @param complete whether no other responsive member can report
   */
  boolean canElect(String member, Map<String, Position> reports, boolean complete) {
    Position position = reports.get(member);
    if (position == null || !voters.contains(member)) {
      return false;
    }
    List<String> notAhead =
        reports.entrySet().stream()
            .filter(it -> Position.RANK.compare(it.getValue(), position) <= 0)
            .map(Map.Entry::getKey)
            .toList();
    // The previous primary needs no second report: the only other member may have lost its data.
    return (complete && member.equals(primary) && notAhead.size() == reports.size())
        || (isMajority(notAhead, voters) && isMajority(notAhead, formerVoters));
  }

  /** Whether a member at this position may stream from the primary without a rewind or copy. */
  public boolean canFollow(Position position) {
    return writerOf(position) == writerOf(number, position.lsn());
  }

  /** Whether the primary is known to lack the WAL up to this position. */
  public boolean lacks(Position position) {
    long writer = writerOf(number, position.lsn());
    return !canFollow(position) && (writer < position.attachedEpoch() || startOf(writer) != null);
  }

  /** Returns the epoch that wrote the last record; a later one if that is no longer remembered. */
  public long writerOf(Position position) {
    return writerOf(position.attachedEpoch(), position.lsn());
  }

  private long writerOf(long epoch, long lsn) {
    Position fork = startOf(epoch);
    return fork != null && lsn <= fork.lsn() && fork.attachedEpoch() < epoch
        ? writerOf(fork.attachedEpoch(), lsn)
        : epoch;
  }

  private @Nullable Position startOf(long epoch) {
    return epoch == number && hasPrimary() ? start : earlierStarts.get(epoch);
  }

  private Map<Long, Position> starts() {
    TreeMap<Long, Position> starts = new TreeMap<>(earlierStarts);
    if (hasPrimary()) {
      starts.put(number, start);
    }
    return Map.copyOf(starts.tailMap(number - REMEMBERED_EPOCHS, false));
  }

  public static boolean isMajority(Collection<String> members, List<String> voters) {
    return 2 * voters.stream().filter(members::contains).count() > voters.size();
  }
}
