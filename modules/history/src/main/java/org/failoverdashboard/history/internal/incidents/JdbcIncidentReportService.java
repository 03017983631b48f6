package org.failoverdashboard.history.internal.incidents;

import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentReport;
import org.failoverdashboard.history.api.incidents.IncidentReport.NodeLag;
import org.failoverdashboard.history.api.incidents.IncidentReportService;
import org.failoverdashboard.history.domain.events.StoredEvent;
import org.failoverdashboard.history.domain.incidents.DowntimeCalculator;
import org.failoverdashboard.history.domain.incidents.IncidentProjection;
import org.failoverdashboard.history.domain.incidents.ReportProjection;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** Builds incident reports from stored events, pending events and samples. */
public final class JdbcIncidentReportService implements IncidentReportService {
  /** What happened so shortly before and after belongs to the story, too. */
  private static final Duration REPORT_TIME_MARGIN = Duration.ofSeconds(30);

  private static final int MAX_CONCURRENT_EVENTS = 1_000;
  private static final int CHART_POINTS = 240;

  private final EventReader reader;
  private final RecentHistory recent;
  private final ChartService chartService;
  private final Inventory inventory;
  private final Time time;

  public JdbcIncidentReportService(
      EventReader reader,
      RecentHistory recent,
      ChartService chartService,
      Inventory inventory,
      Time time) {
    this.reader = reader;
    this.recent = recent;
    this.chartService = chartService;
    this.inventory = inventory;
    this.time = time;
  }

  @Override
  public Optional<IncidentReport> report(UUID id) {
    try {
      List<RecordedEvent> events = eventsOf(id);
      Optional<Incident> incident =
          IncidentProjection.project(events.stream().map(RecordedEvent::event).toList());
      return incident.isEmpty()
          ? Optional.empty()
          : Optional.of(buildReport(incident.get(), events));
    } catch (SQLException e) {
      throw new HistoryUnavailableException(e);
    }
  }

  /** All events of an incident, oldest first: those that wait to be written are among them. */
  public List<RecordedEvent> eventsOf(UUID incident) throws SQLException {
    List<RecordedEvent> events = new ArrayList<>();
    reader.ofIncident(incident).stream().map(StoredEvent::recorded).forEach(events::add);
    Set<UUID> storedIds = new HashSet<>();
    events.forEach(recorded -> storedIds.add(recorded.event().id()));
    recent.newestEvents(RecentHistory.MAX_EVENTS).reversed().stream()
        .filter(recorded -> incident.equals(recorded.event().incident()))
        .filter(recorded -> storedIds.add(recorded.event().id()))
        .forEach(events::add);
    return events;
  }

  private IncidentReport buildReport(Incident incident, List<RecordedEvent> events)
      throws SQLException {
    Instant windowStart = incident.startedAt().minus(REPORT_TIME_MARGIN);
    Instant to = reportEnd(incident);
    List<RecordedEvent> concurrentEvents = findConcurrentEvents(incident, events, windowStart, to);
    ReportProjection projection = ReportProjection.of(events, concurrentEvents);
    return new IncidentReport(
        incident,
        DowntimeCalculator.downtime(incident, time.now()),
        windowStart,
        to,
        projection.timeline(),
        concurrentEvents.size() < MAX_CONCURRENT_EVENTS,
        projection.decisions(),
        projection.steps(),
        projection.deeds(),
        projection.notes(),
        projection.followUps(),
        readNodeLags(incident, windowStart, to));
  }

  /** The old primary may rejoin long after the incident ended. */
  private Instant reportEnd(Incident incident) {
    Instant now = time.now();
    if (incident.endedAt() == null) {
      return now;
    }
    Instant reportEnd = incident.phases().getLast().at().plus(REPORT_TIME_MARGIN);
    return reportEnd.isBefore(now) ? reportEnd : now;
  }

  private List<RecordedEvent> findConcurrentEvents(
      Incident incident, List<RecordedEvent> events, Instant from, Instant to) throws SQLException {
    List<RecordedEvent> storedEvents =
        events.stream()
            .filter(recorded -> recorded.position() != RecordedEvent.NOT_STORED)
            .filter(recorded -> !recorded.event().at().isAfter(to))
            .toList();
    if (storedEvents.isEmpty()) {
      return List.of();
    }
    return reader
        .between(
            incident.id(),
            incident.stream(),
            storedEvents.getFirst().position(),
            storedEvents.getLast().position(),
            from,
            to,
            MAX_CONCURRENT_EVENTS)
        .stream()
        .map(StoredEvent::recorded)
        .toList();
  }

  private List<NodeLag> readNodeLags(Incident incident, Instant from, Instant to) {
    if (!from.isBefore(to)) {
      return List.of();
    }
    return inventory.cluster(incident.cluster()).map(Cluster::nodes).orElse(List.of()).stream()
        .map(node ->
            new NodeLag(
                node.name(),
                node.region(),
                chartService.chart(node.id(), null, from, to, CHART_POINTS)))
        .toList();
  }
}
