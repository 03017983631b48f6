package org.failoverdashboard.history.api.playback;

import java.time.Instant;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node at a past time, as seen by one instance.
 *
 * @param role {@code primary}, {@code standby}, or {@code unknown} if it had never responded
 * @param detail the reason for the state at the last change
 * @param timeline null if it did not respond
 * @param syncState as reported by its primary; null unless it was streaming
 * @param since when it entered this state
 * @param numbers from the nearest earlier sample, if any
 */
public record PastNode(
    String id,
    String name,
    String region,
    String role,
    NodeState state,
    String detail,
    @Nullable Integer timeline,
    @Nullable String syncState,
    Instant since,
    @Nullable SampledMetrics numbers) {

  /** A node's metrics from a sample, or the means from a rollup. Unknown values are null. */
  public record SampledMetrics(
      Instant at, @Nullable Long lagBytes, @Nullable Double lagMs, @Nullable Double roundTripMs) {}

  /** A copy with these numbers. */
  public PastNode with(@Nullable SampledMetrics sampled) {
    return new PastNode(id, name, region, role, state, detail, timeline, syncState, since, sampled);
  }
}
