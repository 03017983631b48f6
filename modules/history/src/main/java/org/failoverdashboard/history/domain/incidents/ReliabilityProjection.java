package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incident.Kind;
import org.failoverdashboard.history.api.incidents.Incident.State;
import org.failoverdashboard.history.api.incidents.ReliabilityReport.ClusterReliability;
import org.failoverdashboard.history.api.incidents.ReliabilityReport.Distribution;
import org.jspecify.annotations.Nullable;

/**
 * Computes reliability statistics from incidents.
 *
 * @param from before {@code to}
 * @param to not after {@code now}
 * @param objective the availability objective by cluster name, 0 to 1
 * @param monitored when each cluster was monitored, by name
 * @param now used as the end of open incidents
 */
public record ReliabilityProjection(
    Instant from,
    Instant to,
    ToDoubleFunction<String> objective,
    Function<String, TimeRanges> monitored,
    Instant now) {

  /**
   * @param clusters included even if they had no incident
   * @param incidents those outside the range are ignored
   */
  public List<ClusterReliability> of(List<String> clusters, List<Incident> incidents) {
    TreeMap<String, List<Incident>> byCluster =
        incidents.stream()
            .filter(this::touches)
            .collect(Collectors.groupingBy(Incident::cluster, TreeMap::new, Collectors.toList()));
    clusters.forEach(cluster -> byCluster.putIfAbsent(cluster, List.of()));
    return byCluster.entrySet().stream().map(each -> of(each.getKey(), each.getValue())).toList();
  }

  private boolean touches(Incident incident) {
    Instant end = incident.endedAt() == null ? now : incident.endedAt();
    return incident.startedAt().isBefore(to) && !end.isBefore(from);
  }

  private ClusterReliability of(String cluster, List<Incident> incidents) {
    TimeRanges covered = monitored.apply(cluster).intersect(TimeRanges.between(from, to));
    long span = covered.length().toMillis();
    long down = DowntimeCalculator.total(incidents, covered, now).toMillis();
    double asked = objective.applyAsDouble(cluster);
    long budget = Math.round(span * (1 - asked));
    return new ClusterReliability(
        cluster,
        asked,
        span == 0 ? 1 : 1 - down / (double) span,
        span,
        down,
        budget,
        budget - down,
        incidents.size(),
        meanTimeToRecover(incidents),
        spread(incidents, Incident::rtoMs),
        spread(incidents, ReliabilityProjection::provedRpo),
        causes(incidents));
  }

  private static @Nullable Long meanTimeToRecover(List<Incident> incidents) {
    List<Long> times =
        incidents.stream()
            .filter(incident -> incident.kind() == Kind.FAILOVER || incident.kind() == Kind.STALL)
            .filter(incident -> incident.endedAt() != null && incident.state() != State.CLOSED)
            .map(ReliabilityProjection::lasted)
            .toList();
    return times.isEmpty()
        ? null
        : Long.valueOf(times.stream().mapToLong(Long::longValue).sum() / times.size());
  }

  private static long lasted(Incident incident) {
    return Duration.between(incident.startedAt(), Objects.requireNonNull(incident.endedAt()))
        .toMillis();
  }

  /** Where nothing is known to be lost, and nothing proves it, there is no figure. */
  private static @Nullable Long provedRpo(Incident incident) {
    Long lost = incident.rpoBytes();
    boolean unknown = lost != null && lost == 0 && Boolean.FALSE.equals(incident.lossExcluded());
    return unknown ? null : lost;
  }

  private static @Nullable Distribution spread(
      List<Incident> incidents, Function<Incident, @Nullable Long> figure) {
    List<Long> sorted = incidents.stream().map(figure).filter(Objects::nonNull).sorted().toList();
    return sorted.isEmpty()
        ? null
        : new Distribution(sorted.size(), rank(sorted, 0.5), rank(sorted, 0.95), sorted.getLast());
  }

  /** The nearest rank: the smallest value that at least this share does not exceed. */
  private static long rank(List<Long> sorted, double share) {
    return sorted.get((int) Math.ceil(share * sorted.size()) - 1);
  }

  private static Map<String, Integer> causes(List<Incident> incidents) {
    Map<String, Integer> causes = new TreeMap<>();
    incidents.forEach(incident -> causes.merge(cause(incident), 1, Integer::sum));
    return causes;
  }

  private static String cause(Incident incident) {
    return incident.state() == State.RECOVERED && incident.kind() == Kind.FAILOVER
        ? State.RECOVERED.name()
        : incident.kind().name();
  }
}
