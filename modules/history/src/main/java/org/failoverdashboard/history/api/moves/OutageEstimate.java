package org.failoverdashboard.history.api.moves;

import java.util.List;
import java.util.Objects;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.jspecify.annotations.Nullable;

/**
 * The expected write outage of a cluster, based on its past incidents.
 *
 * @param durationMs the median RTO of recent incidents, plus any replay time; null without data
 * @param reason the basis of the estimate, or why there is none
 */
public record OutageEstimate(@Nullable Long durationMs, String reason) {

  /**
   * Estimates the outage, ignoring incidents that waited for an operator or for WAL replay.
   *
   * @param failsOver whether the failover is automatic
   * @param incidents of all clusters
   */
  public static OutageEstimate of(String cluster, boolean failsOver, List<Incident> incidents) {
    if (!failsOver) {
      return new OutageEstimate(null, "no standby would be promoted without an operator");
    }
    List<Long> durationsMs =
        incidents.stream()
            .filter(incident -> incident.cluster().equals(cluster))
            .filter(incident -> incident.reached(IncidentPhase.BLOCKED).isEmpty())
            .filter(incident -> incident.replayWait() == null)
            .map(Incident::rtoMs)
            .filter(Objects::nonNull)
            .sorted()
            .toList();
    return durationsMs.isEmpty()
        ? new OutageEstimate(null, "this cluster has had no failover yet from which to estimate")
        : new OutageEstimate(
            median(durationsMs), "the median of " + durationsMs.size() + " measured before");
  }

  /** Adds the time for the standbys' current backlogs. */
  public OutageEstimate plusReplayOf(List<ReplayBacklog> backlogs) {
    Long usualMs = durationMs;
    if (usualMs == null || backlogs.isEmpty()) {
      return this;
    }
    return new OutageEstimate(
        ReplayBacklog.longestDelay(backlogs).map(it -> usualMs + it.toMillis()).orElse(null),
        reason + ReplayBacklog.outageClause(backlogs));
  }

  /** Of an even number the mean of the two in the middle. */
  private static long median(List<Long> sorted) {
    int middleIndex = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middleIndex)
        : (sorted.get(middleIndex - 1) + sorted.get(middleIndex)) / 2;
  }
}
