package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.domain.incidents.TimeRanges.Range;

/** Computes the write downtime of a cluster from its incidents. */
final class DowntimeCalculator {

  private DowntimeCalculator() {}

  /**
   * Returns the monitored time that outages cover. Overlaps count once.
   *
   * @param now the end of what has not ended
   */
  static Duration totalDowntime(List<Incident> incidents, TimeRanges monitoredRanges, Instant now) {
    List<Range> outageRanges =
        incidents.stream().flatMap(incident -> outageRange(incident, now).stream()).toList();
    return new TimeRanges(outageRanges).intersect(monitoredRanges).length();
  }

  /** Returns empty for a switchover that has not blocked writes. */
  static Optional<Range> outageRange(Incident incident, Instant now) {
    Optional<Instant> startedAt =
        isPlanned(incident)
            ? incident.reached(IncidentPhase.QUIESCED)
            : Optional.of(incident.startedAt());
    return startedAt.map(from -> new Range(from, max(from, outageEnd(incident, from, now))));
  }

  /** A drill is either a switchover or an injected fault. */
  private static boolean isPlanned(Incident incident) {
    return switch (incident.kind()) {
      case FAILOVER, STALL -> false;
      case SWITCHOVER -> true;
      case DRILL -> incident.reached(IncidentPhase.ORDERED).isPresent();
    };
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
