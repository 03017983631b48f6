package org.failoverdashboard.monitoring.api.observations;

import org.jspecify.annotations.Nullable;

/**
 * The evidence of whether a primary can complete writes.
 *
 * @param check the latest test write; null if there was none since the last failed probe
 * @param waitingSinceNanos since when too few synchronous standbys have been streaming, on the
 *     monotonic clock; null while there are enough
 * @param connectFailure why new connections fail although established sessions work; null if they
 *     succeed
 */
public record WriteStatus(
    @Nullable WriteCheck check,
    @Nullable Long waitingSinceNanos,
    ProbeResult.@Nullable Failed connectFailure) {
  /** Nothing is known. */
  public static final WriteStatus UNKNOWN = new WriteStatus(null, null, null);

  /** Returns the status after a successful probe. */
  WriteStatus after(Observation observation, ServerState state) {
    if (!state.commitsLackStandbys()) {
      return new WriteStatus(check, null, connectFailure);
    }
    return waitingSinceNanos == null
        ? new WriteStatus(check, observation.atNanos(), connectFailure)
        : this;
  }

  /** Returns the status after a test write. */
  WriteStatus withCheck(@Nullable WriteCheck latest) {
    return new WriteStatus(latest, waitingSinceNanos, connectFailure);
  }

  /** Returns the status after an attempt to open a new connection. */
  WriteStatus connectChecked(ProbeResult.@Nullable Failed failure) {
    return new WriteStatus(check, waitingSinceNanos, failure);
  }
}
