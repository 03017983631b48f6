package org.failoverdashboard.core.supervise.fleet;

import java.time.Duration;
import org.failoverdashboard.common.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the leader lease locally between renewals.
 *
 * <p>Invariant: the local lease expires well before the one in the control database, whose clock is
 * authoritative.
 */
public abstract class LocalLeaseState implements Leadership {
  /**
   * The lease duration, and thus the longest time without a leader after the leader's region fails.
   */
  public static final Duration TTL = Duration.ofSeconds(4);

  /** How often the leader renews the lease and the other instances try to acquire it. */
  public static final Duration RENEWAL_INTERVAL = Duration.ofMillis(500);

  private static final Duration SAFETY_MARGIN = Duration.ofSeconds(1);

  private record Held(long token, long untilNanos) {}

  protected final Duration ttl;
  private final Time time;
  private volatile @Nullable Held held;

  protected LocalLeaseState(Time time) {
    this(time, TTL);
  }

  protected LocalLeaseState(Time time, Duration ttl) {
    this.ttl = ttl;
    this.time = time;
  }

  /**
   * Stores the result of a renewal.
   *
   * @param requestedNanos when the request was sent, the earliest start of the lease
   * @param token 0 if another instance holds the lease
   */
  protected final void recordRenewal(long requestedNanos, long token) {
    held = token == 0 ? null : new Held(token, requestedNanos + ttl.minus(SAFETY_MARGIN).toNanos());
  }

  @Override
  public final boolean leading() {
    Held now = held;
    return now != null && time.nanoTime() - now.untilNanos() < 0;
  }

  @Override
  public final long token() {
    Held now = held;
    return now == null ? 0 : now.token();
  }
}
