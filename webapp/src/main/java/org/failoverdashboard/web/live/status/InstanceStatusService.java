package org.failoverdashboard.web.live.status;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.failover.api.RunningInstance;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.web.live.status.InstanceStatus.Sees;

/**
 * Lists the instances and their views of each cluster. Combines cached data from the control
 * database and Redis, and works if either is missing.
 */
@ApplicationScoped
public class InstanceStatusService {
  @Inject private InstanceRegistry instanceRegistry;
  @Inject private PeerViews peerViews;
  @Inject private MonitoringService monitoring;
  @Inject private Time time;

  /** Returns this instance first, then the others sorted by name. */
  public List<InstanceStatus> now() {
    Map<String, List<PeerView>> viewsByPeer =
        peerViews.all().stream()
            .collect(groupingBy(PeerView::instance, LinkedHashMap::new, toList()));
    List<RunningInstance> running = instanceRegistry.all();
    List<InstanceStatus> statuses = new ArrayList<>();
    statuses.add(localStatus(running));
    running.stream()
        .filter(it -> !it.here())
        .map(it -> registeredStatus(it, viewsByPeer.getOrDefault(it.name(), List.of())))
        .forEach(statuses::add);
    viewsByPeer.forEach((name, peerViews) -> {
      if (running.stream().noneMatch(it -> it.name().equals(name))) {
        statuses.add(unregisteredStatus(name, peerViews));
      }
    });
    return statuses;
  }

  private InstanceStatus localStatus(List<RunningInstance> running) {
    Optional<RunningInstance> self = running.stream().filter(RunningInstance::here).findFirst();
    return new InstanceStatus(
        monitoring.instanceName(),
        true,
        self.filter(RunningInstance::leads).isPresent(),
        false,
        self.map(RunningInstance::startedAt).orElse(null),
        0,
        monitoring.all().stream().map(this::localObservation).toList());
  }

  private static InstanceStatus registeredStatus(RunningInstance it, List<PeerView> peerViews) {
    long ageMs = Math.min(it.age().toMillis(), ageMs(peerViews));
    return new InstanceStatus(
        it.name(),
        false,
        it.leads(),
        ageMs >= RunningInstance.HEARTBEAT_TIMEOUT.toMillis(),
        it.startedAt(),
        ageMs,
        peerViews.stream().map(InstanceStatusService::item).toList());
  }

  private static InstanceStatus unregisteredStatus(String name, List<PeerView> peerViews) {
    long ageMs = ageMs(peerViews);
    boolean heartbeatLost = ageMs >= RunningInstance.HEARTBEAT_TIMEOUT.toMillis();
    List<Sees> sees = peerViews.stream().map(InstanceStatusService::item).toList();
    return new InstanceStatus(name, false, false, heartbeatLost, null, ageMs, sees);
  }

  private static long ageMs(List<PeerView> peerViews) {
    return peerViews.stream().mapToLong(it -> it.age().toMillis()).min().orElse(Long.MAX_VALUE);
  }

  public static Sees item(PeerView peerView) {
    return new Sees(
        peerView.name(),
        peerView.term(),
        peerView.diagnosis(),
        peerView.evidence(),
        peerView.unusable().stream()
            .map(it -> new InstanceStatus.Unusable(it.node(), it.kind(), it.since()))
            .toList());
  }

  private Sees localObservation(ClusterObserved observed) {
    return new Sees(
        observed.observations().cluster().name(),
        observed.observations().cluster().term(),
        observed.diagnosis().kind(),
        observed.diagnosis().evidence(),
        observed.observations().nodes().stream()
            .flatMap(node -> findUnusable(node).stream())
            .toList());
  }

  private Optional<InstanceStatus.Unusable> findUnusable(NodeObservations node) {
    long nowNanos = time.nanoTime();
    Duration elapsed = Duration.ofNanos(nowNanos - node.unusableSince().orElse(nowNanos));
    Instant since = time.now().minus(elapsed);
    return node.failure()
        .map(failed -> new InstanceStatus.Unusable(node.node().name(), failed.kind(), since));
  }
}
