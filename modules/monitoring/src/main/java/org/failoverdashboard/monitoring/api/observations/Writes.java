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
public record Writes(
    @Nullable WriteCheck check,
    @Nullable Long waitingSinceNanos,
    ProbeResult.@Nullable Failed connectFailure) {
  /** Nothing is known. */
  public static final Writes UNKNOWN = new Writes(null, null, null);

  /** Returns the status after a successful probe. */
  Writes after(Observation observation, ServerState state) {
    if (!state.commitsLackStandbys()) {
      return new Writes(check, null, connectFailure);
    }
    return waitingSinceNanos == null
        ? new Writes(check, observation.atNanos(), connectFailure)
        : this;
  }

  /** Returns the status after a test write. */
  Writes checked(@Nullable WriteCheck latest) {
    return new Writes(latest, waitingSinceNanos, connectFailure);
  }

  /** Returns the status after an attempt to open a new connection. */
  Writes connectChecked(ProbeResult.@Nullable Failed failure) {
    return new Writes(check, waitingSinceNanos, failure);
  }
}
