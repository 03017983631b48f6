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
    TreeMap<String, List<Incident>> incidentsByCluster =
        incidents.stream()
            .filter(incident -> incident.kind() != Kind.DEGRADATION)
            .filter(this::overlapsPeriod)
            .collect(Collectors.groupingBy(Incident::cluster, TreeMap::new, Collectors.toList()));
    clusters.forEach(cluster -> incidentsByCluster.putIfAbsent(cluster, List.of()));
    return incidentsByCluster.entrySet().stream()
        .map(entry -> clusterReliability(entry.getKey(), entry.getValue()))
        .toList();
  }

  private boolean overlapsPeriod(Incident incident) {
    Instant incidentEnd = incident.endedAt() == null ? now : incident.endedAt();
    return incident.startedAt().isBefore(to) && !incidentEnd.isBefore(from);
  }

  private ClusterReliability clusterReliability(String cluster, List<Incident> incidents) {
    TimeRanges monitoredRanges = monitored.apply(cluster).intersect(TimeRanges.between(from, to));
    long monitoredMs = monitoredRanges.length().toMillis();
    long downtimeMs = DowntimeCalculator.totalDowntime(incidents, monitoredRanges, now).toMillis();
    double targetAvailability = objective.applyAsDouble(cluster);
    long errorBudgetMs = Math.round(monitoredMs * (1 - targetAvailability));
    return new ClusterReliability(
        cluster,
        targetAvailability,
        monitoredMs == 0 ? 1 : 1 - downtimeMs / (double) monitoredMs,
        monitoredMs,
        downtimeMs,
        errorBudgetMs,
        errorBudgetMs - downtimeMs,
        incidents.size(),
        meanTimeToRecover(incidents),
        distribution(incidents, Incident::rtoMs),
        distribution(incidents, ReliabilityProjection::verifiedRpo),
        countByCause(incidents));
  }

  private static @Nullable Long meanTimeToRecover(List<Incident> incidents) {
    List<Long> recoveryTimesMs =
        incidents.stream()
            .filter(incident -> incident.kind() == Kind.FAILOVER || incident.kind() == Kind.STALL)
            .filter(incident -> incident.endedAt() != null && incident.state() != State.CLOSED)
            .filter(incident -> !incident.falseAlarm())
            .map(ReliabilityProjection::durationMs)
            .toList();
    return recoveryTimesMs.isEmpty()
        ? null
        : Long.valueOf(
            recoveryTimesMs.stream().mapToLong(Long::longValue).sum() / recoveryTimesMs.size());
  }

  private static long durationMs(Incident incident) {
    return Duration.between(incident.startedAt(), Objects.requireNonNull(incident.endedAt()))
        .toMillis();
  }

  /** Where nothing is known to be lost, and nothing proves it, there is no figure. */
  private static @Nullable Long verifiedRpo(Incident incident) {
    Long lostBytes = incident.rpoBytes();
    boolean lossUnknown =
        lostBytes != null && lostBytes == 0 && Boolean.FALSE.equals(incident.lossExcluded());
    return lossUnknown ? null : lostBytes;
  }

  private static @Nullable Distribution distribution(
      List<Incident> incidents, Function<Incident, @Nullable Long> metric) {
    List<Long> sorted = incidents.stream().map(metric).filter(Objects::nonNull).sorted().toList();
    return sorted.isEmpty()
        ? null
        : new Distribution(
            sorted.size(), percentile(sorted, 0.5), percentile(sorted, 0.95), sorted.getLast());
  }

  /** The nearest rank: the smallest value that at least this share does not exceed. */
  private static long percentile(List<Long> sorted, double fraction) {
    return sorted.get((int) Math.ceil(fraction * sorted.size()) - 1);
  }

  private static Map<String, Integer> countByCause(List<Incident> incidents) {
    Map<String, Integer> countsByCause = new TreeMap<>();
    incidents.forEach(incident -> countsByCause.merge(cause(incident), 1, Integer::sum));
    return countsByCause;
  }

  private static String cause(Incident incident) {
    return incident.state() == State.RECOVERED && incident.kind() == Kind.FAILOVER
        ? State.RECOVERED.name()
        : incident.kind().name();
  }
}
