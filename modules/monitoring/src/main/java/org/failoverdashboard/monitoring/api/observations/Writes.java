package org.failoverdashboard.monitoring.api.observations;

import org.jspecify.annotations.Nullable;

/**
 * The evidence of whether a primary can complete writes.
 *
 * @param check the latest test write; null if there was none since the last failed probe
 * @param waitingSinceNanos since when too few synchronous standbys have been streaming, on the
 *     monotonic clock; null while there are enough
 */
public record Writes(@Nullable WriteCheck check, @Nullable Long waitingSinceNanos) {
  /** Nothing is known. */
  public static final Writes UNKNOWN = new Writes(null, null);

  /** Returns the status after a successful probe. */
  Writes after(Observation observation, ServerState state) {
    if (!state.commitsLackStandbys()) {
      return new Writes(check, null);
    }
    return waitingSinceNanos == null ? new Writes(check, observation.atNanos()) : this;
  }

  /** Returns the status after a test write. */
  Writes checked(@Nullable WriteCheck latest) {
    return new Writes(latest, waitingSinceNanos);
  }
}
