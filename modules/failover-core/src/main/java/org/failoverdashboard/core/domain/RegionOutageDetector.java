package org.failoverdashboard.core.domain;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind.Meaning;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a region outage from a network problem of this instance when many clusters lose
 * their primaries at once.
 *
 * <p>A place is a region or a failure domain. An outage of one place explains the failures if:
 *
 * <ul>
 *   <li>the failed primaries are there, except for at most one in ten;
 *   <li>every other place responds, because two simultaneous outages look like an isolated
 *       instance;
 *   <li>no standby elsewhere has heard from one of those primaries since; and
 *   <li>there is another place to compare with.
 * </ul>
 *
 * <p>The place's share of the fleet is irrelevant, and the outage may be partial. With two places,
 * an outage looks the same as a partition, so each cluster's standbys, votes and policy decide as
 * usual. This class never declares a primary dead.
 *
 * @param failureDomains the failure domain of each region code
 */
public record RegionOutageDetector(
    List<ClusterObserved> clusters, Map<String, String> failureDomains) {
  /** The time after a failure by which frequently probed nodes have been probed again. */
  private static final Duration MIN_OBSERVATION_TIME = Duration.ofMillis(500);

  /** The time within which a running node responds to a due probe. */
  private static final Duration RESPONSE_GRACE = Duration.ofMillis(250);

  /** A node that failed up to this long before the first primary belongs to the same outage. */
  private static final Duration CONCURRENT_WINDOW = Duration.ofSeconds(10);

  /** One in this many failed primaries may be in another place. */
  private static final int OUTLIER_DIVISOR = 10;

  private static final int MAX_LISTED_NAMES = 3;

  /**
   * The failure of a cluster's primary.
   *
   * @param region the primary's region
   * @param sinceNanos when it became unavailable, on the monotonic clock
   */
  record PrimaryFailure(String region, long sinceNanos) {}

  /**
   * Counts the nodes of a place that responded, failed, are overdue or are not yet due for a probe.
   */
  private static final class Tally {
    private int respondingCount;
    private int failedCount;
    private int overdueCount;
    private int unprobedCount;

    boolean isUnreachable(boolean observedLongEnough) {
      return failedCount > respondingCount
          || (observedLongEnough && respondingCount == 0 && overdueCount > 0);
    }

    boolean hasObservations() {
      return respondingCount + failedCount + overdueCount + unprobedCount > 0;
    }
  }

  public static RegionOutageDetector of(
      List<ClusterObserved> clusters, Collection<Region> regions) {
    return new RegionOutageDetector(
        clusters, regions.stream().collect(toMap(Region::code, Region::failureDomain)));
  }

  /** Returns a copy in which the given nodes failed and all others have been probed since. */
  public RegionOutageDetector without(Predicate<Node> isLost, long nowNanos) {
    long failedAtNanos = nowNanos - CONCURRENT_WINDOW.toNanos();
    return new RegionOutageDetector(
        clusters.stream().map(observed -> withoutNodes(observed, isLost, failedAtNanos)).toList(),
        failureDomains);
  }

  private static ClusterObserved withoutNodes(
      ClusterObserved observed, Predicate<Node> isLost, long failedAtNanos) {
    if (observed.observations().cluster().nodes().stream().noneMatch(isLost)) {
      return observed;
    }
    ClusterObservations remainingObservations =
        new ClusterObservations(
            observed.observations().cluster(),
            observed.observations().nodes().stream()
                .map(node -> isLost.test(node.node()) ? node.lost(failedAtNanos) : node)
                .toList());
    return remainingObservations
        .primary()
        .map(NodeObservations::node)
        .filter(isLost)
        .map(primary -> new Diagnosis(Kind.PRIMARY_DEAD, primary.id(), "supposed"))
        .map(deadDiagnosis -> new ClusterObserved(remainingObservations, deadDiagnosis))
        .orElseGet(() -> new ClusterObserved(remainingObservations, observed.diagnosis()));
  }

  /** Whether the region has nodes and none of them responds. */
  public static boolean isRegionDown(@Nullable String region, List<ClusterObserved> clusters) {
    List<NodeObservations> regionNodes =
        clusters.stream()
            .flatMap(observed -> observed.observations().nodes().stream())
            .filter(node -> node.node().region().equals(region))
            .toList();
    return !regionNodes.isEmpty() && regionNodes.stream().noneMatch(RegionOutageDetector::isAlive);
  }

  private static boolean isAlive(NodeObservations node) {
    return node.current().isPresent()
        || node.failure().filter(it -> it.kind().meaning() == Meaning.ALIVE).isPresent();
  }

  /**
   * Returns the clusters that are not paused or in maintenance. A primary that is stopped on
   * purpose must not trip the circuit breaker for other clusters.
   */
  List<ClusterObserved> activeClusters() {
    return clusters.stream().filter(observed -> !isSuspended(observed.observations())).toList();
  }

  private static boolean isSuspended(ClusterObservations observations) {
    return observations.cluster().paused()
        || observations.primary().filter(primary -> primary.node().maintenance()).isPresent();
  }

  Map<ClusterId, PrimaryFailure> primaryFailures(long nowNanos) {
    Map<ClusterId, PrimaryFailure> failures = new HashMap<>();
    for (ClusterObserved observed : activeClusters()) {
      if (observed.diagnosis().kind().primaryLost()) {
        NodeObservations primary = observed.observations().primary().orElse(null);
        failures.put(
            observed.observations().cluster().id(),
            primary == null
                ? new PrimaryFailure("", nowNanos)
                : new PrimaryFailure(
                    primary.node().region(), primary.unusableSince().orElse(nowNanos)));
      }
    }
    return failures;
  }

  /**
   * Describes why the failures do not look like the outage of one region or failure domain; empty
   * if they do.
   */
  Optional<String> unexplainedReason(Collection<PrimaryFailure> failures, long nowNanos) {
    return evidenceAgainstOutage(failures, region -> region, nowNanos)
        .flatMap(region -> evidenceAgainstOutage(failures, this::failureDomain, nowNanos));
  }

  /** Whether both regions are down and share a failure domain. */
  public boolean areLostTogether(String region, @Nullable String other) {
    return other != null
        && failureDomain(region).equals(failureDomain(other))
        && isRegionDown(region, clusters)
        && isRegionDown(other, clusters);
  }

  private String failureDomain(String region) {
    return failureDomains.getOrDefault(region, region);
  }

  private Optional<String> evidenceAgainstOutage(
      Collection<PrimaryFailure> failures, UnaryOperator<String> locationOf, long nowNanos) {
    Map<String, Long> failureCounts =
        failures.stream()
            .collect(
                groupingBy(
                    primaryFailure -> locationOf.apply(primaryFailure.region()),
                    TreeMap::new,
                    counting()));
    Map.Entry<String, Long> worstLocation =
        failureCounts.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(null);
    if (worstLocation == null) {
      return Optional.empty();
    }
    String location = worstLocation.getKey();
    if ((failures.size() - worstLocation.getValue()) * OUTLIER_DIVISOR > failures.size()) {
      return Optional.of("across several regions (" + formatLocations(failureCounts) + ")");
    }
    long sinceNanos =
        failures.stream()
            .filter(primaryFailure -> locationOf.apply(primaryFailure.region()).equals(location))
            .mapToLong(PrimaryFailure::sinceNanos)
            .reduce((first, other) -> first - other < 0 ? first : other)
            .orElse(nowNanos);
    return Optional.ofNullable(isolationEvidence(location, locationOf, sinceNanos, nowNanos))
        .map(reason -> "in " + location + ", " + reason);
  }

  /** Returns why this instance may be isolated; null if nothing suggests that. */
  private @Nullable String isolationEvidence(
      String location, UnaryOperator<String> locationOf, long sinceNanos, long nowNanos) {
    Map<String, Tally> otherLocations = new LinkedHashMap<>();
    for (ClusterObserved observed : clusters) {
      Duration probeInterval = observed.observations().cluster().policy().probeInterval();
      long dueNanos = nowNanos - probeInterval.plus(RESPONSE_GRACE).toNanos();
      for (NodeObservations node : observed.observations().nodes()) {
        String nodeLocation = locationOf.apply(node.node().region());
        if (!nodeLocation.equals(location) && !node.node().maintenance()) {
          tallyNode(
              otherLocations.computeIfAbsent(nodeLocation, key -> new Tally()),
              node,
              sinceNanos,
              dueNanos);
        }
      }
    }
    otherLocations.values().removeIf(tally -> !tally.hasObservations());
    if (otherLocations.isEmpty()) {
      return "and there is no node elsewhere to confirm a region outage";
    }
    boolean observedLongEnough = nowNanos - sinceNanos >= MIN_OBSERVATION_TIME.toNanos();
    String unreachableLocationNames =
        otherLocations.entrySet().stream()
            .filter(tally -> tally.getValue().isUnreachable(observedLongEnough))
            .map(Map.Entry::getKey)
            .sorted()
            .findFirst()
            .orElse(null);
    if (unreachableLocationNames != null) {
      return "and "
          + unreachableLocationNames
          + " is not responding either, so this instance may have a network problem";
    }
    return clusters.stream()
        .filter(observed -> isPrimaryAlive(observed, location, locationOf))
        .findFirst()
        .map(observed ->
            "but standbys elsewhere still reach the primary of "
                + observed.observations().cluster().name()
                + ", so this instance may have a network problem")
        .orElse(null);
  }

  /**
   * @param dueNanos a running node has responded again since this time
   */
  private static void tallyNode(
      Tally tally, NodeObservations node, long sinceNanos, long dueNanos) {
    if (node.latest() == null) {
      return;
    }
    if (!isAlive(node)) {
      boolean failedConcurrently =
          node.unusableSince().orElse(sinceNanos) - sinceNanos + CONCURRENT_WINDOW.toNanos() >= 0;
      tally.failedCount += failedConcurrently ? 1 : 0;
    } else if (node.latest().atNanos() - sinceNanos >= 0) {
      tally.respondingCount++;
    } else if (node.latest().atNanos() - dueNanos <= 0) {
      tally.overdueCount++;
    } else {
      tally.unprobedCount++;
    }
  }

  /** Whether a standby elsewhere heard from the primary well after this instance lost it. */
  private static boolean isPrimaryAlive(
      ClusterObserved observed, String location, UnaryOperator<String> locationOf) {
    NodeObservations primary = observed.observations().primary().orElse(null);
    if (observed.diagnosis().kind() != Kind.PRIMARY_UNREACHABLE
        || primary == null
        || !locationOf.apply(primary.node().region()).equals(location)) {
      return false;
    }
    long limitNanos = observed.observations().cluster().policy().silenceLimit().toNanos();
    long lostAtNanos = primary.unusableSince().orElse(0);
    return primary.unusableSince().isPresent()
        && observed.observations().others().stream()
            .filter(node -> !locationOf.apply(node.node().region()).equals(location))
            .anyMatch(node ->
                node.current().isPresent() && node.receivedMessageSince(lostAtNanos + limitNanos));
  }

  private static String formatLocations(Map<String, Long> failureCounts) {
    String listedNames =
        failureCounts.keySet().stream().limit(MAX_LISTED_NAMES).collect(Collectors.joining(", "));
    return failureCounts.size() > MAX_LISTED_NAMES
        ? listedNames + " and " + (failureCounts.size() - MAX_LISTED_NAMES) + " more"
        : listedNames;
  }
}
