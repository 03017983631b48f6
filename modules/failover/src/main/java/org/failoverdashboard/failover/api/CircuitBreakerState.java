package org.failoverdashboard.failover.api;

import org.failoverdashboard.core.api.MassFailure;
import org.jspecify.annotations.Nullable;

/**
 * The state of the mass-failover circuit breaker on one instance.
 *
 * @param observer the instance's name
 * @param leads whether it is the leader instance, whose breaker blocks failovers
 * @param storm null if the breaker has not tripped
 */
public record CircuitBreakerState(String observer, boolean leads, @Nullable MassFailure storm) {
  public boolean on() {
    return storm != null;
  }
}
