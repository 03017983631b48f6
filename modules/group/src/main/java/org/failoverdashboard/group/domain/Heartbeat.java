package org.failoverdashboard.group.domain;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a member sends to the others several times a second.
 *
 * @param revision of the group state that it has stored
 * @param suspectedEpoch the epoch whose primary it considers failed; otherwise 0
 * @param placement only from the primary
 * @param protocol 0 from release 0.2.0, which sends none of the following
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

  static final int PROTOCOL = 1;

  public Heartbeat {
    process = Objects.requireNonNullElse(process, "");
    hears = Objects.requireNonNullElse(hears, List.of());
    highestPositions = Objects.requireNonNullElse(highestPositions, Map.of());
    health = Objects.requireNonNullElse(health, Health.UNKNOWN);
  }

  boolean hasChecks() {
    return protocol > 0;
  }

  public boolean misses(String member) {
    return hasChecks() && !hears.contains(member);
  }

  /**
   * @param digests by setting, for those that must be equal on all members
   * @param sharedDigests likewise for further settings; null from release 0.2.0, which would report
   *     unknown digests as differences
   */
  public record Installation(
      String version, Map<String, String> digests, @Nullable Map<String, String> sharedDigests) {
    public Installation(String version, Map<String, String> digests) {
      this(version, digests, null);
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
