package org.failoverdashboard.failover.api;

import org.failoverdashboard.common.events.Actor;
import org.jspecify.annotations.Nullable;

/** Shows and releases the mass-failover circuit breaker. */
public interface CircuitBreakerService {
  /** Returns this instance's cached state. */
  CircuitBreakerState state();

  /** Returns the precondition of a release, which covers the clusters that are failing now. */
  String previewDigest();

  /**
   * Releases the breaker here at once, and on other instances within about a second. Later failures
   * can trip it again.
   *
   * @throws org.failoverdashboard.common.errors.InvalidInputException if the reason is missing
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if it has not
   *     tripped on this instance
   * @throws org.failoverdashboard.common.ControlDatabaseException if the release cannot be stored;
   *     the breaker then stays tripped
   */
  CircuitBreakerState release(Actor actor, @Nullable String reason);
}
