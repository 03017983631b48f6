package org.failoverdashboard.history.domain.incidents;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.failover.api.ClientPaths.Interruption;
import org.failoverdashboard.history.api.incidents.Incident;

/** Derives how long applications could not write in an incident. */
public final class ClientOutage {
  public static final String EVENT_TYPE = "cluster.clients_reconnected";
  public static final String DURATION_FIELD = "client_outage_ms";

  private ClientOutage() {}

  /** Returns empty unless writes resumed during this interruption and no outage is recorded yet. */
  public static Optional<Duration> measure(Incident incident, Interruption interruption) {
    if (incident.rtoMs() == null || incident.clientOutageMs() != null) {
      return Optional.empty();
    }
    // The route can be ready before the first commit is possible.
    return DowntimeCalculator.outageRange(incident, interruption.until())
        .filter(outage ->
            interruption.after().isBefore(outage.to())
                && interruption.until().isAfter(outage.from()))
        .map(outage ->
            Duration.between(
                outage.from(), Collections.max(List.of(outage.to(), interruption.until()))));
  }

  static Optional<Long> recorded(List<DomainEvent> events) {
    return events.stream()
        .filter(event -> event.type().equals(EVENT_TYPE))
        .findFirst()
        .map(event ->
            event.payload().get(DURATION_FIELD) instanceof Number millis
                ? Long.valueOf(millis.longValue())
                : null);
  }
}
