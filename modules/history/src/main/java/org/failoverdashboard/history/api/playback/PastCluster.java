package org.failoverdashboard.history.api.playback;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster at a past time, as seen by one instance.
 *
 * @param instance the instance
 * @param changedAt when the view last changed
 * @param monitored false if the instance may have stopped monitoring by then; the view is then its
 *     last one
 * @param primary the published primary, if any
 * @param evidence the reason for the diagnosis at the last change
 * @param tags sorted; empty for views recorded before tags existed
 * @param since when the diagnosis last changed
 */
public record PastCluster(
    String id,
    String name,
    String instance,
    Instant changedAt,
    boolean monitored,
    long term,
    @Nullable String primary,
    Diagnosis.Kind diagnosis,
    String evidence,
    boolean paused,
    List<String> tags,
    Instant since,
    List<PastNode> nodes) {
  public PastCluster {
    tags = List.copyOf(tags);
    nodes = List.copyOf(nodes);
  }

  /** A copy whose nodes have the numbers of their samples. */
  public PastCluster with(List<PastNode> sampledNodes, boolean stillMonitored) {
    return new PastCluster(
        id,
        name,
        instance,
        changedAt,
        stillMonitored,
        term,
        primary,
        diagnosis,
        evidence,
        paused,
        tags,
        since,
        sampledNodes);
  }
}
