package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.domain.RegionOutageDetector.PrimaryFailure;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/**
 * Detects mass failures and holds the state of the mass-failover circuit breaker. The breaker trips
 * when too many clusters fail at once and no region outage explains it. It blocks automatic
 * failovers until an operator releases it, a region outage explains the failures, or too few
 * clusters are still failing.
 *
 * <p>Only clusters that are failing now count. A cluster is excluded until it recovers if it was
 * failing at a release, or well before the others. That exclusion takes longer if no other region
 * confirms that the failure is local.
 *
 * <p>Times are on this instance's monotonic clock. Thread-safe.
 */
public final class MassFailureDetector {
  /**
   * The thresholds of the circuit breaker.
   *
   * @param share it trips when at least one in this many clusters fails
   * @param atLeast the minimum number of failing clusters; two in one region can easily fail
   *     together
   * @param together the window within which failures are simultaneous
   * @param known a cluster that has failed for this long without tripping the breaker is excluded
   */
  public record Limits(int share, int atLeast, Duration together, Duration known) {
    public static final Limits DEFAULT =
        new Limits(3, 3, Duration.ofSeconds(10), Duration.ofMinutes(1));
  }

  /**
   * @param explained whether a region outage has explained this failure
   */
  private record Failing(PrimaryFailure loss, long firstNanos, long lastNanos, boolean explained) {
    Failing explain() {
      return new Failing(loss, firstNanos, lastNanos, true);
    }
  }

  private final Limits limits;
  private final Map<ClusterId, Failing> lately = new HashMap<>();
  private final Set<ClusterId> apart = new HashSet<>();
  private @Nullable Long onSinceNanos;
  private String picture = "";
  private int lastWatched;

  public MassFailureDetector(Limits limits) {
    this.limits = limits;
  }

  /**
   * Updates the state from the clusters that are failing now.
   *
   * @return the mass failure, if the circuit breaker is tripped
   */
  public synchronized Optional<MassFailure> update(RegionOutageDetector fleet, long nowNanos) {
    Map<ClusterId, PrimaryFailure> losses = fleet.losses(nowNanos);
    apart.retainAll(losses.keySet());
    lately.keySet().retainAll(losses.keySet());
    lately.values().removeIf(failing -> longAgo(failing, nowNanos));
    if (lately.isEmpty()) {
      onSinceNanos = null;
    }
    losses.forEach(
        (cluster, primaryFailure) -> recordFailure(cluster, primaryFailure, fleet, nowNanos));
    lastWatched = fleet.activeClusters().size();
    boolean calm = !tooMany(lately.size(), lastWatched);
    Optional<String> unexplained =
        calm ? Optional.empty() : fleet.unexplained(lost(lately.values()), nowNanos);
    if (!calm && unexplained.isEmpty()) {
      lately.replaceAll((_, failing) -> failing.explain());
    }
    if (unexplained.isEmpty()) {
      onSinceNanos = null;
    } else if (onSinceNanos == null) {
      onSinceNanos = nowNanos;
    }
    picture = unexplained.orElse("");
    return massFailure(nowNanos);
  }

  private void recordFailure(
      ClusterId cluster, PrimaryFailure primaryFailure, RegionOutageDetector fleet, long nowNanos) {
    Failing before = lately.get(cluster);
    if (before != null && !before.loss().region().equals(primaryFailure.region())) {
      // The cluster was failed over, and its new primary has failed too.
      before = null;
    }
    long first = before == null ? nowNanos : before.firstNanos();
    boolean explained = before != null && before.explained();
    long failing = nowNanos - first;
    boolean apartFromOthers =
        failing > limits.known().toNanos()
            || (failing > limits.together().toNanos()
                && (explained || fleet.unexplained(List.of(primaryFailure), nowNanos).isEmpty()));
    if (onSinceNanos == null && apartFromOthers) {
      apart.add(cluster);
    }
    if (apart.contains(cluster)) {
      lately.remove(cluster);
    } else {
      lately.put(cluster, new Failing(primaryFailure, first, nowNanos, explained));
    }
  }

  private boolean longAgo(Failing failing, long nowNanos) {
    return nowNanos - failing.lastNanos() > limits.together().toNanos();
  }

  private static Collection<PrimaryFailure> lost(Collection<Failing> failing) {
    return failing.stream().map(Failing::loss).toList();
  }

  /** Whether the circuit breaker is tripped, as of the last update. */
  public synchronized boolean isTripped() {
    return onSinceNanos != null;
  }

  /**
   * Returns the mass failure as of the last update; empty if the circuit breaker is not tripped.
   */
  public synchronized Optional<MassFailure> massFailure(long nowNanos) {
    return onSinceNanos == null
        ? Optional.empty()
        : Optional.of(
            new MassFailure(
                lately.size(), lastWatched, Duration.ofNanos(nowNanos - onSinceNanos), picture));
  }

  /** Predicts the result for a hypothetical fleet, without changing the circuit breaker. */
  public synchronized Optional<MassFailure> predict(RegionOutageDetector supposed, long nowNanos) {
    Map<ClusterId, PrimaryFailure> together = new HashMap<>(supposed.losses(nowNanos));
    together.keySet().removeAll(apart);

    int watched = supposed.activeClusters().size();
    Long since = onSinceNanos;
    if (!tooMany(together.size(), watched)) {
      return Optional.empty();
    }
    Duration lasting = since == null ? Duration.ZERO : Duration.ofNanos(nowNanos - since);
    return supposed
        .unexplained(together.values(), nowNanos)
        .map(why -> new MassFailure(together.size(), watched, lasting, why));
  }

  /**
   * Releases the circuit breaker and excludes the current failures. Has no effect unless it is
   * tripped.
   *
   * @return whether it was tripped
   */
  public synchronized boolean release() {
    if (onSinceNanos == null) {
      return false;
    }
    apart.addAll(lately.keySet());
    lately.clear();
    onSinceNanos = null;
    return true;
  }

  private boolean tooMany(int together, int watched) {
    return together >= limits.atLeast() && together * limits.share() >= watched;
  }
}
