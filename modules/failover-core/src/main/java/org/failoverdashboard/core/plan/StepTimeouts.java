package org.failoverdashboard.core.plan;

import java.time.Duration;

/**
 * The timeouts of the failover steps.
 *
 * @param intent the age after which an intent is recorded again, because a suspended instance may
 *     have lost the lease
 */
public record StepTimeouts(
    Duration intent, Duration detach, Duration promote, Duration prove, Duration follow) {
  public static final StepTimeouts DEFAULT =
      new StepTimeouts(
          Duration.ofSeconds(1),
          Duration.ofSeconds(3),
          Duration.ofSeconds(20),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30));
}
