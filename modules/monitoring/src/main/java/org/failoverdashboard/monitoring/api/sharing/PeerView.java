package org.failoverdashboard.monitoring.api.sharing;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Another instance's reported view of a cluster. No failover decision uses it.
 *
 * @param instance the instance's name
 * @param name the cluster's name
 * @param evidence the observations behind its diagnosis
 * @param unusable the nodes that it cannot probe
 * @param age the time since the report arrived
 */
public record PeerView(
    String instance,
    ClusterId cluster,
    String name,
    long term,
    Diagnosis.Kind diagnosis,
    String evidence,
    List<Unusable> unusable,
    Duration age) {

  /**
   * A node that the instance cannot probe.
   *
   * @param node its name
   * @param since when the failure began, on that instance's wall clock
   */
  public record Unusable(String node, FailureKind kind, Instant since) {}

  public PeerView {
    unusable = List.copyOf(unusable);
  }

  /** Whether both report the same term, diagnosis and node failures. */
  public boolean hasSameState(PeerView other) {
    return term == other.term
        && diagnosis == other.diagnosis
        && unusable.stream()
            .map(it -> it.node() + it.kind())
            .toList()
            .equals(other.unusable.stream().map(it -> it.node() + it.kind()).toList());
  }
}
