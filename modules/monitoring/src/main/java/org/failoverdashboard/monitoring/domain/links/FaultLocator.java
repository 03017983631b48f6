package org.failoverdashboard.monitoring.domain.links;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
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
import org.jspecify.annotations.Nullable;

/**
 * Finds the fewest locations that explain the abnormal paths. A healthy path rules out each
 * location that it tests. Of the others, the one that explains the most paths is chosen first.
 */
public final class FaultLocator {
  /** With this many bad samples to expect, finding almost none is not chance. */
  private static final int MIN_EXPECTED_BAD_SAMPLES = 5;

  /**
   * @param alternatives the locations that explain the same paths; one if the result is certain
   * @param worst the most informative of those paths; null if only bandwidth is lacking
   * @param limited the streams that lack bandwidth
   * @param delayed whether only delayed instances measured it
   */
  public record LocatedFault(
      FaultLocation location,
      List<FaultLocation> alternatives,
      @Nullable LinkStatistics worst,
      List<StreamThroughput> limited,
      boolean delayed,
      boolean ongoing) {}

  private sealed interface Symptom {
    Set<FaultLocation> suspects();

    LinkState state();

    boolean ongoing();
  }

  private record SlowPath(
      Set<FaultLocation> suspects, LinkStatistics statistics, boolean singleStream, boolean delayed)
      implements Symptom {
    @Override
    public LinkState state() {
      return statistics.state();
    }

    @Override
    public boolean ongoing() {
      return statistics.ongoing();
    }
  }

  private record LimitedStream(Set<FaultLocation> suspects, StreamThroughput stream)
      implements Symptom {
    @Override
    public LinkState state() {
      return stream.state();
    }

    @Override
    public boolean ongoing() {
      return stream.ongoing();
    }
  }

  private FaultLocator() {}

  /** See {@link org.failoverdashboard.monitoring.api.links.LinkHealth#faults}. */
  public static List<LocatedFault> locate(
      NetworkMeasurements network, Set<FaultLocation> reported) {
    List<Symptom> unexplained = symptoms(network, reported);
    boolean hasReference = network.all().stream().anyMatch(it -> it.state() == LinkState.HEALTHY);
    Map<FaultLocation, LocatedFault> faults = new LinkedHashMap<>();
    while (!unexplained.isEmpty()) {
      List<FaultLocation> best = bestSuspects(unexplained);
      List<Symptom> explained =
          unexplained.stream().filter(it -> !Collections.disjoint(it.suspects(), best)).toList();
      unexplained.removeAll(explained);
      List<SlowPath> paths = only(SlowPath.class, explained);
      List<StreamThroughput> limited =
          only(LimitedStream.class, explained).stream().map(LimitedStream::stream).toList();
      boolean delayed = limited.isEmpty() && paths.stream().allMatch(SlowPath::delayed);
      // A single stream may also be slow because of its standby's disk.
      boolean singleStream =
          explained.size() == 1 && paths.stream().allMatch(SlowPath::singleStream);
      FaultLocation chosen =
          (hasReference || delayed) && !singleStream ? choose(best) : FaultLocation.UNKNOWN;
      // The first measurements of a degraded region may have shown only its node.
      boolean widens =
          chosen.scope() == FaultScope.REGION
              && explained.stream()
                  .anyMatch(it -> it.state() == LinkState.DEGRADED && it.ongoing());
      FaultLocation location =
          widens ? chosen : best.stream().filter(reported::contains).findFirst().orElse(chosen);
      // The lag alerts report one standby that falls behind.
      boolean onlyLag = singleStream && paths.isEmpty() && location.equals(FaultLocation.UNKNOWN);
      if (!onlyLag && isDegradation(location, best, explained, reported.contains(location))) {
        faults.putIfAbsent(
            location,
            new LocatedFault(
                location,
                best,
                worst(paths),
                limited,
                delayed,
                explained.stream().anyMatch(Symptom::ongoing)));
      }
    }
    return List.copyOf(faults.values());
  }

  private static <T extends Symptom> List<T> only(Class<T> type, List<Symptom> symptoms) {
    return symptoms.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private static @Nullable LinkStatistics worst(List<SlowPath> paths) {
    return paths.stream()
        .map(SlowPath::statistics)
        .max(
            Comparator.comparing((LinkStatistics it) -> it.state() == LinkState.DEGRADED)
                .thenComparing(NetworkMeasurements.WORST_LAST))
        .orElse(null);
  }

  /** Whether a path is too good to share a fault that affects this share of the samples. */
  static boolean contradicts(LinkStatistics path, double badShare) {
    return path.state() == LinkState.HEALTHY
        && path.samples() * badShare >= MIN_EXPECTED_BAD_SAMPLES
        && path.badShare() < badShare / 4;
  }

  private static List<Symptom> symptoms(NetworkMeasurements network, Set<FaultLocation> reported) {
    List<Measurement> measurements = network.all();
    List<Symptom> symptoms = new ArrayList<>();
    Set<FaultLocation> limitedLinks = new HashSet<>();
    for (StreamThroughput stream : network.streams()) {
      if (stream.state().isAbnormal()) {
        limitedLinks.add(stream.link());
        symptoms.add(
            new LimitedStream(
                stream.locations().stream()
                    .filter(it -> network.mayLimit(it, stream))
                    .collect(Collectors.toSet()),
                stream));
      }
    }
    for (Measurement measurement : measurements) {
      boolean countedAbove =
          measurement.instance() == null
              && measurement.link().filter(limitedLinks::contains).isPresent();
      if (measurement.state().isAbnormal() && !countedAbove) {
        symptoms.add(
            new SlowPath(
                suspects(measurement, measurements, reported),
                measurement.statistics(),
                measurement.sharedNodes().size() == 2,
                measurement.delayed()));
      }
      measurement.outliers().stream()
          .filter(it -> !measurement.delayed() || reported.contains(it.node()))
          .filter(it ->
              !isRuledOut(
                  it.node(),
                  it.statistics().badShare(),
                  evidenceOnOutliers(measurement.to(), measurements)))
          .forEach(it ->
              symptoms.add(
                  new SlowPath(Set.of(it.node()), it.statistics(), false, measurement.delayed())));
    }
    symptoms.removeIf(it -> it.suspects().isEmpty());
    return symptoms;
  }

  /**
   * A delayed instance suspects itself. If its other paths rule that out, it can confirm a reported
   * fault, but not find a new one. That includes slow streams, whose servers may share its host.
   */
  private static Set<FaultLocation> suspects(
      Measurement slow, List<Measurement> measurements, Set<FaultLocation> reported) {
    Set<FaultLocation> suspects = slow.locations();
    suspects.removeIf(it -> isRuledOut(it, slow.statistics().badShare(), measurements));
    if (slow.delayed()) {
      List<FaultLocation> itself =
          suspects.stream().filter(it -> it.scope() == FaultScope.INSTANCE).toList();
      suspects.retainAll(itself.isEmpty() ? reported : itself);
    }
    return suspects;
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
      FaultLocation location, List<FaultLocation> suspects, List<Symptom> paths, boolean reported) {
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
