package org.failoverdashboard.monitoring.domain.links;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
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
import org.failoverdashboard.monitoring.api.views.LagCause;
import org.failoverdashboard.monitoring.domain.links.ClusterSampler.PathSamples;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Turns this instance's probe results into measurements of the network. Thread-safe. */
public final class LinkSampler {
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /** A probe within one region, including its query, is faster than this. */
  private static final double SAME_REGION_MS = 10;

  /** An instance that pauses for a tenth of an interval delays each thread differently. */
  private static final double STARVED_MS = INTERVAL.toMillis() / 10.0;

  /** One starved interval cannot make a path abnormal. */
  private static final int DELAYED_INTERVALS = 2;

  /** The result of an interval. */
  public record Report(
      List<Measurement> measurements,
      List<StreamThroughput> streams,
      Map<ClusterId, CommitLatency> commits,
      Map<String, Baseline> baselines) {
    public static final Report EMPTY = new Report(List.of(), List.of(), Map.of(), Map.of());
  }

  private final String instance;
  private final @Nullable String region;
  private final Map<ClusterId, ClusterSampler> clusters = new ConcurrentHashMap<>();
  private final Map<String, Baseline> storedBaselines = new ConcurrentHashMap<>();
  private final Map<ClusterId, CommitSampler> commitSamplers = new HashMap<>();
  private final InstancePauses pauses = new InstancePauses();
  private final Deque<Boolean> starvedIntervals =
      new ArrayDeque<>(Collections.nCopies(LatencyWindow.INTERVALS, false));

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

  public InstancePauses pauses() {
    return pauses;
  }

  /** Continues with the baselines of an earlier run. */
  public void restore(Map<String, Baseline> baselines) {
    storedBaselines.putAll(baselines);
  }

  /** Call this once in each {@link #INTERVAL}, with all monitored clusters. */
  public synchronized Report closeInterval(
      List<ClusterObservations> monitored, Map<NodeId, LagCause> lagCauses, long nowNanos) {
    clusters
        .keySet()
        .retainAll(monitored.stream().map(it -> it.cluster().id()).collect(Collectors.toSet()));
    commitSamplers.keySet().retainAll(clusters.keySet());
    boolean starved = recordStarvation(nowNanos);
    // Subtraction is unreliable then. The probes stay slow, and are attributed to the instance.
    InstancePauses subtracted = starved ? new InstancePauses() : pauses;
    List<StreamThroughput> streams = new ArrayList<>();
    Map<List<String>, List<PathSamples>> byRegions = new HashMap<>();
    Map<ClusterId, CommitLatency> commits = new HashMap<>();
    Map<String, Baseline> baselines = new HashMap<>();
    for (ClusterObservations observations : monitored) {
      ClusterSampler sampler = sampler(observations.cluster());
      ClusterId id = observations.cluster().id();
      CommitSampler commitSampler = commitSamplers.computeIfAbsent(id, _ -> new CommitSampler());
      commitSampler
          .closeInterval(observations, storedBaselines, pauses, starved, nowNanos)
          .ifPresent(it -> {
            commits.put(id, it);
            baselines.put(commitSampler.key(), it.normal());
          });
      streams.addAll(sampler.closeThroughputInterval(lagCauses));
      for (PathSamples path : sampler.closeInterval(storedBaselines, subtracted, starved)) {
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
    return new Report(measurements, streams, commits, baselines);
  }

  private boolean recordStarvation(long nowNanos) {
    pauses.recordUntil(nowNanos);
    starvedIntervals.removeLast();
    starvedIntervals.addFirst(
        pauses.millisWithin(InstancePauses.Span.endingAt(nowNanos, INTERVAL)) >= STARVED_MS);
    return starvedIntervals.getFirst();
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
  private Measurement pool(
      @Nullable String instance, @Nullable String from, String to, List<PathSamples> paths) {
    List<PathSamples> abnormal =
        paths.stream().filter(it -> it.samples().state().isAbnormal()).toList();
    LinkStatistics others =
        statistics(paths.stream().filter(it -> !it.samples().state().isAbnormal()).toList());
    List<FaultLocation> shared = sharedNodes(paths);
    boolean delayed = Collections.frequency(starvedIntervals, true) >= DELAYED_INTERVALS;
    if (abnormal.isEmpty()) {
      return new Measurement(instance, from, to, others, shared, List.of(), delayed);
    }
    if (abnormal.size() * 2 > paths.size()
        || !FaultLocator.contradicts(others, statistics(abnormal).badShare())) {
      return new Measurement(instance, from, to, statistics(paths), shared, List.of(), delayed);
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
            .toList(),
        delayed);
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
