package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.api.Loss;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * Regions that are emptied by one order, and brought home by another. A region that is being
 * emptied is closed: nothing is promoted into it until it is brought home.
 */
public interface MoveService {
  /**
   * As it was sent.
   *
   * @param region its code
   * @param failureDomain true: every region that may fail together with it is meant
   * @param reason required: why
   * @param drill whether it is practised: what has left then comes home by itself
   */
  record Request(
      RegionMove.Kind kind,
      String region,
      boolean failureDomain,
      @Nullable String reason,
      boolean drill) {
    public Request(
        RegionMove.Kind kind, String region, boolean failureDomain, @Nullable String reason) {
      this(kind, region, failureDomain, reason, false);
    }
  }

  /**
   * What would become of a cluster.
   *
   * @param from the node that is its primary
   * @param target the node that would be; null when it cannot move
   * @param targetRegion where that one stands; null when it cannot move
   * @param blockedBy why it cannot move now; null when it can
   * @param standbysLeft how many other nodes stand outside the closed regions then, and answer
   * @param writesWait why no write would be confirmed with those standbys, a clause; null where
   *     enough are left, or it cannot move
   * @param lost whether its primary is lost, so that the rules replace it once the region is open
   * @param loss of that move; null when it cannot move
   */
  record Foreseen(
      String cluster,
      String from,
      @Nullable String target,
      @Nullable String targetRegion,
      @Nullable String blockedBy,
      int standbysLeft,
      @Nullable String writesWait,
      boolean lost,
      @Nullable Loss loss) {}

  /**
   * What would be done, by what this observer sees.
   *
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException when there is no such
   *     region
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException when it is closed
   *     already, or is to be brought home and is not
   */
  List<Foreseen> foresee(Request request);

  /**
   * Records the order. The observer that leads carries it out.
   *
   * @param responsible the names of all who stand behind it
   * @param idempotencyKey the same key with the same request gives the move that is there; null
   *     when the caller gave none
   * @return its id
   * @throws org.failoverdashboard.regions.api.errors.InvalidInputException when the reason is
   *     missing
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException as in {@link #foresee}
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException likewise, and when
   *     the key was used for another request
   */
  UUID begin(Request request, Actor by, Set<String> responsible, @Nullable String idempotencyKey);

  /** How far it is; empty when there is none of that id. */
  Optional<RegionMove> move(UUID id);

  /** The newest first, a hundred at most. */
  List<RegionMove> moves();

  /** The codes of the regions into which nothing is promoted; answered from memory. */
  Set<String> closed();

  /** Begins nothing more of it, or goes on; what has begun is ended in any case. */
  void hold(UUID id, boolean held, Actor by);

  /**
   * Ends one that is held, though clusters of it still wait: they stay where they are, until they
   * are tried again.
   *
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException when it is not
   *     held, has ended, or a cluster is on its way
   */
  void end(UUID id, Actor by);

  /** Orders again what was left behind. */
  void tryAgain(UUID id, Actor by);
}
