package org.failoverdashboard.monitoring.domain.links;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.FaultScope;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;

/**
 * Finds the fewest locations that explain the abnormal paths. A healthy path rules out each
 * location that it tests. Of the others, the one that explains the most paths is chosen first.
 */
public final class FaultLocator {
  /** With this many bad samples to expect, finding almost none is not chance. */
  private static final int MIN_EXPECTED_BAD_SAMPLES = 5;

  /**
   * @param alternatives the locations that explain the same paths; one if the result is certain
   * @param worst the most informative of those paths
   */
  public record LocatedFault(
      FaultLocation location,
      List<FaultLocation> alternatives,
      LinkStatistics worst,
      boolean ongoing) {}

  private record Symptom(
      Set<FaultLocation> suspects, LinkStatistics statistics, boolean singleStream) {}

  private FaultLocator() {}

  /** See {@link org.failoverdashboard.monitoring.api.links.LinkHealth#faults}. */
  public static List<LocatedFault> locate(
      NetworkMeasurements network, Set<FaultLocation> reported) {
    List<Symptom> unexplained = symptoms(network.all());
    boolean hasReference = network.all().stream().anyMatch(it -> it.state() == LinkState.HEALTHY);
    Map<FaultLocation, LocatedFault> faults = new LinkedHashMap<>();
    while (!unexplained.isEmpty()) {
      List<FaultLocation> best = bestSuspects(unexplained);
      List<Symptom> explained =
          unexplained.stream().filter(it -> !Collections.disjoint(it.suspects(), best)).toList();
      unexplained.removeAll(explained);
      // A single stream may also be slow because of its standby's disk.
      boolean locatable =
          hasReference && !(explained.size() == 1 && explained.getFirst().singleStream());
      FaultLocation location =
          best.stream()
              .filter(reported::contains)
              .findFirst()
              .orElse(locatable ? choose(best) : FaultLocation.UNKNOWN);
      List<LinkStatistics> paths = explained.stream().map(Symptom::statistics).toList();
      if (isDegradation(location, best, paths, reported.contains(location))) {
        LinkStatistics worst =
            Collections.max(
                paths,
                Comparator.comparing((LinkStatistics it) -> it.state() == LinkState.DEGRADED)
                    .thenComparing(NetworkMeasurements.WORST_LAST));
        faults.putIfAbsent(
            location,
            new LocatedFault(
                location, best, worst, paths.stream().anyMatch(LinkStatistics::ongoing)));
      }
    }
    return List.copyOf(faults.values());
  }

  /** Whether a path is too good to share a fault that affects this share of the samples. */
  static boolean contradicts(LinkStatistics path, double badShare) {
    return path.state() == LinkState.HEALTHY
        && path.samples() * badShare >= MIN_EXPECTED_BAD_SAMPLES
        && path.badShare() < badShare / 4;
  }

  private static List<Symptom> symptoms(List<Measurement> measurements) {
    List<Symptom> symptoms = new ArrayList<>();

    for (Measurement measurement : measurements) {
      if (measurement.state().isAbnormal()) {
        Set<FaultLocation> suspects = measurement.locations();
        suspects.removeIf(it -> isRuledOut(it, measurement.statistics().badShare(), measurements));
        symptoms.add(
            new Symptom(suspects, measurement.statistics(), measurement.sharedNodes().size() == 2));
      }
      measurement.outliers().stream()
          .filter(it ->
              !isRuledOut(
                  it.node(),
                  it.statistics().badShare(),
                  evidenceOnOutliers(measurement.to(), measurements)))
          .forEach(it -> symptoms.add(new Symptom(Set.of(it.node()), it.statistics(), false)));
    }
    symptoms.removeIf(it -> it.suspects().isEmpty());
    return symptoms;
  }

  /** If its region's links are healthy, a node may lose only the packets that leave the region. */
  private static List<Measurement> evidenceOnOutliers(
      String region, List<Measurement> measurements) {
    List<Measurement> remote =
        measurements.stream().filter(it -> it.tests(FaultLocation.region(region))).toList();
    return remote.stream().anyMatch(it -> it.state().isAbnormal()) ? measurements : remote;
  }

  /** With light loss, one path can be healthy by chance. It must outweigh the abnormal paths. */
  private static boolean isRuledOut(
      FaultLocation suspect, double badShare, List<Measurement> measurements) {
    List<LinkStatistics> paths =
        measurements.stream().filter(it -> it.tests(suspect)).map(Measurement::statistics).toList();
    long abnormal = paths.stream().filter(it -> it.state().isAbnormal()).count();
    int healthySamples =
        paths.stream()
            .filter(it -> contradicts(it, badShare))
            .mapToInt(LinkStatistics::samples)
            .sum();
    return healthySamples * badShare >= MIN_EXPECTED_BAD_SAMPLES * Math.max(1, abnormal);
  }

  /** Returns the suspect of the most symptoms, and its equally good rivals for any of them. */
  private static List<FaultLocation> bestSuspects(List<Symptom> symptoms) {
    Map<FaultLocation, Long> counts =
        symptoms.stream()
            .flatMap(it -> it.suspects().stream())
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    long most = Collections.max(counts.values());
    List<FaultLocation> tied =
        counts.entrySet().stream()
            .filter(it -> it.getValue() == most)
            .map(Map.Entry::getKey)
            .sorted(Comparator.comparing(FaultLocation::scope).thenComparing(FaultLocation::label))
            .toList();
    Set<FaultLocation> rivals =
        symptoms.stream()
            .map(Symptom::suspects)
            .filter(it -> it.contains(tied.getFirst()))
            .flatMap(Set::stream)
            .collect(Collectors.toSet());
    return tied.stream().filter(rivals::contains).toList();
  }

  /** Names the one location that is degraded whichever of the suspects is the cause. */
  private static FaultLocation choose(List<FaultLocation> suspects) {
    FaultLocation first = suspects.getFirst();
    // A region and its only node.
    if (suspects.stream().allMatch(it -> it.regions().equals(first.regions()))) {
      return first;
    }
    // A link and its ends.
    return suspects.stream()
        .filter(it -> it.scope() == FaultScope.LINK)
        .filter(link ->
            suspects.stream()
                .allMatch(
                    it -> !it.regions().isEmpty() && link.regions().containsAll(it.regions())))
        .findFirst()
        .orElse(FaultLocation.UNKNOWN);
  }

  /** A node or region that does not respond at all has an outage, which other alerts report. */
  private static boolean isDegradation(
      FaultLocation location,
      List<FaultLocation> suspects,
      List<LinkStatistics> paths,
      boolean reported) {
    boolean endsRespond =
        suspects.size() == 1
            && (location.scope() == FaultScope.LINK || location.scope() == FaultScope.INSTANCE);
    return paths.stream()
        .anyMatch(it ->
            switch (it.state()) {
              case DEGRADED -> true;
              case UNSTABLE -> reported;
              case UNREACHABLE -> endsRespond;
              case UNKNOWN, HEALTHY -> false;
            });
  }
}
