package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.monitoring.domain.Diagnoser;
import org.failoverdashboard.monitoring.domain.Stalls;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * What the observations of a cluster mean. Says nothing of what to do.
 *
 * @param primary the node it speaks of; null when the cluster has none
 * @param evidence a sentence that says what was seen
 */
public record Diagnosis(Kind kind, @Nullable NodeId primary, String evidence) {

  public enum Kind {
    /** The primary takes writes and every standby streams. */
    HEALTHY,
    /** The primary takes writes; a standby is missing, lagging or disconnected. */
    DEGRADED,
    /**
     * The primary answers, and its commits wait for synchronous standbys that do not confirm them.
     */
    COMMITS_STALLED,
    /** The primary answers, and writes do not come through for another reason, as of its disk. */
    WRITES_STALLED,
    /** The primary cannot be used from here, and there is no proof of anything yet. */
    PRIMARY_SUSPECTED,
    /** The primary cannot be used from here, and a standby still streams from it. */
    PRIMARY_UNREACHABLE,
    /** The primary answers, but takes no connection of ours, or is starting or stopping. */
    PRIMARY_REJECTING,
    /** Nobody can use the primary, which its standbys confirm: {@code Diagnoser} says how. */
    PRIMARY_DEAD,
    /** The published primary is a standby now, or there never was one. */
    NO_PRIMARY,
    /** It has no primary of its own: all nodes are standbys of a server outside the cluster. */
    FOLLOWING,
    /** Two nodes take writes. */
    TWO_PRIMARIES,
    /** Too little was seen to say anything. */
    UNKNOWN;

    /** True when the primary itself answers, whether or not it takes connections and writes. */
    public boolean primaryAnswers() {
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

    /** True when the primary takes writes, and they come through. */
    public boolean takesWrites() {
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

    /** True when the observer that says so cannot use the primary, whatever the reason. */
    public boolean lost() {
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
   * What observations of any time mean, by the limits of the policy that stands with the cluster.
   *
   * @param nowNanos the monotonic clock of the observer whose observations these are
   */
  public static Diagnosis of(ClusterObservations seen, long nowNanos) {
    return Diagnoser.diagnose(seen, nowNanos);
  }

  /**
   * How long the last small write took the primary to commit, without the way there; at least the
   * policy's limit for one that has not ended. Empty when none was tried lately.
   *
   * @param nowNanos as in {@link #of}
   */
  public static Optional<Duration> commitTime(ClusterObservations seen, long nowNanos) {
    return seen.primary().flatMap(primary -> Stalls.commitTime(seen, primary, nowNanos));
  }
}
