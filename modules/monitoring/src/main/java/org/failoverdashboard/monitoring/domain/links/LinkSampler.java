package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.LinkState;
import org.failoverdashboard.monitoring.api.links.LinkStatistics;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.domain.links.ClusterSampler.PathSamples;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.jspecify.annotations.Nullable;

/** Turns this instance's probe results into measurements of the network. Thread-safe. */
public final class LinkSampler {
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /** A probe within one region, including its query, is faster than this. */
  private static final double SAME_REGION_MS = 10;

  /** The result of an interval. */
  public record Report(
      List<Measurement> measurements,
      Map<ClusterId, CommitLatency> commits,
      Map<String, Baseline> baselines) {
    public static final Report EMPTY = new Report(List.of(), Map.of(), Map.of());
  }

  private final String instance;
  private final @Nullable String region;
  private final Map<ClusterId, ClusterSampler> clusters = new ConcurrentHashMap<>();
  private final Map<String, Baseline> storedBaselines = new ConcurrentHashMap<>();

  /**
   * @param region the instance's region; null to infer it from the round trips
   */
  public LinkSampler(String instance, @Nullable String region) {
    this.instance = instance;
    this.region = region;
  }

  /** Records the new probe results. A cluster with one node uses no link between regions. */
  public void observe(ClusterObservations observations) {
    if (observations.nodes().size() > 1) {
      sampler(observations.cluster()).observe(observations);
    }
  }

  /** Continues with the baselines of an earlier run. */
  public void restore(Map<String, Baseline> baselines) {
    storedBaselines.putAll(baselines);
  }

  /** Call this once in each {@link #INTERVAL}, with all monitored clusters. */
  public Report closeInterval(List<ClusterObservations> monitored, long nowNanos) {
    clusters
        .keySet()
        .retainAll(monitored.stream().map(it -> it.cluster().id()).collect(Collectors.toSet()));
    Map<List<String>, List<PathSamples>> byRegions = new HashMap<>();
    Map<ClusterId, CommitLatency> commits = new HashMap<>();
    Map<String, Baseline> baselines = new HashMap<>();
    for (ClusterObservations observations : monitored) {
      ClusterSampler sampler = sampler(observations.cluster());
      sampler
          .sampleCommits(observations, nowNanos)
          .ifPresent(it -> commits.put(observations.cluster().id(), it));
      for (PathSamples path : sampler.closeInterval(storedBaselines)) {
        Optional.ofNullable(path.samples().baseline())
            .ifPresent(it -> baselines.put(path.key(), it));
        if (path.samples().state() != LinkState.UNKNOWN) {
          List<String> regions =
              path.nodes().stream().map(it -> it.regions().getFirst()).sorted().toList();
          byRegions.computeIfAbsent(regions, _ -> new ArrayList<>()).add(path);
        }
      }
    }
    String origin = region == null ? nearbyRegion(byRegions) : region;
    List<Measurement> measurements = new ArrayList<>();
    byRegions.forEach((regions, paths) ->
        measurements.add(
            regions.size() == 1
                ? pool(instance, origin, regions.getFirst(), paths)
                : pool(null, regions.getFirst(), regions.getLast(), paths)));
    return new Report(measurements, commits, baselines);
  }

  private ClusterSampler sampler(Cluster cluster) {
    return clusters.computeIfAbsent(cluster.id(), _ -> new ClusterSampler(cluster));
  }

  private static @Nullable String nearbyRegion(Map<List<String>, List<PathSamples>> byRegions) {
    List<String> nearby =
        byRegions.entrySet().stream()
            .filter(it -> it.getKey().size() == 1)
            .filter(it ->
                it.getValue().stream()
                    .flatMap(path -> Stream.ofNullable(path.samples().baseline()))
                    .anyMatch(normal -> normal.medianMs() < SAME_REGION_MS))
            .map(it -> it.getKey().getFirst())
            .toList();
    return nearby.size() == 1 ? nearby.getFirst() : null;
  }

  /** A link is healthy if at least half of its paths are clearly better than the others. */
  private static Measurement pool(
      @Nullable String instance, @Nullable String from, String to, List<PathSamples> paths) {
    List<PathSamples> abnormal =
        paths.stream().filter(it -> it.samples().state().isAbnormal()).toList();
    LinkStatistics others =
        statistics(paths.stream().filter(it -> !it.samples().state().isAbnormal()).toList());
    List<FaultLocation> shared = sharedNodes(paths);
    if (abnormal.isEmpty()) {
      return new Measurement(instance, from, to, others, shared, List.of());
    }
    if (abnormal.size() * 2 > paths.size()
        || !FaultLocator.contradicts(others, statistics(abnormal).badShare())) {
      return new Measurement(instance, from, to, statistics(paths), shared, List.of());
    }
    return new Measurement(
        instance,
        from,
        to,
        others,
        shared,
        abnormal.stream()
            .filter(_ -> instance != null)
            .map(it -> new Measurement.Outlier(it.nodes().getFirst(), statistics(List.of(it))))
            .toList());
  }

  private static List<FaultLocation> sharedNodes(List<PathSamples> paths) {
    return paths.getFirst().nodes().stream()
        .filter(node -> paths.stream().allMatch(it -> it.nodes().contains(node)))
        .toList();
  }

  private static LinkStatistics statistics(List<PathSamples> paths) {
    return LatencyWindow.statistics(paths.stream().map(PathSamples::samples).toList());
  }
}
