package org.failoverdashboard.alerting.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Alert;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.CurrentRequest;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.events.EventStore;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;

/** Creates the history events for alerts, channels, routes and silences. */
final class AlertEvents {
  private static final String SYSTEM_STREAM = "system";

  private final EventStore eventStore;
  private final IdGenerator idGenerator;
  private final Time time;

  AlertEvents(EventStore eventStore, IdGenerator idGenerator, Time time) {
    this.eventStore = eventStore;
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

  /** Stores an event that is not about a single alert. */
  void append(
      Connection connection, String type, Actor actor, String reason, Map<String, Object> payload)
      throws SQLException {
    append(connection, List.of(), type, actor, reason, payload);
  }

  /** Stores the event once for each cluster, because the audit log filters by stream. */
  void append(
      Connection connection,
      List<String> clusters,
      String type,
      Actor actor,
      String reason,
      Map<String, Object> payload)
      throws SQLException {
    Stream<String> streams =
        clusters.isEmpty()
            ? Stream.of(SYSTEM_STREAM)
            : clusters.stream().map(DomainEvent::clusterStream);
    eventStore.append(
        connection, streams.map(it -> event(it, type, actor, reason, payload)).toList());
  }

  private DomainEvent event(
      String stream, String type, Actor actor, String reason, Map<String, Object> payload) {
    return CurrentRequest.correlate(
        new DomainEvent(
            idGenerator.next(), stream, type, time.now(), actor, null, reason, payload));
  }
}
