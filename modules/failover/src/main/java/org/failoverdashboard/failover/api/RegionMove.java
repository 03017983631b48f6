package org.failoverdashboard.failover.api;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * A region that is emptied, or brought home, or that lost its primaries, and what came of it.
 *
 * @param drill whether it was practised: of a loss, whether all of it was brought about on purpose
 * @param place the region, or the failure domain, by which it was ordered
 * @param regions the codes of all regions that are meant
 * @param orderedBy who ordered it; of a loss, who failed the clusters over
 * @param orderedAt of a loss, its first sign
 * @param state how far it is
 * @param held true while nothing more of it is begun
 * @param closed true while nothing is promoted into these regions
 * @param endedAt null while a cluster waits or moves
 * @param clusters in the order in which they are moved
 */
public record RegionMove(
    UUID id,
    Kind kind,
    boolean drill,
    String place,
    List<String> regions,
    String reason,
    Actor orderedBy,
    Instant orderedAt,
    Progress state,
    boolean held,
    boolean closed,
    @Nullable Instant endedAt,
    List<Member> clusters) {

  public enum Kind {
    /** Every primary leaves. */
    EVACUATE,
    /** Those that left come back. */
    RETURN,
    /** Nobody ordered it: primaries were lost there together. */
    LOSS
  }

  /** Of the whole move. */
  public enum Progress {
    MOVING,
    /** Nothing more is begun until somebody says so. */
    HELD,
    /** Every cluster is where it was to be. */
    DONE,
    /** It has ended, and a cluster stays where it is. */
    LEFT_BEHIND;

    /**
     * @param ended whether no cluster waits or moves any more
     */
    public static Progress of(boolean ended, boolean held, List<Member> clusters) {
      if (!ended) {
        return held ? HELD : MOVING;
      }
      return clusters.stream().anyMatch(cluster -> cluster.state() == State.LEFT)
          ? LEFT_BEHIND
          : DONE;
    }
  }

  /** Of a cluster. */
  public enum State {
    WAITING,
    MOVING,
    MOVED,
    /** It stays where it is, and what was said tells why. */
    LEFT,
    /** Of a loss: it takes writes again, and this program promoted nobody. */
    CAME_BACK
  }

  /**
   * A cluster of the move.
   *
   * @param home the node that was its primary in the region; null when it was deleted
   * @param primary the node that is its primary now; null when there is none
   * @param operation the order that moves it; null before it was ordered
   * @param incident of its latest switchover; null before it began
   * @param incidents all that it went through in this move, in every try
   * @param said a sentence on what came of it, or why it still waits; null before
   * @param replaced whether its primary was lost on the way, and the rules replaced it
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
