package org.failoverdashboard.core.supervise.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.core.domain.FleetView;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Caches the view of all clusters that routine decisions share. During a region failure, rebuilding
 * it for each decision would be too expensive. A failover never starts from a cached view.
 */
final class FleetLooks {
  /** The cache lifetime grows with the fleet, which keeps the CPU share constant. */
  private static final int CLUSTERS_A_MILLISECOND = 20;

  /**
   * One view of the fleet.
   *
   * @param storm the circuit breaker's result for this view
   * @param suspected the number of suspected primaries
   * @param lostTogether cached results per pair of regions
   */
  record Look(
      FleetView fleet,
      @Nullable Storm storm,
      long suspected,
      Map<List<String>, Boolean> lostTogether,
      long untilNanos) {
    Look in(@Nullable Storm now) {
      return new Look(fleet, now, suspected, lostTogether, untilNanos);
    }

    boolean areLostTogether(String region, @Nullable String other) {
      return other != null
          && lostTogether.computeIfAbsent(
              List.of(region, other), _ -> fleet.areLostTogether(region, other));
    }
  }

  private final ClusterWatches watches;
  private final FleetBrake brake;
  private final Time time;
  private volatile @Nullable Look last;

  FleetLooks(ClusterWatches watches, FleetBrake brake, Time time) {
    this.watches = watches;
    this.brake = brake;
    this.time = time;
  }

  /** Returns the cached view with the current circuit breaker state. */
  Look shared() {
    Look look = last;
    return look != null && time.nanoTime() - look.untilNanos() < 0
        ? look.in(brake.storm().orElse(null))
        : fresh();
  }

  Look fresh() {
    List<ClusterObserved> all = watches.all();
    long suspected =
        all.stream().filter(seen -> seen.diagnosis().kind() == Kind.PRIMARY_SUSPECTED).count();
    FleetView fleet = brake.view(all);
    Storm storm = brake.look(all);
    long serves = Duration.ofMillis(all.size() / CLUSTERS_A_MILLISECOND).toNanos();
    Look look =
        new Look(fleet, storm, suspected, new ConcurrentHashMap<>(), time.nanoTime() + serves);
    last = look;
    return look;
  }
}
