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
  static Duration total(List<Incident> incidents, TimeRanges monitored, Instant now) {
    List<Range> outages =
        incidents.stream().flatMap(incident -> of(incident, now).stream()).toList();
    return new TimeRanges(outages).intersect(monitored).length();
  }

  /** Returns empty for a switchover that has not blocked writes. */
  static Optional<Range> of(Incident incident, Instant now) {
    Optional<Instant> begin =
        isPlanned(incident)
            ? incident.reached(IncidentPhase.QUIESCED)
            : Optional.of(incident.startedAt());
    return begin.map(from -> new Range(from, later(from, end(incident, from, now))));
  }

  /** A drill is either a switchover or an injected fault. */
  private static boolean isPlanned(Incident incident) {
    return switch (incident.kind()) {
      case FAILOVER, STALL -> false;
      case SWITCHOVER -> true;
      case DRILL -> incident.reached(IncidentPhase.ORDERED).isPresent();
    };
  }

  private static Instant end(Incident incident, Instant from, Instant now) {
    if (incident.rtoMs() != null) {
      return from.plusMillis(incident.rtoMs());
    }
    return incident
        .reached(IncidentPhase.WRITABLE)
        .orElse(incident.endedAt() == null ? now : incident.endedAt());
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
