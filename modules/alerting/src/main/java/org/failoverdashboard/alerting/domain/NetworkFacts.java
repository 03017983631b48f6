package org.failoverdashboard.alerting.domain;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.GroupStatus;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * What the instances know together about the network.
 *
 * @param peerViews the other instances' views of the clusters
 * @param incidents the running and recent incidents of degradations
 * @param group empty unless the instances form a group
 */
public record NetworkFacts(
    List<RecordedDegradation> degradations,
    List<PeerView> peerViews,
    List<Incident> incidents,
    Optional<GroupStatus> group) {
  public static final NetworkFacts NONE =
      new NetworkFacts(List.of(), List.of(), List.of(), Optional.empty());

  /** An instance renews its views every five seconds. */
  static final Duration MAX_VIEW_AGE = Duration.ofSeconds(7);

  /** Whether the region responds to an instance in another region, so that it is not lost. */
  boolean isReachedByPeer(String region, AlertFacts facts) {
    Set<String> outside =
        facts.instances().stream()
            .filter(it -> it.region() != null && !it.region().equals(region))
            .map(RunningInstance::name)
            .collect(Collectors.toSet());
    Map<ClusterId, ClusterView> clusters =
        facts.clusters().stream()
            .map(ClusterAlertFacts::view)
            .collect(Collectors.toMap(ClusterView::id, Function.identity()));
    return peerViews.stream()
        .filter(it ->
            outside.contains(it.instance())
                && it.age().compareTo(MAX_VIEW_AGE) < 0
                && it.diagnosis() != Diagnosis.Kind.UNKNOWN)
        .anyMatch(peer ->
            Stream.ofNullable(clusters.get(peer.cluster()))
                .flatMap(it -> it.nodes().stream())
                .anyMatch(node ->
                    node.region().equals(region)
                        && peer.unusable().stream()
                            .noneMatch(it -> it.node().equals(node.name()))));
  }
}
