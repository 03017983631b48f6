package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.incidents.TimeRanges.Range;

/** Computes the write downtime of a cluster from its incidents. */
public final class DowntimeCalculator {

  private DowntimeCalculator() {}

  /**
   * Returns the monitored time that outages cover. Overlaps count once.
   *
   * @param now the end of what has not ended
   */
  static Duration totalDowntime(List<Incident> incidents, TimeRanges monitoredRanges, Instant now) {
    List<Range> outageRanges =
        incidents.stream()
            .filter(incident -> !incident.falseAlarm())
            .flatMap(incident ->
                Stream.concat(
                    beforeRelapses(incident).stream(), outageRange(incident, now).stream()))
            .toList();
    return new TimeRanges(outageRanges).intersect(monitoredRanges).length();
  }

  /** Returns the downtime of one incident, as the reliability report counts it. */
  public static Duration downtime(Incident incident, Instant now) {
    return totalDowntime(List.of(incident), TimeRanges.between(Instant.EPOCH, now), now);
  }

  /** Returns the outages that a relapse followed. The time between them is no downtime. */
  private static List<Range> beforeRelapses(Incident incident) {
    List<Range> ranges = new ArrayList<>();
    Instant from = incident.startedAt();
    Incident.Phase previous = null;
    for (Incident.Phase phase : incident.phases()) {
      if (previous != null && phase.phase() == IncidentPhase.SUSPECTED) {
        ranges.add(new Range(from, max(from, previous.at())));
        from = phase.at();
      }
      previous = phase;
    }
    return ranges;
  }

  private static Instant lastOutageStart(Incident incident) {
    return incident.phases().stream()
        .skip(1)
        .filter(phase -> phase.phase() == IncidentPhase.SUSPECTED)
        .map(Incident.Phase::at)
        .reduce(incident.startedAt(), DowntimeCalculator::max);
  }

  /** Returns the last outage; empty for a switchover that has not blocked writes. */
  static Optional<Range> outageRange(Incident incident, Instant now) {
    Optional<Instant> startedAt =
        incident.planned()
            ? incident.reached(IncidentPhase.QUIESCED)
            : Optional.of(lastOutageStart(incident));
    return startedAt.map(from -> new Range(from, max(from, outageEnd(incident, from, now))));
  }

  private static Instant outageEnd(Incident incident, Instant from, Instant now) {
    if (incident.clientOutageMs() != null) {
      return from.plusMillis(incident.clientOutageMs());
    }
    if (incident.rtoMs() != null) {
      return from.plusMillis(incident.rtoMs());
    }
    return incident
        .reached(IncidentPhase.WRITABLE)
        .orElse(incident.endedAt() == null ? now : incident.endedAt());
  }

  private static Instant max(Instant first, Instant other) {
    return first.isAfter(other) ? first : other;
  }
}
