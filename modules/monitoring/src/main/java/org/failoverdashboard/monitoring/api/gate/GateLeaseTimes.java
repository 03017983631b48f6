package org.failoverdashboard.monitoring.api.gate;

import java.time.Duration;

/** The times on which the lease gate and a failover must agree, also between releases. */
public final class GateLeaseTimes {
  /** How long a gate may confirm WAL after it has asked a distant standby. */
  public static final Duration DURATION = Duration.ofSeconds(2);

  /** How long a failover waits for every lease to end. It allows clock rates to differ by 10 %. */
  public static final Duration EXPIRY_WAIT = Duration.ofMillis(2200);

  /** How often a gate asks each distant standby. */
  public static final Duration RENEWAL_INTERVAL = Duration.ofMillis(100);

  private GateLeaseTimes() {}
}
