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
 * The fleet as one observer sees it, by place: tells a region that is lost from an observer that
 * has gone blind, when many clusters lose their primaries together.
 *
 * <p>A place is a region, or else a failure domain. Its loss explains what fails when
 *
 * <ul>
 *   <li>the primaries stood there: of many clusters, one in ten may fail elsewhere by itself;
 *   <li>each other place answers: an observer that is cut off loses others as well, and two places
 *       that are lost at once look just like that;
 *   <li>no standby elsewhere has heard one of those primaries since: they would live, and only the
 *       way from here to them would be broken;
 *   <li>there is another place: where the whole fleet stands in one, nobody can testify.
 * </ul>
 *
 * <p>How much of the fleet stands in the place does not matter, nor whether all of the place is
 * gone. Seen from one of two places, the loss of the other looks like that of the way there: then
 * each cluster's own standbys, votes and policy decide, as they do when it fails alone. Nothing
 * here says that a primary is dead.
 *
 * @param failureDomains of each region by its code
 */
public record FleetView(List<ClusterObserved> clusters, Map<String, String> failureDomains) {
  /** So long after the begin of the loss whoever is asked often has been asked again. */
  private static final Duration ASKED = Duration.ofMillis(500);

  /** So long after it was to be asked again whoever lives has answered. */
  private static final Duration ANSWER = Duration.ofMillis(250);

  /** What fell silent so shortly before the first primary fell with it. */
  private static final Duration TOGETHER = Duration.ofSeconds(10);

  /** One in so many may fail elsewhere. */
  private static final int STRAYS = 10;

  private static final int NAMED = 3;

  /**
   * A cluster that has lost its primary.
   *
   * @param region where the primary stands
   * @param sinceNanos when it stopped being usable, by the monotonic clock
   */
  record Loss(String region, long sinceNanos) {}

  /**
   * How many servers of a place have answered since, fell silent, owe an answer, or were not to be
   * asked again yet.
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

  public static FleetView of(List<ClusterObserved> clusters, Collection<Region> regions) {
    return new FleetView(
        clusters, regions.stream().collect(toMap(Region::code, Region::failureDomain)));
  }

  /** This view, had these nodes gone so long ago that everybody else has been asked since. */
  public FleetView without(Predicate<Node> lost, long nowNanos) {
    long at = nowNanos - TOGETHER.toNanos();
    return new FleetView(
        clusters.stream().map(seen -> without(seen, lost, at)).toList(), failureDomains);
  }

  private static ClusterObserved without(ClusterObserved seen, Predicate<Node> lost, long at) {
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

  /** True when servers stand in a region, and none of them answers any more. */
  public static boolean isDark(@Nullable String region, List<ClusterObserved> fleet) {
    List<NodeObservations> there =
        fleet.stream()
            .flatMap(seen -> seen.observations().nodes().stream())
            .filter(node -> node.node().region().equals(region))
            .toList();
    return !there.isEmpty() && there.stream().noneMatch(FleetView::isAlive);
  }

  private static boolean isAlive(NodeObservations node) {
    return node.current().isPresent()
        || node.failure().filter(it -> it.kind().meaning() == Meaning.ALIVE).isPresent();
  }

  /**
   * Those that would be failed over. Who works on a primary stops it on purpose: as a sign of a
   * storm it would keep others from being failed over.
   */
  List<ClusterObserved> guarded() {
    return clusters.stream().filter(seen -> !isWorkedOn(seen.observations())).toList();
  }

  private static boolean isWorkedOn(ClusterObservations seen) {
    return seen.cluster().paused()
        || seen.primary().filter(primary -> primary.node().maintenance()).isPresent();
  }

  Map<ClusterId, Loss> losses(long nowNanos) {
    Map<ClusterId, Loss> losses = new HashMap<>();
    for (ClusterObserved seen : guarded()) {
      if (seen.diagnosis().kind().lost()) {
        NodeObservations primary = seen.observations().primary().orElse(null);
        losses.put(
            seen.observations().cluster().id(),
            primary == null
                ? new Loss("", nowNanos)
                : new Loss(primary.node().region(), primary.unusableSince().orElse(nowNanos)));
      }
    }
    return losses;
  }

  /**
   * Where these clusters failed together, and what speaks against the loss of a region; empty when
   * a region or failure domain is lost.
   */
  Optional<String> unexplained(Collection<Loss> together, long nowNanos) {
    return against(together, region -> region, nowNanos)
        .flatMap(region -> against(together, this::failureDomain, nowNanos));
  }

  /** True when two regions, of which the inventory says that they may fail together, are dark. */
  public boolean areLostTogether(String region, @Nullable String other) {
    return other != null
        && failureDomain(region).equals(failureDomain(other))
        && isDark(region, clusters)
        && isDark(other, clusters);
  }

  private String failureDomain(String region) {
    return failureDomains.getOrDefault(region, region);
  }

  private Optional<String> against(
      Collection<Loss> together, UnaryOperator<String> placeOf, long nowNanos) {
    Map<String, Long> lost =
        together.stream()
            .collect(groupingBy(loss -> placeOf.apply(loss.region()), TreeMap::new, counting()));
    Map.Entry<String, Long> most =
        lost.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(null);
    if (most == null) {
      return Optional.empty();
    }
    String place = most.getKey();
    if ((together.size() - most.getValue()) * STRAYS > together.size()) {
      return Optional.of("all over the world (" + names(lost) + ")");
    }
    long since =
        together.stream()
            .filter(loss -> placeOf.apply(loss.region()).equals(place))
            .mapToLong(Loss::sinceNanos)
            .reduce((one, other) -> one - other < 0 ? one : other)
            .orElse(nowNanos);
    return Optional.ofNullable(blind(place, placeOf, since, nowNanos))
        .map(why -> "in " + place + ", " + why);
  }

  /** What makes this observer doubt its own eyes; null when nothing does. */
  private @Nullable String blind(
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
      return "and no server elsewhere could testify";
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
      return "and " + dark + " does not answer either, as if this observer had gone blind";
    }
    return clusters.stream()
        .filter(seen -> lives(seen, place, placeOf))
        .findFirst()
        .map(seen ->
            "yet standbys elsewhere hear the primary of "
                + seen.observations().cluster().name()
                + ", as if this observer had gone blind")
        .orElse(null);
  }

  /**
   * @param due whoever lives has answered another time since then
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

  /** Whether a primary there was heard elsewhere when this observer had lost it for a while. */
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
            .anyMatch(node -> node.current().isPresent() && node.heardSince(lost + limit));
  }

  private static String names(Map<String, Long> places) {
    String named = places.keySet().stream().limit(NAMED).collect(Collectors.joining(", "));
    return places.size() > NAMED ? named + " and " + (places.size() - NAMED) + " more" : named;
  }
}
