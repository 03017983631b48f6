package org.failoverdashboard.core.plan;

import java.time.Duration;
import org.failoverdashboard.monitoring.api.gate.GateLeaseTimes;

/**
 * The timeouts of the failover steps.
 *
 * @param intent the age after which an intent is recorded again, because a suspended instance may
 *     have lost the lease
 * @param gateLease how long a lease gate may still confirm commits after its standbys are detached
 */
public record StepTimeouts(
    Duration intent,
    Duration detach,
    Duration promote,
    Duration prove,
    Duration follow,
    Duration gateLease) {
  public static final StepTimeouts DEFAULT =
      new StepTimeouts(
          Duration.ofSeconds(1),
          Duration.ofSeconds(3),
          Duration.ofSeconds(20),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          GateLeaseTimes.EXPIRY_WAIT);
}
