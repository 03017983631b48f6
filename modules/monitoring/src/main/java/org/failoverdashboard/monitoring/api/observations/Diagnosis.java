package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * The health of a cluster, derived from its observations. It does not prescribe an action.
 *
 * @param primary the node that the diagnosis is about; null if there is none
 * @param evidence the supporting observations, for users
 */
public record Diagnosis(Kind kind, @Nullable NodeId primary, String evidence) {
  /** An older test write says nothing about the current commit time. */
  private static final Duration MAX_COMMIT_TIME_AGE = Duration.ofSeconds(30);

  public enum Kind {
    /** The primary accepts writes, and all standbys are streaming. */
    HEALTHY,
    /** The primary accepts writes, but a standby is not streaming. */
    DEGRADED,
    /** The primary responds, but its commits are waiting for synchronous standbys. */
    COMMITS_STALLED,
    /** The primary responds, but writes fail or hang for another reason, such as a disk fault. */
    WRITES_STALLED,
    /** This instance cannot reach the primary, and the failure is not confirmed. */
    PRIMARY_SUSPECTED,
    /** This instance cannot reach the primary, but a standby is still streaming from it. */
    PRIMARY_UNREACHABLE,
    /** The primary responds but rejects monitoring connections, or is starting or stopping. */
    PRIMARY_REJECTING,
    /** The primary is down, and its standbys confirm it. */
    PRIMARY_DEAD,
    /** The published primary is in recovery or read-only, or none is published. */
    NO_PRIMARY,
    /** It has no primary of its own: all nodes are standbys of a server outside the cluster. */
    FOLLOWING,
    /** More than one node accepts writes. */
    TWO_PRIMARIES,
    /** There are too few recent observations. */
    UNKNOWN;

    /** Whether the primary responds, even if it rejects connections or writes. */
    public boolean primaryResponds() {
      return switch (this) {
        case HEALTHY, DEGRADED, COMMITS_STALLED, WRITES_STALLED, PRIMARY_REJECTING -> true;
        case PRIMARY_SUSPECTED,
            PRIMARY_UNREACHABLE,
            PRIMARY_DEAD,
            NO_PRIMARY,
            FOLLOWING,
            TWO_PRIMARIES,
            UNKNOWN ->
            false;
      };
    }

    /** Whether the primary accepts and completes writes. */
    public boolean acceptsWrites() {
      return switch (this) {
        case HEALTHY, DEGRADED -> true;
        case COMMITS_STALLED,
            WRITES_STALLED,
            PRIMARY_SUSPECTED,
            PRIMARY_UNREACHABLE,
            PRIMARY_REJECTING,
            PRIMARY_DEAD,
            NO_PRIMARY,
            FOLLOWING,
            TWO_PRIMARIES,
            UNKNOWN ->
            false;
      };
    }

    /** Whether the instance cannot reach the primary, for any reason. */
    public boolean primaryLost() {
      return switch (this) {
        case PRIMARY_SUSPECTED, PRIMARY_UNREACHABLE, PRIMARY_DEAD -> true;
        case HEALTHY,
            DEGRADED,
            COMMITS_STALLED,
            WRITES_STALLED,
            PRIMARY_REJECTING,
            NO_PRIMARY,
            FOLLOWING,
            TWO_PRIMARIES,
            UNKNOWN ->
            false;
      };
    }
  }

  /**
   * Returns the commit time of the last test write, excluding network time, or the policy's stall
   * limit if it has not finished. Empty if there was no recent test write.
   *
   * @param nowNanos the monotonic clock of the instance that made the observations
   */
  public static Optional<Duration> commitTime(ClusterObservations observations, long nowNanos) {
    return observations.primary().flatMap(primary -> commitTime(observations, primary, nowNanos));
  }

  private static Optional<Duration> commitTime(
      ClusterObservations cluster, NodeObservations primary, long nowNanos) {
    Policy policy = cluster.cluster().policy();
    WriteCheck check = primary.writes().check();
    if (check == null
        || check.isExpired(policy, nowNanos)
        || nowNanos - check.recordedNanos() > MAX_COMMIT_TIME_AGE.toNanos()) {
      return Optional.empty();
    }
    return switch (check.result()) {
      case WriteCheck.Accepted(Duration writeTime) -> {
        // The write is one statement, so it takes one round trip, like a probe.
        Duration roundTrip = primary.current().map(ServerState::roundTrip).orElse(Duration.ZERO);
        yield Optional.of(
            writeTime.compareTo(roundTrip) > 0 ? writeTime.minus(roundTrip) : Duration.ZERO);
      }
      case WriteCheck.Stuck _, WriteCheck.Unconfirmed _ -> Optional.of(policy.writeStallLimit());
      case WriteCheck.Refused _, WriteCheck.NoRoom _, WriteCheck.Fenced _ -> Optional.empty();
    };
  }
}
