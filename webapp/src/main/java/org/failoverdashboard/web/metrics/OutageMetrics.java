package org.failoverdashboard.web.metrics;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;
import org.eclipse.microprofile.metrics.Timer;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentChanged;

/**
 * Exports the count and duration of write outages by kind and outcome. Every instance counts all
 * incidents, so do not sum across instances.
 */
@ApplicationScoped
class OutageMetrics {
  /** Exceeds the number of concurrent incidents. An ended incident can be reported again. */
  private static final int MAX_TRACKED_INCIDENTS = 4_096;

  /** What came of an incident for those who write. */
  enum Outcome {
    /** Another server takes the writes. */
    REPLACED,
    /** The old primary takes them again. */
    RETURNED,
    /** No node was promoted, and an operator must decide. Another outcome can follow. */
    REFUSED
  }

  private record Counted(UUID incident, Outcome outcome) {}

  private record Case(Incident.Kind kind, Outcome outcome) {}

  private record Series(String cluster, Incident.Kind kind, Outcome outcome) {}

  @Inject private MetricRegistry registry;
  @Inject private Time time;
  private volatile Instant startedAt = Instant.MAX;
  private final Map<Case, Timer> outageTimers = new ConcurrentHashMap<>();

  /** Cached, because each registry lookup scans all series of the metric. */
  private final Map<Series, Counter> incidentCounters = new ConcurrentHashMap<>();

  private final Set<Counted> counted =
      Collections.newSetFromMap(
          Collections.synchronizedMap(
              new LinkedHashMap<>() {
                private static final long serialVersionUID = 1;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Counted, Boolean> eldest) {
                  return size() > MAX_TRACKED_INCIDENTS;
                }
              }));

  /**
   * Registers all series at startup, because Prometheus sees no increase in a new series. Replayed
   * earlier incidents are ignored.
   */
  void register(@Observes Startup startup) {
    startedAt = time.now();
    for (Incident.Kind kind : EnumSet.complementOf(EnumSet.of(Incident.Kind.DEGRADATION))) {
      for (Outcome outcome : Outcome.values()) {
        outageTimers.put(new Case(kind, outcome), outageTimer(kind, outcome));
      }
    }
  }

  void onIncidentChanged(@Observes IncidentChanged changed) {
    Incident incident = changed.incident();
    if (incident.merged() != null
        || incident.degradation() != null
        || incident.phases().isEmpty()
        || incident.phases().getLast().at().isBefore(startedAt)) {
      return;
    }
    outcome(incident)
        .filter(outcome -> counted.add(new Counted(incident.id(), outcome)))
        .ifPresent(outcome -> countIncident(incident, outcome));
  }

  static Optional<Outcome> outcome(Incident incident) {
    if (incident.rtoMs() != null) {
      return Optional.of(Outcome.REPLACED);
    }
    return switch (incident.state()) {
      case BLOCKED -> Optional.of(Outcome.REFUSED);
      case RECOVERED, RESTORED -> Optional.of(Outcome.RETURNED);
      case RUNNING, RESOLVED, CLOSED -> Optional.empty();
    };
  }

  private Timer outageTimer(Incident.Kind kind, Outcome outcome) {
    return registry.timer(
        Metrics.metadata("failover_outage", "Write downtime by incident kind and outcome"),
        new Tag("kind", Metrics.label(kind)),
        new Tag("outcome", Metrics.label(outcome)));
  }

  private void countIncident(Incident incident, Outcome outcome) {
    Objects.requireNonNull(outageTimers.get(new Case(incident.kind(), outcome)))
        .update(outageDuration(incident));
    incidentCounters
        .computeIfAbsent(new Series(incident.cluster(), incident.kind(), outcome), this::counter)
        .inc();
  }

  private Counter counter(Series series) {
    return registry.counter(
        Metrics.metadata("failover_incidents_total", "Incidents by cluster, kind and outcome"),
        new Tag("cluster", series.cluster()),
        new Tag("kind", Metrics.label(series.kind())),
        new Tag("outcome", Metrics.label(series.outcome())));
  }

  private static Duration outageDuration(Incident incident) {
    Long rtoMs = incident.rtoMs();
    double outageMillis = rtoMs == null ? incident.phases().getLast().elapsedMs() : rtoMs;
    return Duration.ofNanos(Math.round(outageMillis * 1e6));
  }
}
