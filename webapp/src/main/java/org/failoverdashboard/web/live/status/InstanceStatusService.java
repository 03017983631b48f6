package org.failoverdashboard.web.live.status;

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
import org.failoverdashboard.web.live.status.ObserverStatus.Sees;

/**
 * Lists the instances and their views of each cluster. Combines cached data from the control
 * database and Redis, and works if either is missing.
 */
@ApplicationScoped
public class InstanceStatusService {
  @Inject private InstanceRegistry instanceRegistry;
  @Inject private PeerViews peerViews;
  @Inject private MonitoringService monitors;
  @Inject private Time time;

  /** This observer first, the others by name. */
  public List<ObserverStatus> now() {
    Map<String, List<PeerView>> heard = new LinkedHashMap<>();
    peerViews
        .all()
        .forEach(it -> heard.computeIfAbsent(it.observer(), _ -> new ArrayList<>()).add(it));
    List<RunningInstance> running = instanceRegistry.all();
    List<ObserverStatus> all = new ArrayList<>();
    all.add(here(running));
    running.stream()
        .filter(it -> !it.here())
        .map(it -> running(it, heard.getOrDefault(it.name(), List.of())))
        .forEach(all::add);
    heard.forEach((name, seen) -> {
      if (running.stream().noneMatch(it -> it.name().equals(name))) {
        all.add(onlyHeard(name, seen));
      }
    });
    return all;
  }

  private ObserverStatus here(List<RunningInstance> running) {
    Optional<RunningInstance> self = running.stream().filter(RunningInstance::here).findFirst();
    return new ObserverStatus(
        monitors.instanceName(),
        true,
        self.filter(RunningInstance::leads).isPresent(),
        false,
        self.map(RunningInstance::startedAt).orElse(null),
        0,
        monitors.all().stream().map(this::own).toList());
  }

  private static ObserverStatus running(RunningInstance it, List<PeerView> heard) {
    long ageMs = Math.min(it.age().toMillis(), ageMs(heard));
    return new ObserverStatus(
        it.name(),
        false,
        it.leads(),
        ageMs >= RunningInstance.LOST_AFTER.toMillis(),
        it.startedAt(),
        ageMs,
        heard.stream().map(InstanceStatusService::item).toList());
  }

  private static ObserverStatus onlyHeard(String name, List<PeerView> heard) {
    long ageMs = ageMs(heard);
    boolean lost = ageMs >= RunningInstance.LOST_AFTER.toMillis();
    List<Sees> sees = heard.stream().map(InstanceStatusService::item).toList();
    return new ObserverStatus(name, false, false, lost, null, ageMs, sees);
  }

  private static long ageMs(List<PeerView> heard) {
    return heard.stream().mapToLong(it -> it.age().toMillis()).min().orElse(Long.MAX_VALUE);
  }

  public static Sees item(PeerView peerView) {
    return new Sees(
        peerView.name(),
        peerView.term(),
        peerView.diagnosis(),
        peerView.evidence(),
        peerView.unusable().stream()
            .map(it -> new ObserverStatus.Unusable(it.node(), it.kind(), it.since()))
            .toList());
  }

  private Sees own(ClusterObserved seen) {
    return new Sees(
        seen.observations().cluster().name(),
        seen.observations().cluster().term(),
        seen.diagnosis().kind(),
        seen.diagnosis().evidence(),
        seen.observations().nodes().stream().flatMap(node -> unusable(node).stream()).toList());
  }

  private Optional<ObserverStatus.Unusable> unusable(NodeObservations node) {
    long nowNanos = time.nanoTime();
    Duration ago = Duration.ofNanos(nowNanos - node.unusableSince().orElse(nowNanos));
    Instant since = time.now().minus(ago);
    return node.failure()
        .map(failed -> new ObserverStatus.Unusable(node.node().name(), failed.kind(), since));
  }
}
