package org.failoverdashboard.web.live.status;

import java.time.Instant;
import java.util.List;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.jspecify.annotations.Nullable;

/**
 * The REST and WebSocket representation of a Failover Dashboard instance.
 *
 * @param here whether it is the responding instance
 * @param leads whether it is the leader instance
 * @param lost whether it has not reported for ten seconds
 * @param startedAt null if only Redis knows it
 * @param ageMs the time since its last report
 * @param sees its view of each cluster; empty without Redis
 */
public record InstanceStatus(
    String name,
    boolean here,
    boolean leads,
    boolean lost,
    @Nullable Instant startedAt,
    long ageMs,
    List<Sees> sees) {

  /**
   * Its sight of one cluster: what it makes of it.
   *
   * @param evidence a sentence that says what was seen
   * @param unusable the nodes that it cannot use
   */
  public record Sees(
      String cluster,
      long term,
      Diagnosis.Kind diagnosis,
      String evidence,
      List<Unusable> unusable) {
    public Sees {
      unusable = List.copyOf(unusable);
    }

    /** What is worth a message of its own: all but sentences and times. */
    public Sees essence() {
      List<Unusable> undatedNodes =
          unusable.stream().map(it -> new Unusable(it.node(), it.kind(), Instant.EPOCH)).toList();
      return new Sees(cluster, term, diagnosis, "", undatedNodes);
    }
  }

  /** A node that it cannot use, by the node's name. */
  public record Unusable(String node, FailureKind kind, Instant since) {}

  public InstanceStatus {
    sees = List.copyOf(sees);
  }

  /** Returns a copy with only the views of visible clusters. */
  InstanceStatus restrictTo(VisibleClusters visibleClusters) {
    return with(
        sees.stream().filter(observation -> visibleClusters.sees(observation.cluster())).toList());
  }

  /** Returns a copy with the given views. */
  public InstanceStatus with(List<Sees> observations) {
    return new InstanceStatus(name, here, leads, lost, startedAt, ageMs, observations);
  }
}
