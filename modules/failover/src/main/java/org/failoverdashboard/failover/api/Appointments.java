package org.failoverdashboard.failover.api;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.regions.api.events.Actor;
import org.jspecify.annotations.Nullable;

/**
 * Switchovers at a set time. The observer that leads carries each out within its window, or calls
 * it off; never late, and never twice.
 */
public interface Appointments {
  /** Whoever leads needs a moment for an order, so that a window is never shorter. */
  Duration SHORTEST_WINDOW = Duration.ofMinutes(2);

  Duration LONGEST_WINDOW = Duration.ofHours(24);

  /** Further ahead nobody knows who will be on call. */
  Duration FURTHEST = Duration.ofDays(366);

  /**
   * As it was sent.
   *
   * @param cluster its name
   * @param target the name of a standby; null for the best one when its time has come
   * @param at when it is to be begun
   * @param window for how long after that it may still be begun
   * @param reason required: why
   */
  record Request(
      String cluster,
      @Nullable String target,
      Instant at,
      Duration window,
      @Nullable String reason) {
    /** The order that is placed when its time has come. */
    public OrderService.Request order() {
      return new OrderService.Request(
          cluster, Operation.Kind.SWITCHOVER, target, List.of(), reason);
    }
  }

  /**
   * Records it.
   *
   * @param responsible the names of all who stand behind it
   * @param idempotencyKey the same key with the same request gives the one that is there; null when
   *     the caller gave none
   * @return its id
   * @throws org.failoverdashboard.regions.api.errors.InvalidInputException with everything that is
   *     wrong
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException when there is no such
   *     cluster
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException when the cluster
   *     has one already, it could not be switched over now, or the key was used for another request
   */
  UUID make(Request request, Actor by, Set<String> responsible, @Nullable String idempotencyKey);

  /**
   * Nothing is done when its time comes.
   *
   * @throws org.failoverdashboard.regions.api.errors.InvalidInputException when the reason is
   *     missing
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException when it was kept
   */
  void callOff(UUID id, Actor by, @Nullable String reason);

  Optional<Appointment> appointment(UUID id);

  /** Those to come, the next one first, then the newest that have ended; some hundred at most. */
  List<Appointment> all();
}
