package org.failoverdashboard.group.domain;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The period in which one member is the control primary. These rules carry the safety of the group,
 * and {@code ProtocolModelTest} checks them exhaustively.
 *
 * @param voters a commit waits for a majority of them
 * @param formerVoters the voters of the last confirmed epoch
 * @param primary during an election, the previous primary
 * @param start the primary's position at its election
 */
public record Epoch(
    long number,
    Phase phase,
    List<String> voters,
    List<String> formerVoters,
    String primary,
    Position start) {
  public enum Phase {
    /** Members stop writing and receiving WAL, and report their positions. */
    ELECTION,
    PROMOTION,
    /** A majority of the voters has the primary's marker row. */
    CONFIRMED
  }

  public static Epoch first(String member) {
    return new Epoch(
        1, Phase.ELECTION, List.of(member), List.of(member), member, new Position(0, 0, 0));
  }

  public boolean hasPrimary() {
    return phase != Phase.ELECTION;
  }

  public boolean hasPrimary(String member) {
    return hasPrimary() && primary.equals(member);
  }

  Epoch next() {
    return new Epoch(number + 1, Phase.ELECTION, voters, formerVoters, primary, start);
  }

  /** Voters change only with the epoch, so a primary never changes its synchronous standbys. */
  Epoch nextWith(List<String> newVoters) {
    if (phase != Phase.CONFIRMED) {
      throw new IllegalStateException("The voters of an unconfirmed epoch cannot change.");
    }
    return new Epoch(number + 1, Phase.ELECTION, newVoters, voters, primary, start);
  }

  Epoch elect(String member, Position position) {
    return new Epoch(number, Phase.PROMOTION, voters, formerVoters, member, position);
  }

  Epoch confirm() {
    return new Epoch(number, Phase.CONFIRMED, voters, voters, primary, start);
  }

  /**
   * Whether the reports prove that the member has every acknowledged commit, and that no earlier
   * primary can commit.
   */
  boolean canElect(String member, Map<String, Position> reports) {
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
    return (member.equals(primary) && notAhead.size() == reports.size())
        || (isMajority(notAhead, voters) && isMajority(notAhead, formerVoters));
  }

  /** Whether a member at this position may stream from the primary without a rewind or copy. */
  public boolean canFollow(Position position) {
    return position.attachedEpoch() == number
        || (position.attachedEpoch() == start.attachedEpoch()
            && start.markedEpoch() == start.attachedEpoch()
            && position.lsn() <= start.lsn());
  }

  public static boolean isMajority(Collection<String> members, List<String> voters) {
    return 2 * voters.stream().filter(members::contains).count() > voters.size();
  }
}
