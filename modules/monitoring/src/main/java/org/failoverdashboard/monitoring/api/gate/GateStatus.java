package org.failoverdashboard.monitoring.api.gate;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The lease gate of a primary, as the probes show it to every instance.
 *
 * @param reason a clause on why the gate is absent; null unless the probes show that
 * @param exposureBytes the WAL that may be acknowledged but is on no distant standby; null if
 *     unknown
 * @param exposureTime the age of the oldest such WAL; null if unknown
 * @param commitWait the gate's {@code write_lag}; null without a gate or recent commits
 * @param slowedTime for how long this instance has seen a state that slows commits, in total
 */
public record GateStatus(
    GateState state,
    @Nullable String reason,
    long limitBytes,
    @Nullable Long exposureBytes,
    @Nullable Duration exposureTime,
    @Nullable Duration commitWait,
    Duration slowedTime) {

  /** Whether the two differ at most in the numbers that change with each probe. */
  public static boolean sameState(@Nullable GateStatus first, @Nullable GateStatus other) {
    return first == null || other == null
        ? first == null && other == null
        : first.state == other.state
            && first.limitBytes == other.limitBytes
            && Objects.equals(first.reason, other.reason);
  }
}
