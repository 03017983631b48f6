package org.failoverdashboard.failover.api;

import org.failoverdashboard.core.api.MassFailure;
import org.jspecify.annotations.Nullable;

/**
 * The state of the mass-failover circuit breaker on one instance.
 *
 * @param instance the instance's name
 * @param leads whether it is the leader instance, whose breaker blocks failovers
 * @param massFailure null if the breaker has not tripped
 */
public record CircuitBreakerState(
    String instance, boolean leads, @Nullable MassFailure massFailure) {
  public boolean on() {
    return massFailure != null;
  }
}
