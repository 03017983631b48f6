package org.failoverdashboard.failover.internal.clients;

import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.failover.api.ClientPaths.Interruption;
import org.jspecify.annotations.Nullable;

/**
 * Judges a route from its test results. One success proves little, because a load balancer may
 * alternate between a right and a wrong server. Not thread-safe.
 */
final class RouteHistory {
  private static final int REQUIRED_SUCCESSES = 3;

  /** Load balancers and DNS caches need a moment to follow a promotion. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

  private int successes;
  private Instant interruptionStart;
  private Instant firstSuccessAt;
  private @Nullable Long failingSinceNanos;
  private @Nullable Interruption lastInterruption;

  RouteHistory(Instant start) {
    interruptionStart = start;
    firstSuccessAt = start;
  }

  /** Requires a new proof, because the primary has changed or is unavailable. */
  void reset() {
    successes = 0;
    failingSinceNanos = null;
  }

  void recordSuccess(Instant now) {
    if (successes == 0) {
      firstSuccessAt = now;
    }
    if (successes == REQUIRED_SUCCESSES - 1) {
      lastInterruption = new Interruption(interruptionStart, firstSuccessAt);
    }
    successes = Math.min(successes + 1, REQUIRED_SUCCESSES);
    if (isConfirmed()) {
      interruptionStart = now;
      failingSinceNanos = null;
    }
  }

  /** Returns whether the route has been unreliable for longer than the grace period. */
  boolean recordFailure(long nowNanos) {
    successes = 0;
    if (failingSinceNanos == null) {
      failingSinceNanos = nowNanos;
    }
    return nowNanos - failingSinceNanos >= GRACE_PERIOD.toNanos();
  }

  /** Clients may have had a route until now, so no interruption includes the time before. */
  void recordUnverified(Instant now) {
    successes = 0;
    interruptionStart = now;
  }

  boolean awaitsFirstSuccess() {
    return successes == 0;
  }

  boolean isConfirmed() {
    return successes == REQUIRED_SUCCESSES;
  }

  @Nullable Interruption lastInterruption() {
    return lastInterruption;
  }
}
