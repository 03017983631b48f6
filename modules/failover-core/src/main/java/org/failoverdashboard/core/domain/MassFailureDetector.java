package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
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
    Failing asExplained() {
      return new Failing(loss, firstNanos, lastNanos, true);
    }
  }

  private final Limits limits;
  private final Map<ClusterId, Failing> recentFailures = new HashMap<>();
  private final Set<ClusterId> independentFailures = new HashSet<>();
  private @Nullable Long trippedSinceNanos;
  private String tripReason = "";
  private int lastActiveCount;

  public MassFailureDetector(Limits limits) {
    this.limits = limits;
  }

  /**
   * Updates the state from the clusters that are failing now.
   *
   * @return the mass failure, if the circuit breaker is tripped
   */
  public synchronized Optional<MassFailure> update(
      RegionOutageDetector outageDetector, long nowNanos) {
    Map<ClusterId, PrimaryFailure> primaryFailures = outageDetector.primaryFailures(nowNanos);
    independentFailures.retainAll(primaryFailures.keySet());
    recentFailures.keySet().retainAll(primaryFailures.keySet());
    recentFailures.values().removeIf(failing -> isExpired(failing, nowNanos));
    if (recentFailures.isEmpty()) {
      trippedSinceNanos = null;
    }
    // The check reads the whole fleet, so the failures of one region and second share its result.
    Map<String, Boolean> localFailures = new HashMap<>();
    Predicate<PrimaryFailure> isLocal =
        failure ->
            localFailures.computeIfAbsent(
                failure.region() + " " + Duration.ofNanos(failure.sinceNanos()).toSeconds(),
                _ -> outageDetector.unexplainedReason(List.of(failure), nowNanos).isEmpty());
    primaryFailures.forEach(
        (cluster, primaryFailure) -> recordFailure(cluster, primaryFailure, isLocal, nowNanos));
    lastActiveCount = outageDetector.activeClusters().size();
    boolean belowLimit = !exceedsLimit(recentFailures.size(), lastActiveCount);
    Optional<String> unexplainedReason =
        belowLimit
            ? Optional.empty()
            : outageDetector.unexplainedReason(primaryFailures(recentFailures.values()), nowNanos);
    if (!belowLimit && unexplainedReason.isEmpty()) {
      recentFailures.replaceAll((_, failing) -> failing.asExplained());
    }
    if (unexplainedReason.isEmpty()) {
      trippedSinceNanos = null;
    } else if (trippedSinceNanos == null) {
      trippedSinceNanos = nowNanos;
    }
    tripReason = unexplainedReason.orElse("");
    return massFailure(nowNanos);
  }

  private void recordFailure(
      ClusterId cluster,
      PrimaryFailure primaryFailure,
      Predicate<PrimaryFailure> isLocal,
      long nowNanos) {
    Failing previous = recentFailures.get(cluster);
    if (previous != null && !previous.loss().region().equals(primaryFailure.region())) {
      // The cluster was failed over, and its new primary has failed too.
      previous = null;
    }
    long first = previous == null ? nowNanos : previous.firstNanos();
    boolean explainedByOutage = previous != null && previous.explained();
    long failingNanos = nowNanos - first;
    boolean failedIndependently =
        failingNanos > limits.known().toNanos()
            || (failingNanos > limits.together().toNanos()
                && (explainedByOutage || isLocal.test(primaryFailure)));
    if (trippedSinceNanos == null && failedIndependently) {
      independentFailures.add(cluster);
    }
    if (independentFailures.contains(cluster)) {
      recentFailures.remove(cluster);
    } else {
      recentFailures.put(cluster, new Failing(primaryFailure, first, nowNanos, explainedByOutage));
    }
  }

  private boolean isExpired(Failing failing, long nowNanos) {
    return nowNanos - failing.lastNanos() > limits.together().toNanos();
  }

  private static Collection<PrimaryFailure> primaryFailures(Collection<Failing> failing) {
    return failing.stream().map(Failing::loss).toList();
  }

  /** Whether the circuit breaker is tripped, as of the last update. */
  public synchronized boolean isTripped() {
    return trippedSinceNanos != null;
  }

  /**
   * Returns the mass failure as of the last update; empty if the circuit breaker is not tripped.
   */
  public synchronized Optional<MassFailure> massFailure(long nowNanos) {
    return trippedSinceNanos == null
        ? Optional.empty()
        : Optional.of(
            new MassFailure(
                recentFailures.size(),
                lastActiveCount,
                Duration.ofNanos(nowNanos - trippedSinceNanos),
                tripReason));
  }

  /** Returns the clusters that a release would exclude. */
  public synchronized Set<ClusterId> blockedClusters() {
    return trippedSinceNanos == null ? Set.of() : Set.copyOf(recentFailures.keySet());
  }

  /** Predicts the result for a hypothetical fleet, without changing the circuit breaker. */
  public synchronized Optional<MassFailure> predict(
      RegionOutageDetector simulatedOutage, long nowNanos) {
    Map<ClusterId, PrimaryFailure> concurrentFailures =
        new HashMap<>(simulatedOutage.primaryFailures(nowNanos));
    concurrentFailures.keySet().removeAll(independentFailures);

    int activeCount = simulatedOutage.activeClusters().size();
    Long trippedNanos = trippedSinceNanos;
    if (!exceedsLimit(concurrentFailures.size(), activeCount)) {
      return Optional.empty();
    }
    Duration duration =
        trippedNanos == null ? Duration.ZERO : Duration.ofNanos(nowNanos - trippedNanos);
    return simulatedOutage
        .unexplainedReason(concurrentFailures.values(), nowNanos)
        .map(reason -> new MassFailure(concurrentFailures.size(), activeCount, duration, reason));
  }

  /**
   * Releases the circuit breaker and excludes the current failures. Has no effect unless it is
   * tripped.
   *
   * @return whether it was tripped
   */
  public synchronized boolean release() {
    if (trippedSinceNanos == null) {
      return false;
    }
    independentFailures.addAll(recentFailures.keySet());
    recentFailures.clear();
    trippedSinceNanos = null;
    return true;
  }

  private boolean exceedsLimit(int failedCount, int activeCount) {
    return failedCount >= limits.atLeast() && failedCount * limits.share() >= activeCount;
  }
}
