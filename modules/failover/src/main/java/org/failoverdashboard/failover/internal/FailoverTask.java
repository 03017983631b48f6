package org.failoverdashboard.failover.internal;

import java.time.Duration;
import org.failoverdashboard.failover.internal.observers.LeaderLease;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;

/** The failover module's periodic tasks. Each first runs at startup. */
public enum FailoverTask {
  LEAD(LeaderLease.RENEWAL_INTERVAL),
  RECORDS(Duration.ofSeconds(1)),
  WAKE_SUPERVISORS(Duration.ofMillis(250)),
  /** Each cluster has its turn every five seconds. */
  WARM_UP(Duration.ofMillis(500)),
  DRY_RUN(Duration.ofSeconds(5)),
  /** Checks fenced former primaries. */
  FENCES(Duration.ofSeconds(1)),
  SLOTS(Duration.ofSeconds(30)),
  SLOTS_OF_NEW_CLUSTERS(Duration.ofSeconds(2)),
  LOST_ROWS(Duration.ofMinutes(10)),
  /** Each cluster has its turn every half minute. */
  READINESS(ReadinessMonitor.TURN);

  private final Duration every;

  FailoverTask(Duration every) {
    this.every = every;
  }

  public Duration every() {
    return every;
  }
}
