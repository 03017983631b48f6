package org.failoverdashboard.failover.internal.readiness;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.readiness.HostFacts;
import org.failoverdashboard.core.readiness.OwnershipResolver;
import org.failoverdashboard.core.readiness.RecoveryChecks;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Holds the last readiness check of each cluster. An older check never replaces a newer one. */
final class ReadinessCache {
  /**
   * A check, with everything that it was based on.
   *
   * @param unavailable the nodes that were unavailable
   * @param problems see {@link RecoveryChecks#observedProblems}
   * @param healthy whether the cluster was healthy before and after the check
   * @param reported the findings already recorded as events
   */
  record Entry(
      Cluster cluster,
      Set<NodeId> unavailable,
      List<String> problems,
      boolean healthy,
      ReadinessInputs inputs,
      HostFacts hosts,
      List<ReplayBacklog> backlogs,
      OwnershipResolver ownership,
      Readiness readiness,
      List<Finding> reported) {

    /** What was found in the middle of a switchover, say, is wrong once that is undone. */
    boolean isOutdated(ClusterObserved observed, ReadinessInputs now, HostFacts hostsNow) {
      return !now.clientProblems().equals(inputs.clientProblems())
          || !now.archiveGaps().equals(inputs.archiveGaps())
          || !now.safeguards().equals(inputs.safeguards())
          || !now.dependents().hasSameFindings(inputs.dependents())
          || !hostsNow.equals(hosts)
          || !cluster.equals(observed.observations().cluster())
          || ReplayBacklog.haveChanged(now.nodeViews(), backlogs)
          || hasNodeReturned(observed)
          || !problems.equals(RecoveryChecks.observedProblems(observed.observations()))
          || (!healthy && observed.diagnosis().kind() == Diagnosis.Kind.HEALTHY);
    }

    boolean hasNodeReturned(ClusterObserved observed) {
      return !ServerInspector.unavailableNodes(observed).containsAll(unavailable);
    }

    /**
     * A blocker that only one check has found may be brief, such as a superuser's query. An
     * evacuation would end its retries before the next periodic check. An unhealthy cluster is
     * checked again when it recovers.
     */
    boolean hasUnconfirmedBlocker() {
      return healthy
          && readiness.findings().stream()
              .anyMatch(it ->
                  it.severity().forbidsSwitchover() && reported.stream().noneMatch(it::sameAs));
    }

    boolean isNewerThan(Duration age, Time time) {
      return time.nanoTime() - readiness.askedNanos() < age.toNanos();
    }
  }

  private final Map<ClusterId, Entry> entries = new ConcurrentHashMap<>();
  private final AtomicLong inspections = new AtomicLong();

  /** The number of each cluster's last stored inspection or invalidation. */
  private final Map<ClusterId, Long> newestInspections = new ConcurrentHashMap<>();

  Optional<Entry> get(ClusterId cluster) {
    return Optional.ofNullable(entries.get(cluster));
  }

  List<Readiness> all() {
    return entries.values().stream().map(Entry::readiness).toList();
  }

  /** Numbers the inspections in the order of their start. */
  long nextInspection() {
    return inspections.incrementAndGet();
  }

  /** Replaces the entry unless a later inspection or an invalidation came first. */
  Optional<Entry> update(
      ClusterId cluster, long inspection, Function<@Nullable Entry, @Nullable Entry> next) {
    return Optional.ofNullable(
        entries.compute(
            cluster,
            (id, before) ->
                newestInspections.merge(id, inspection, Math::max) > inspection
                    ? before
                    : next.apply(before)));
  }

  void invalidate(ClusterId cluster) {
    update(cluster, nextInspection(), _ -> null);
  }

  void retain(Set<ClusterId> clusters) {
    entries.keySet().retainAll(clusters);
    newestInspections.keySet().retainAll(clusters);
  }
}
