package org.failoverdashboard.monitoring.api.observations;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The evidence of whether a primary can complete writes.
 *
 * @param check the latest test write; null if there was none since the last failed probe
 * @param waitingSinceNanos since when too few synchronous standbys have been streaming, on the
 *     monotonic clock; null while there are enough
 * @param connectFailure why new connections fail although established sessions work; null if they
 *     succeed
 * @param committingSinceNanos since when every probe has found a writable primary with enough
 *     synchronous standbys, and no test write has failed; otherwise null
 */
public record WriteStatus(
    @Nullable WriteCheck check,
    @Nullable Long waitingSinceNanos,
    ProbeResult.@Nullable Failed connectFailure,
    @Nullable Long committingSinceNanos) {
  /** Nothing is known. */
  public static final WriteStatus UNKNOWN = new WriteStatus(null, null, null, null);

  /** Returns the status after a successful probe. */
  WriteStatus afterProbe(Observation observation, ServerState state) {
    if (!state.commitsLackStandbys()) {
      Long sinceNanos = Objects.requireNonNullElse(committingSinceNanos, observation.atNanos());
      boolean writable = !state.inRecovery() && !state.readOnly();
      return new WriteStatus(check, null, connectFailure, writable ? sinceNanos : null);
    }
    return waitingSinceNanos == null
        ? new WriteStatus(check, observation.atNanos(), connectFailure, null)
        : this;
  }

  /** Returns the status after a test write. */
  WriteStatus withCheck(@Nullable WriteCheck latestCheck) {
    return new WriteStatus(
        latestCheck,
        waitingSinceNanos,
        connectFailure,
        isFailure(latestCheck) ? null : committingSinceNanos);
  }

  /** Returns the status after an attempt to open a new connection. */
  WriteStatus withConnectResult(ProbeResult.@Nullable Failed failure) {
    return new WriteStatus(check, waitingSinceNanos, failure, committingSinceNanos);
  }

  /** Returns how long clients have been able to commit; empty if they cannot. */
  public Optional<Duration> committingFor(long nowNanos) {
    return committingSinceNanos == null || isFailure(check)
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(nowNanos - committingSinceNanos));
  }

  private static boolean isFailure(@Nullable WriteCheck check) {
    return check != null
        && switch (check.result()) {
          case WriteCheck.Accepted _, WriteCheck.Fenced _ -> false;
          case WriteCheck.Unconfirmed _,
              WriteCheck.Stuck _,
              WriteCheck.Refused _,
              WriteCheck.NoRoom _ ->
              true;
        };
  }
}
