package org.failoverdashboard.alerting.internal;

import java.util.Map;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.CurrentRequest;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/** Creates the history events for alerts, channels, routes and silences. */
final class AlertEvents {
  private static final String SYSTEM_STREAM = "system";

  private final IdGenerator idGenerator;
  private final Time time;

  AlertEvents(IdGenerator idGenerator, Time time) {
    this.idGenerator = idGenerator;
    this.time = time;
  }

  DomainEvent create(Alert alert, String type, Actor actor, String reason) {
    String cluster = alert.cluster();
    return event(
        cluster == null ? SYSTEM_STREAM : DomainEvent.clusterStream(cluster),
        type,
        actor,
        reason,
        Map.of(
            "alert",
            alert.id().toString(),
            "key",
            alert.key(),
            "severity",
            alert.severity().name()));
  }

  /** Creates an event that is not about a single alert. */
  DomainEvent create(String type, Actor actor, String reason, Map<String, Object> payload) {
    return event(SYSTEM_STREAM, type, actor, reason, payload);
  }

  private DomainEvent event(
      String stream, String type, Actor actor, String reason, Map<String, Object> payload) {
    return CurrentRequest.correlate(
        new DomainEvent(
            idGenerator.next(), stream, type, time.now(), actor, null, reason, payload));
  }
}
