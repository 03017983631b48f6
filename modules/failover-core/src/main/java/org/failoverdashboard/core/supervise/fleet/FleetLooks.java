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
 * Looks at all clusters at once, for the decision about one. While a region is lost, many clusters
 * are decided on many times a second, and a look diagnoses all of them. So routine decisions share
 * a look; no failover begins on a shared one.
 */
final class FleetLooks {
  /**
   * One look serves for a millisecond for every so many clusters, so that looking takes about the
   * same share of a core in every fleet.
   */
  private static final int CLUSTERS_A_MILLISECOND = 20;

  /**
   * One look at the whole fleet, which the brake has taken in.
   *
   * @param storm what the brake made of it: another thread may tell it of an older look next
   * @param suspected how many primaries are
   * @param lostTogether of the pairs of regions that were asked about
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

  /** With the storm as it is now: an operator may have released the brake since. */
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
