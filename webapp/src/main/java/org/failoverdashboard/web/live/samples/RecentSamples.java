package org.failoverdashboard.web.live.samples;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.monitoring.api.simulation.FaultSimulationService;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.web.live.samples.SampleRing.Samples;
import org.jspecify.annotations.Nullable;

/** Keeps the last ten minutes of samples in memory to fill charts when a page opens. */
@ApplicationScoped
public class RecentSamples {
  /** Ten minutes. */
  static final int MAX_SAMPLES = 600;

  @Inject private LiveClusterViews live;
  @Inject private FaultSimulationService simulationService;
  @Inject private Time time;

  private final Map<String, SampleRing> ringsByCluster = new ConcurrentHashMap<>();

  /** A second has passed. */
  public void sample() {
    Instant now = time.now();
    Set<String> monitoredClusters = new HashSet<>();
    for (ClusterView view : live.clusters()) {
      monitoredClusters.add(view.name());
      ringsByCluster
          .computeIfAbsent(view.name(), _ -> new SampleRing(MAX_SAMPLES))
          .add(simulationService.applyTo(view), now);
    }
    ringsByCluster.keySet().retainAll(monitoredClusters);
  }

  /** Returns each cluster's highest lag for every 30 seconds, sorted by cluster name. */
  Map<String, List<@Nullable Long>> lagTrends() {
    Instant now = time.now();
    Map<String, List<@Nullable Long>> trendsByCluster = new TreeMap<>();
    ringsByCluster.forEach((name, ring) ->
        trendsByCluster.put(name, ring.peakLag(now, Duration.ofSeconds(30), MAX_SAMPLES / 30)));
    return trendsByCluster;
  }

  /** Empty when no cluster of that name is watched. */
  Optional<Samples> samplesSince(String cluster, Instant start) {
    return Optional.ofNullable(ringsByCluster.get(cluster)).map(ring -> ring.samplesSince(start));
  }
}
