package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.core.api.IncidentPhase;
import org.failoverdashboard.history.api.incidents.Incident;

/** Computes the write downtime of a cluster from its incidents. */
final class DowntimeCalculator {
  /** While it took no writes. */
  record Outage(Instant from, Instant to) {}

  private DowntimeCalculator() {}

  /**
   * The time within a span that outages cover; where they overlap it counts once.
   *
   * @param now the end of what has not ended
   */
  static Duration total(List<Incident> incidents, Instant from, Instant to, Instant now) {
    List<Outage> outages =
        incidents.stream()
            .flatMap(incident -> of(incident, now).stream())
            .sorted(Comparator.comparing(Outage::from))
            .toList();
    Duration total = Duration.ZERO;
    Instant covered = from;
    for (Outage outage : outages) {
      Instant begin = later(outage.from(), covered);
      Instant end = outage.to().isBefore(to) ? outage.to() : to;
      if (begin.isBefore(end)) {
        total = total.plus(Duration.between(begin, end));
        covered = end;
      }
    }
    return total;
  }

  /** Returns empty for a switchover that has not blocked writes. */
  static Optional<Outage> of(Incident incident, Instant now) {
    Optional<Instant> begin =
        isPlanned(incident)
            ? incident.reached(IncidentPhase.QUIESCED)
            : Optional.of(incident.startedAt());
    return begin.map(from -> new Outage(from, later(from, end(incident, from, now))));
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
