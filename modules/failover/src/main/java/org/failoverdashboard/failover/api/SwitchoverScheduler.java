package org.failoverdashboard.failover.api;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * Schedules switchovers. The leader instance executes each once within its window, or cancels it.
 */
public interface SwitchoverScheduler {
  /** Leaves the leader instance enough time to start the operation. */
  Duration MIN_WINDOW = Duration.ofMinutes(2);

  Duration MAX_WINDOW = Duration.ofHours(24);

  /** How far ahead a switchover can be scheduled. */
  Duration MAX_LEAD_TIME = Duration.ofDays(366);

  /**
   * A request to schedule a switchover. Its {@code toString} is stored as the idempotency digest.
   *
   * @param target the standby's name; null for the best candidate at that time
   * @param at the earliest start
   * @param window how much later it may still start
   * @param reason required
   * @param overrides the checks to override when it is due
   */
  record Request(
      String cluster,
      @Nullable String target,
      Instant at,
      Duration window,
      @Nullable String reason,
      List<String> overrides) {
    /** Creates a request without overrides. */
    public Request(
        String cluster,
        @Nullable String target,
        Instant at,
        Duration window,
        @Nullable String reason) {
      this(cluster, target, at, window, reason, List.of());
    }

    /** Returns the operation to submit when the switchover is due. */
    public OperationService.Request toOperation() {
      return new OperationService.Request(
          cluster, Operation.Kind.SWITCHOVER, target, overrides, reason);
    }
  }

  /**
   * Schedules a switchover and returns its id.
   *
   * @param responsibleUsers the names of all users accountable for the request
   * @param idempotencyKey optional; repeating a request with its key returns the existing id
   * @param previewDigest the digest that the switchover's dry run must still have; optional
   * @throws org.failoverdashboard.common.errors.InvalidInputException with all violations
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the cluster is
   *     unknown
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if one is already
   *     scheduled, a switchover is blocked now, or the key was used for another request
   */
  UUID schedule(
      Request request,
      Actor actor,
      Set<String> responsibleUsers,
      @Nullable String idempotencyKey,
      @Nullable String previewDigest);

  /**
   * Cancels a scheduled switchover.
   *
   * @throws org.failoverdashboard.common.errors.InvalidInputException if the reason is missing
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if it was already
   *     submitted
   */
  void cancel(UUID id, Actor actor, @Nullable String reason);

  Optional<ScheduledSwitchover> find(UUID id);

  /** Returns up to 200 pending switchovers, earliest first, then the 100 that ended last. */
  List<ScheduledSwitchover> all();
}
