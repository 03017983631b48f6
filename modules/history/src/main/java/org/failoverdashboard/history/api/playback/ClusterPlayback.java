package org.failoverdashboard.history.api.playback;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.history.api.charts.Chart;

/**
 * A sequence of past states of a cluster, for playback in the web console.
 *
 * @param frames each is valid until the next; the first is the state at {@code from}, if known
 * @param complete false if the frames were truncated
 * @param charts the metrics of each node
 */
public record ClusterPlayback(
    Instant from, Instant to, List<PastCluster> frames, boolean complete, List<Chart> charts) {
  public ClusterPlayback {
    frames = List.copyOf(frames);
    charts = List.copyOf(charts);
  }
}
