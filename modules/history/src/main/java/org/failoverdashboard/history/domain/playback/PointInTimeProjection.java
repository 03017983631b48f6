package org.failoverdashboard.history.domain.playback;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.failoverdashboard.history.api.playback.PastCluster;
import org.failoverdashboard.history.api.playback.PastNode;
import org.failoverdashboard.history.api.playback.PastNode.SampledMetrics;

/** Computes cluster states at a past time from the preceding views and samples. */
public final class PointInTimeProjection {
  /** Samples are taken every second, so a gap this long means that monitoring had stopped. */
  public static final Duration MONITORING_TIMEOUT = Duration.ofSeconds(15);

  public static final String CLUSTER_CREATED = "inventory.cluster_created";
  public static final String CLUSTER_DELETED = "inventory.cluster_deleted";

  /** Whose samples, and of which node. */
  public record Series(String instance, String node) {}

  /**
   * The latest creation and deletion time of each cluster name, at or before the requested time.
   *
   * <p>Another instance can record a view shortly after a deletion that it has not seen yet. Only a
   * creation therefore makes a cluster exist again.
   */
  public record Existence(Map<String, Instant> created, Map<String, Instant> deleted) {
    public Existence {
      created = Map.copyOf(created);
      deleted = Map.copyOf(deleted);
    }

    private boolean isDeleted(PastCluster view) {
      Instant end = deleted.get(view.name());
      if (end == null) {
        return false;
      }
      Instant createdAt = created.get(view.name());
      return createdAt == null || !createdAt.isAfter(end) || view.changedAt().isBefore(createdAt);
    }
  }

  private PointInTimeProjection() {}

  /**
   * Selects one view per cluster. It prefers an instance that was still monitoring, then this
   * instance, then the latest change.
   *
   * @param views the latest view of each cluster and instance
   * @param metrics the preceding samples within {@link #MONITORING_TIMEOUT}
   * @param localInstance this instance's name
   */
  public static List<PastCluster> clusters(
      Collection<PastCluster> views,
      Existence existence,
      Map<Series, SampledMetrics> metrics,
      String localInstance,
      Instant instant) {
    Comparator<PastCluster> preference =
        Comparator.comparing(PastCluster::monitored)
            .thenComparing(view -> view.instance().equals(localInstance))
            .thenComparing(PastCluster::changedAt);
    return views.stream()
        .filter(view -> !existence.isDeleted(view))
        .map(view -> withMetrics(view, metrics, instant))
        .collect(
            Collectors.groupingBy(PastCluster::name, TreeMap::new, Collectors.maxBy(preference)))
        .values()
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private static PastCluster withMetrics(
      PastCluster view, Map<Series, SampledMetrics> metrics, Instant instant) {
    List<PastNode> nodes =
        view.nodes().stream()
            .map(node -> node.with(metrics.get(new Series(view.instance(), node.id()))))
            .toList();
    boolean recentlyChanged = !view.changedAt().isBefore(instant.minus(MONITORING_TIMEOUT));
    boolean monitored = recentlyChanged || nodes.stream().anyMatch(node -> node.numbers() != null);
    return view.with(nodes, monitored);
  }
}
