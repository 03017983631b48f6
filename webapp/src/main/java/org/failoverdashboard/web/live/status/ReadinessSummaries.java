package org.failoverdashboard.web.live.status;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.failover.api.PredictionService;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Caches the readiness of each cluster for the overview, so that a request runs no predictions. */
@ApplicationScoped
public class ReadinessSummaries {
  /** A ready cluster is reassessed every five seconds, as on the cluster page. */
  private final RoundRobinBatcher batcher = new RoundRobinBatcher(5);

  private final Map<ClusterId, ClusterStatus.Ready> summaries = new ConcurrentHashMap<>();

  @Inject private ReadinessService readinessService;
  @Inject private PredictionService predictions;

  /** Returns the cached summary; null before the first check. */
  public ClusterStatus.@Nullable Ready of(ClusterId cluster) {
    return summaries.get(cluster);
  }

  /**
   * Returns the clusters to reassess in this second, and forgets deleted ones. An outage needs no
   * assessment.
   */
  public List<ClusterView> due(List<ClusterView> views) {
    summaries.keySet().retainAll(views.stream().map(ClusterView::id).collect(Collectors.toSet()));
    Set<ClusterId> batch = Set.copyOf(batcher.next(summaries.keySet()));
    return views.stream()
        .filter(view -> view.diagnosis().kind().acceptsWrites())
        .filter(view -> batch.contains(view.id()) || !wasReady(view.id()))
        .toList();
  }

  private boolean wasReady(ClusterId cluster) {
    ClusterStatus.Ready summary = summaries.get(cluster);
    return summary != null && summary.now();
  }

  /**
   * Reassesses a cluster.
   *
   * @param onChange runs under a lock, so that changes arrive in order; it must not block
   */
  public void refresh(ClusterId cluster, Consumer<ClusterStatus.Ready> onChange) {
    summaries.compute(
        cluster,
        (_, before) -> {
          Optional<ClusterStatus.Ready> changedSummary =
              readinessService
                  .latest(cluster)
                  .map(readiness -> ClusterStatus.Ready.of(readiness, predictions.isReady(cluster)))
                  .filter(now -> !now.equals(before));
          changedSummary.ifPresent(onChange);
          return changedSummary.orElse(before);
        });
  }
}
