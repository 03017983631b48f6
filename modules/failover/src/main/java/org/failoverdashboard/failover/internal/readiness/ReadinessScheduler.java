package org.failoverdashboard.failover.internal.readiness;

import static org.failoverdashboard.failover.internal.readiness.ReadinessMonitor.clusterId;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.fleet.FailoverQueue;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Decides when each cluster is checked, and starts those checks in the background. */
@SingletonBean
public final class ReadinessScheduler {
  /** The interval between batches of clusters. */
  public static final Duration TICK_INTERVAL = Duration.ofMillis(500);

  private static final int TICKS_PER_CYCLE = 60;

  /** The most new or changed clusters added to one batch. */
  private static final int MAX_RECHECKS_PER_TICK = 5;

  /** The interval of the checks while a dependent is expected to reconnect. */
  private static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(10);

  private final ReadinessMonitor monitor;
  private final MonitoringService monitoring;
  private final ThreadFactory threads;
  private final Time time;
  private final RoundRobinBatcher batcher = new RoundRobinBatcher(TICKS_PER_CYCLE);

  /** Single-node clusters cannot fail over, so they are checked less often. */
  private final RoundRobinBatcher singleNodeBatcher = new RoundRobinBatcher(TICKS_PER_CYCLE * 10);

  private final Set<ClusterId> runningChecks = ConcurrentHashMap.newKeySet();

  @Inject
  ReadinessScheduler(
      ReadinessMonitor monitor, MonitoringService monitoring, ThreadFactory threads, Time time) {
    this.monitor = monitor;
    this.monitoring = monitoring;
    this.threads = threads;
    this.time = time;
  }

  /** Starts the checks of the next batch and of new or changed clusters, without waiting. */
  public void checkDueClusters() {
    List<ClusterObserved> clusters = monitoring.all();
    // The first clusters of a lost region must not slow down the failovers of the last.
    int rechecks = FailoverQueue.isBusy(clusters, time.nanoTime()) ? 0 : MAX_RECHECKS_PER_TICK;
    monitor.track(clusters);
    Map<Boolean, List<ClusterObserved>> bySingleNode =
        clusters.stream().collect(Collectors.partitioningBy(ReadinessMonitor::isSingleNode));
    Map<ClusterId, ClusterObserved> dueClusters = new LinkedHashMap<>();
    Stream.of(
            clusters.stream().filter(this::needsRecheck).limit(rechecks).toList(),
            batcher.next(bySingleNode.getOrDefault(false, List.of()), ReadinessMonitor::clusterId),
            singleNodeBatcher.next(
                bySingleNode.getOrDefault(true, List.of()), ReadinessMonitor::clusterId))
        .flatMap(List::stream)
        .filter(ReadinessMonitor::canBeChecked)
        .forEach(observed -> dueClusters.put(clusterId(observed), observed));
    dueClusters.values().forEach(this::startCheck);
  }

  private boolean needsRecheck(ClusterObserved observed) {
    return !runningChecks.contains(clusterId(observed))
        && ReadinessMonitor.canBeChecked(observed)
        && monitor.currentResult(observed).filter(last -> !isDueEarly(observed, last)).isEmpty();
  }

  private boolean isDueEarly(ClusterObserved observed, ReadinessCache.Entry last) {
    return (!last.isNewerThan(RECONNECT_INTERVAL, time) && monitor.awaitsDependent(observed))
        || (!last.isNewerThan(ReadinessMonitor.FRESH_RESULT_AGE, time)
            && (last.hasUnconfirmedBlocker() || monitor.canResolveOwnership(observed)));
  }

  private void startCheck(ClusterObserved observed) {
    if (!runningChecks.add(clusterId(observed))) {
      return;
    }
    Thread thread =
        threads.newThread(() -> {
          try {
            monitor.checkAndMaintain(observed);
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
          } finally {
            runningChecks.remove(clusterId(observed));
          }
        });
    thread.setName("readiness-" + observed.observations().cluster().name());
    thread.start();
  }
}
