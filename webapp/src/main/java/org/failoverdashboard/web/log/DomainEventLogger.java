package org.failoverdashboard.web.log;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.events.RecordedEvent;

/**
 * Writes domain events to the log with their IDs, so that log lines and events can be correlated.
 * Each instance also logs the events of other instances.
 */
@ApplicationScoped
class DomainEventLogger {
  private static final Logger LOG = System.getLogger("failover.events");

  @Inject private Time time;
  private volatile Instant startedAt = Instant.MAX;

  /** What happened before is read from the store, and stands in an earlier log. */
  void onStartup(@Observes Startup startup) {
    startedAt = time.now();
  }

  void onEventRecorded(@Observes RecordedEvent recorded) {
    DomainEvent event = recorded.event();
    if (!event.at().isBefore(startedAt) && !DomainEvent.isViewStream(event.stream())) {
      LogFields.during(
          fields(event),
          () -> LOG.log(Level.INFO, "{0}: {1}", event.type(), escapeLineBreaks(event.reason())));
    }
  }

  /** Escapes line breaks, so that user input cannot forge log lines. */
  static String escapeLineBreaks(String reason) {
    return reason.replaceAll("\\R", "\\\\n");
  }

  static Map<String, String> fields(DomainEvent event) {
    Map<String, String> logFields = new HashMap<>();
    logFields.put("event", event.id().toString());
    event.cluster().ifPresent(cluster -> logFields.put("cluster", cluster));
    if (event.payload().get("node") instanceof String node) {
      logFields.put("node", node);
    }
    if (event.request() != null) {
      logFields.put("request", event.request().toString());
    }
    if (event.incident() != null) {
      logFields.put("incident", event.incident().toString());
    }
    return logFields;
  }
}
