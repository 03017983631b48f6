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
  private static final Duration ASKED = Duration.ofMillis(500);

  /** The time within which a running node responds to a due probe. */
  private static final Duration ANSWER = Duration.ofMillis(250);

  /** A node that failed up to this long before the first primary belongs to the same outage. */
  private static final Duration TOGETHER = Duration.ofSeconds(10);

  /** One in this many failed primaries may be in another place. */
  private static final int STRAYS = 10;

  private static final int NAMED = 3;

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
    private int answering;
    private int fallen;
    private int overdue;
    private int unasked;

    boolean dark(boolean asked) {
      return fallen > answering || (asked && answering == 0 && overdue > 0);
    }

    boolean heard() {
      return answering + fallen + overdue + unasked > 0;
    }
  }

  public static RegionOutageDetector of(
      List<ClusterObserved> clusters, Collection<Region> regions) {
    return new RegionOutageDetector(
        clusters, regions.stream().collect(toMap(Region::code, Region::failureDomain)));
  }

  /** Returns a copy in which the given nodes failed and all others have been probed since. */
  public RegionOutageDetector without(Predicate<Node> lost, long nowNanos) {
    long at = nowNanos - TOGETHER.toNanos();
    return new RegionOutageDetector(
        clusters.stream().map(seen -> without(seen, lost, at)).toList(), failureDomains);
  }

  private static ClusterObserved without(ClusterObserved seen, Predicate<Node> lost, long at) {
    if (seen.observations().cluster().nodes().stream().noneMatch(lost)) {
      return seen;
    }
    ClusterObservations left =
        new ClusterObservations(
            seen.observations().cluster(),
            seen.observations().nodes().stream()
                .map(node -> lost.test(node.node()) ? node.lost(at) : node)
                .toList());
    return left.primary()
        .map(NodeObservations::node)
        .filter(lost)
        .map(primary -> new Diagnosis(Kind.PRIMARY_DEAD, primary.id(), "supposed"))
        .map(dead -> new ClusterObserved(left, dead))
        .orElseGet(() -> new ClusterObserved(left, seen.diagnosis()));
  }

  /** Whether the region has nodes and none of them responds. */
  public static boolean isRegionDown(@Nullable String region, List<ClusterObserved> fleet) {
    List<NodeObservations> there =
        fleet.stream()
            .flatMap(seen -> seen.observations().nodes().stream())
            .filter(node -> node.node().region().equals(region))
            .toList();
    return !there.isEmpty() && there.stream().noneMatch(RegionOutageDetector::isAlive);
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
    return clusters.stream().filter(seen -> !isSuspended(seen.observations())).toList();
  }

  private static boolean isSuspended(ClusterObservations seen) {
    return seen.cluster().paused()
        || seen.primary().filter(primary -> primary.node().maintenance()).isPresent();
  }

  Map<ClusterId, PrimaryFailure> losses(long nowNanos) {
    Map<ClusterId, PrimaryFailure> losses = new HashMap<>();
    for (ClusterObserved seen : activeClusters()) {
      if (seen.diagnosis().kind().primaryLost()) {
        NodeObservations primary = seen.observations().primary().orElse(null);
        losses.put(
            seen.observations().cluster().id(),
            primary == null
                ? new PrimaryFailure("", nowNanos)
                : new PrimaryFailure(
                    primary.node().region(), primary.unusableSince().orElse(nowNanos)));
      }
    }
    return losses;
  }

  /**
   * Describes why the failures do not look like the outage of one region or failure domain; empty
   * if they do.
   */
  Optional<String> unexplained(Collection<PrimaryFailure> together, long nowNanos) {
    return evidenceAgainstOutage(together, region -> region, nowNanos)
        .flatMap(region -> evidenceAgainstOutage(together, this::failureDomain, nowNanos));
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
      Collection<PrimaryFailure> together, UnaryOperator<String> placeOf, long nowNanos) {
    Map<String, Long> lost =
        together.stream()
            .collect(
                groupingBy(
                    primaryFailure -> placeOf.apply(primaryFailure.region()),
                    TreeMap::new,
                    counting()));
    Map.Entry<String, Long> most =
        lost.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(null);
    if (most == null) {
      return Optional.empty();
    }
    String place = most.getKey();
    if ((together.size() - most.getValue()) * STRAYS > together.size()) {
      return Optional.of("across several regions (" + names(lost) + ")");
    }
    long since =
        together.stream()
            .filter(primaryFailure -> placeOf.apply(primaryFailure.region()).equals(place))
            .mapToLong(PrimaryFailure::sinceNanos)
            .reduce((one, other) -> one - other < 0 ? one : other)
            .orElse(nowNanos);
    return Optional.ofNullable(isolationEvidence(place, placeOf, since, nowNanos))
        .map(why -> "in " + place + ", " + why);
  }

  /** Returns why this instance may be isolated; null if nothing suggests that. */
  private @Nullable String isolationEvidence(
      String place, UnaryOperator<String> placeOf, long since, long nowNanos) {
    Map<String, Tally> elsewhere = new LinkedHashMap<>();
    for (ClusterObserved seen : clusters) {
      Duration interval = seen.observations().cluster().policy().probeInterval();
      long due = nowNanos - interval.plus(ANSWER).toNanos();
      for (NodeObservations node : seen.observations().nodes()) {
        String there = placeOf.apply(node.node().region());
        if (!there.equals(place) && !node.node().maintenance()) {
          count(elsewhere.computeIfAbsent(there, key -> new Tally()), node, since, due);
        }
      }
    }
    elsewhere.values().removeIf(tally -> !tally.heard());
    if (elsewhere.isEmpty()) {
      return "and there is no node elsewhere to confirm a region outage";
    }
    boolean asked = nowNanos - since >= ASKED.toNanos();
    String dark =
        elsewhere.entrySet().stream()
            .filter(tally -> tally.getValue().dark(asked))
            .map(Map.Entry::getKey)
            .sorted()
            .findFirst()
            .orElse(null);
    if (dark != null) {
      return "and "
          + dark
          + " is not responding either, so this instance may have a network problem";
    }
    return clusters.stream()
        .filter(seen -> lives(seen, place, placeOf))
        .findFirst()
        .map(seen ->
            "but standbys elsewhere still reach the primary of "
                + seen.observations().cluster().name()
                + ", so this instance may have a network problem")
        .orElse(null);
  }

  /**
   * @param due a running node has responded again since this time
   */
  private static void count(Tally tally, NodeObservations node, long since, long due) {
    if (node.latest() == null) {
      return;
    }
    if (!isAlive(node)) {
      boolean together = node.unusableSince().orElse(since) - since + TOGETHER.toNanos() >= 0;
      tally.fallen += together ? 1 : 0;
    } else if (node.latest().atNanos() - since >= 0) {
      tally.answering++;
    } else if (node.latest().atNanos() - due <= 0) {
      tally.overdue++;
    } else {
      tally.unasked++;
    }
  }

  /** Whether a standby elsewhere heard from the primary well after this instance lost it. */
  private static boolean lives(ClusterObserved seen, String place, UnaryOperator<String> placeOf) {
    NodeObservations primary = seen.observations().primary().orElse(null);
    if (seen.diagnosis().kind() != Kind.PRIMARY_UNREACHABLE
        || primary == null
        || !placeOf.apply(primary.node().region()).equals(place)) {
      return false;
    }
    long limit = seen.observations().cluster().policy().silenceLimit().toNanos();
    long lost = primary.unusableSince().orElse(0);
    return primary.unusableSince().isPresent()
        && seen.observations().others().stream()
            .filter(node -> !placeOf.apply(node.node().region()).equals(place))
            .anyMatch(
                node -> node.current().isPresent() && node.receivedMessageSince(lost + limit));
  }

  private static String names(Map<String, Long> places) {
    String named = places.keySet().stream().limit(NAMED).collect(Collectors.joining(", "));
    return places.size() > NAMED ? named + " and " + (places.size() - NAMED) + " more" : named;
  }
}
