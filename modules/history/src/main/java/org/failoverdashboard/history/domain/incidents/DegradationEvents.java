package org.failoverdashboard.history.domain.incidents;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.failover.api.RecordedDegradation;
import org.failoverdashboard.monitoring.api.links.Degradation;
import org.failoverdashboard.monitoring.api.links.FaultLocation;
import org.failoverdashboard.monitoring.api.links.FaultScope;

/** Reads the first event of a network fault's incident. */
public final class DegradationEvents {
  private DegradationEvents() {}

  /** Returns the degradation as it was first reported; empty for any other event. */
  public static Optional<Degradation> degradation(DomainEvent event) {
    if (!RecordedDegradation.INCIDENT_KIND.equals(event.payload().get("kind"))) {
      return Optional.empty();
    }
    FaultLocation location =
        new FaultLocation(
            FaultScope.valueOf(text(event, "scope")), texts(event, "regions"), text(event, "name"));
    return Optional.of(
        new Degradation(
            location,
            text(event, "evidence"),
            text(event, "effect"),
            text(event, "action"),
            Boolean.TRUE.equals(event.payload().get("evacuate"))));
  }

  /** Returns the streams of the affected clusters. */
  public static List<String> clusterStreams(DomainEvent event) {
    return texts(event, "clusters").stream().map(DomainEvent::clusterStream).toList();
  }

  private static String text(DomainEvent event, String field) {
    return String.valueOf(event.payload().get(field));
  }

  private static List<String> texts(DomainEvent event, String field) {
    return event.payload().get(field) instanceof List<?> list
        ? list.stream().map(String::valueOf).toList()
        : List.of();
  }
}
