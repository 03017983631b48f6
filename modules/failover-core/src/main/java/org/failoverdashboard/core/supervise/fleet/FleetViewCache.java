package org.failoverdashboard.core.supervise.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.domain.RegionOutageDetector;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.jspecify.annotations.Nullable;

/**
 * Caches the view of all clusters that routine decisions share. During a region failure, rebuilding
 * it for each decision would be too expensive. A failover never starts from a cached view.
 */
final class FleetViewCache {
  /** The cache lifetime grows with the fleet, which keeps the CPU share constant. */
  private static final Duration LIFETIME_PER_STEP = Duration.ofMillis(5);

  private static final int CLUSTERS_PER_STEP = 20;

  /**
   * One view of the fleet.
   *
   * @param massFailure the circuit breaker's result for this view
   * @param suspected the number of suspected primaries
   * @param lostTogether cached results per pair of regions
   */
  record CachedFleetView(
      RegionOutageDetector fleet,
      @Nullable MassFailure massFailure,
      long suspected,
      Map<List<String>, Boolean> lostTogether,
      long untilNanos) {
    CachedFleetView withMassFailure(@Nullable MassFailure now) {
      return new CachedFleetView(fleet, now, suspected, lostTogether, untilNanos);
    }

    boolean areLostTogether(String region, @Nullable String other) {
      return other != null
          && lostTogether.computeIfAbsent(
              List.of(region, other), _ -> fleet.areLostTogether(region, other));
    }
  }

  private final MonitoringService monitoring;
  private final FailoverCircuitBreaker breaker;
  private final Time time;
  private volatile @Nullable CachedFleetView cachedView;

  FleetViewCache(MonitoringService monitoring, FailoverCircuitBreaker breaker, Time time) {
    this.monitoring = monitoring;
    this.breaker = breaker;
    this.time = time;
  }

  /** Returns the cached view with the current circuit breaker state. */
  CachedFleetView cachedView() {
    CachedFleetView cachedFleetView = cachedView;
    return cachedFleetView != null && time.nanoTime() - cachedFleetView.untilNanos() < 0
        ? cachedFleetView.withMassFailure(breaker.massFailure().orElse(null))
        : refreshView();
  }

  CachedFleetView refreshView() {
    List<ClusterObserved> clusters = monitoring.all();
    long suspectedCount =
        clusters.stream()
            .filter(observed -> observed.diagnosis().kind() == Kind.PRIMARY_SUSPECTED)
            .count();
    RegionOutageDetector outageDetector = breaker.outageDetector(clusters);
    MassFailure massFailure = breaker.evaluate(clusters);
    long ttlNanos = LIFETIME_PER_STEP.toNanos() * (clusters.size() / CLUSTERS_PER_STEP);
    CachedFleetView cachedFleetView =
        new CachedFleetView(
            outageDetector,
            massFailure,
            suspectedCount,
            new ConcurrentHashMap<>(),
            time.nanoTime() + ttlNanos);
    cachedView = cachedFleetView;
    return cachedFleetView;
  }
}
