package org.failoverdashboard.monitoring.domain.gate;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.gate.GateLeaseTimes;

/** The permission to confirm WAL, which each distant standby grants by streaming. Thread-safe. */
final class GateLease {
  private static final long DURATION_NANOS = GateLeaseTimes.DURATION.toNanos();

  private record Grant(long askedNanos, Lsn flushed) {}

  private final Map<String, Grant> grants = new ConcurrentHashMap<>();
  private final long limitBytes;

  GateLease(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /**
   * @param askedNanos taken before the query was sent, so that a slow response shortens the lease
   */
  void grant(String standby, long askedNanos, Lsn flushed) {
    grants.put(standby, new Grant(askedNanos, flushed));
  }

  /**
   * Returns the highest position that may be confirmed now; empty without a valid lease.
   *
   * @param sinceNanos earlier grants do not count
   */
  Optional<Lsn> ceiling(long sinceNanos, long nowNanos) {
    return grants.values().stream()
        .filter(it -> it.askedNanos() - sinceNanos >= 0)
        .filter(it -> nowNanos - it.askedNanos() < DURATION_NANOS)
        .map(it -> new Lsn(it.flushed().bytes() + limitBytes))
        .reduce(Lsn::max);
  }
}
