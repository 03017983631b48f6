package org.failoverdashboard.group.domain;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a member sends to the others several times a second.
 *
 * @param revision of the group state that it has stored
 * @param suspectedEpoch the epoch whose primary it considers failed; otherwise 0
 * @param placement only from the primary
 * @param protocol 0 from releases before 0.3.0, whose heartbeats are refused
 * @param process changes with each start, and so differs on a copy of the host
 * @param hears the members whose heartbeats it receives
 * @param highestPositions what it knows of each member's WAL; only during an election
 */
public record Heartbeat(
    long revision,
    DatabaseStatus database,
    long suspectedEpoch,
    boolean raftLeader,
    List<String> raftVoters,
    List<String> keys,
    Installation installation,
    @Nullable Placement placement,
    int protocol,
    String process,
    List<String> hears,
    Map<String, Position> highestPositions,
    Health health) {

  public static final int PROTOCOL = 1;

  public boolean misses(String member) {
    return !hears.contains(member);
  }

  /**
   * @param digests by setting, for those that must be equal on all members
   * @param sharedDigests likewise for the other settings that a joining member receives
   */
  public record Installation(
      String version, Map<String, String> digests, Map<String, String> sharedDigests) {
    public Installation(String version, Map<String, String> digests) {
      this(version, digests, Map.of());
    }
  }

  /**
   * @param primaries the number of monitored primaries in each region
   * @param avoidedRegions evacuated or degraded
   * @param busy whether a failover or an operation is running
   */
  public record Placement(
      Map<String, Integer> primaries, Set<String> avoidedRegions, boolean busy) {
    int cost(Member member) {
      return avoidedRegions.contains(member.region())
          ? Integer.MAX_VALUE
          : primaries.getOrDefault(member.region(), 0);
    }
  }
}
