package org.failoverdashboard.failover.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a region's evacuation, failback or failure.
 *
 * @param drill whether it is a drill; for a failure, whether it was entirely simulated
 * @param place the requested region or failure domain
 * @param regions the codes of all affected regions
 * @param requestedBy the requester; for a failure, the actor of the failovers
 * @param requestedAt for a failure, when it was first detected
 * @param paused whether it is paused
 * @param closed whether promotions into these regions are blocked
 * @param endedAt null while a cluster is waiting or moving
 * @param clusters in execution order
 */
public record RegionMove(
    UUID id,
    Kind kind,
    boolean drill,
    String place,
    List<String> regions,
    String reason,
    @JsonProperty("ordered_by") Actor requestedBy,
    @JsonProperty("ordered_at") Instant requestedAt,
    Progress state,
    @JsonProperty("held") boolean paused,
    boolean closed,
    @Nullable Instant endedAt,
    List<Member> clusters) {

  public enum Kind {
    /** Every primary leaves. */
    EVACUATE,
    /** Those that left come back. */
    RETURN,
    /** An unplanned failure of several primaries in the region. */
    LOSS
  }

  /** Of the whole move. */
  public enum Progress {
    MOVING,
    /** Paused until a user resumes it. */
    @JsonProperty("HELD")
    PAUSED,
    /** Every cluster is where it was to be. */
    DONE,
    /** It has ended, and a cluster stays where it is. */
    LEFT_BEHIND;

    /**
     * @param ended whether no cluster waits or moves any more
     */
    public static Progress of(boolean ended, boolean paused, List<Member> clusters) {
      if (!ended) {
        return paused ? PAUSED : MOVING;
      }
      return clusters.stream().anyMatch(cluster -> cluster.state() == State.NOT_MOVED)
          ? LEFT_BEHIND
          : DONE;
    }
  }

  /** Of a cluster. */
  public enum State {
    WAITING,
    MOVING,
    MOVED,
    /** The cluster did not move; its message says why. */
    @JsonProperty("LEFT")
    NOT_MOVED,
    /** After a region failure, the cluster recovered without a failover. */
    @JsonProperty("CAME_BACK")
    RECOVERED
  }

  /**
   * One cluster of a move.
   *
   * @param home its original primary; null if deleted
   * @param primary its current primary, or null
   * @param operation the operation that moves it; null until submitted
   * @param incident the incident of its latest switchover, or null
   * @param incidents the incidents of all attempts
   * @param said the result or the reason for waiting, or null
   * @param replaced whether an automatic failover replaced its primary during the move
   */
  public record Member(
      String cluster,
      State state,
      @Nullable String home,
      @Nullable String primary,
      @Nullable UUID operation,
      @Nullable UUID incident,
      List<UUID> incidents,
      @Nullable Instant begunAt,
      @Nullable Instant endedAt,
      @Nullable String said,
      boolean replaced) {
    public Member {
      incidents = List.copyOf(incidents);
    }
  }

  public RegionMove {
    regions = List.copyOf(regions);
    clusters = List.copyOf(clusters);
  }
}
