package org.failoverdashboard.history.internal;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Typed;
import jakarta.inject.Singleton;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.failoverdashboard.common.events.CurrentRequest;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.HistoryReadSource;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentChanged;
import org.failoverdashboard.history.api.incidents.IncidentNoteService;
import org.failoverdashboard.history.api.incidents.IncidentReportService;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.domain.events.StateChangeFilter;
import org.failoverdashboard.history.internal.audit.JdbcAuditLog;
import org.failoverdashboard.history.internal.charts.ChartReader;
import org.failoverdashboard.history.internal.charts.ReplicaRoutingDataSource;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventJournal;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.history.internal.incidents.DefaultIncidentNoteService;
import org.failoverdashboard.history.internal.incidents.JdbcIncidentReportService;
import org.failoverdashboard.history.internal.playback.ClusterViewRecorder;
import org.failoverdashboard.history.internal.playback.HistoryQueryLimiter;
import org.failoverdashboard.history.internal.samples.SampleJournal;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** Produces the CDI beans of the history module and passes events to its recorders. */
@ApplicationScoped
class HistoryBeans {
  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource controlDatabase;

  @Resource(lookup = "jdbc/replica", shareable = false)
  private DataSource replica;

  /** Shared by playback and decision replay. */
  @Produces
  @Singleton
  HistoryQueryLimiter queryLimiter() {
    return new HistoryQueryLimiter(2, Duration.ofSeconds(5));
  }

  /** Records an event after its transaction commits, or immediately if there is no transaction. */
  void onEvent(
      @Observes(during = TransactionPhase.AFTER_SUCCESS) DomainEvent event,
      StateChangeFilter stateChanges,
      EventRecorder recorder) {
    stateChanges.offer(CurrentRequest.correlate(event), recorder::record);
  }

  void onRecorded(@Observes RecordedEvent recorded, StateChangeFilter stateChanges) {
    stateChanges.recorded(recorded.event());
  }

  @Produces
  @Singleton
  StateChangeFilter stateChanges() {
    return new StateChangeFilter();
  }

  void onViewChanged(@Observes ClusterViewChanged changed, ClusterViewRecorder recorder) {
    recorder.changed(changed);
  }

  /**
   * @param host of the read replica; empty where there is none
   */
  @Produces
  @Singleton
  @Typed({ReplicaRoutingDataSource.class, HistoryReadSource.class})
  ReplicaRoutingDataSource replicaRouting(
      @Setting.Value(Setting.REPLICA_HOST) Optional<String> host,
      @Setting.Value(Setting.REPLICA_OLDEST_MS) int maxLagMs,
      Time time) {
    boolean replicaConfigured = host.filter(name -> !name.isBlank()).isPresent();
    return new ReplicaRoutingDataSource(
        controlDatabase, replicaConfigured ? replica : null, Duration.ofMillis(maxLagMs), time);
  }

  @Produces
  @Singleton
  RecentHistory recentHistory(Event<RecordedEvent> recorded, Event<IncidentChanged> changed) {
    return new RecentHistory(new CdiListener(recorded, changed));
  }

  /**
   * @param directory for the journals; empty to buffer only in memory
   */
  @Produces
  @Singleton
  EventJournal eventJournal(
      @Setting.Value(Setting.HISTORY_JOURNAL) Optional<String> directory,
      @Setting.Value(Setting.HISTORY_JOURNAL_MEGABYTES) int maxMegabytes) {
    return directory
        .filter(name -> !name.isBlank())
        .map(name -> EventJournal.in(Path.of(name), maxMegabytes * 1_000_000L))
        .orElse(EventJournal.NONE);
  }

  @Produces
  @Singleton
  SampleJournal sampleJournal(
      @Setting.Value(Setting.HISTORY_JOURNAL) Optional<String> directory,
      @Setting.Value(Setting.HISTORY_JOURNAL_MEGABYTES) int maxMegabytes) {
    return directory
        .filter(name -> !name.isBlank())
        .map(name -> SampleJournal.in(Path.of(name), maxMegabytes * 1_000_000L))
        .orElse(SampleJournal.NONE);
  }

  @Produces
  @Singleton
  SampleRetentionPolicy retentionPolicy(
      @Setting.Value(Setting.HISTORY_KEEP_RAW_DAYS) int rawDays,
      @Setting.Value(Setting.HISTORY_KEEP_MINUTES_DAYS) int minutes,
      @Setting.Value(Setting.HISTORY_KEEP_HOURS_DAYS) int hours) {
    return SampleRetentionPolicy.of(
        Duration.ofDays(rawDays), Duration.ofDays(minutes), Duration.ofDays(hours));
  }

  @Produces
  @Singleton
  ChartService charts(
      ReplicaRoutingDataSource dataSource,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      SampleRetentionPolicy retentionPolicy,
      Time time) {
    return new ChartReader(dataSource, instanceName, retentionPolicy, time);
  }

  @Produces
  @Singleton
  IncidentReportService incidentReports(
      ReplicaRoutingDataSource dataSource,
      RecentHistory recent,
      ChartService chartService,
      Inventory inventory,
      Time time) {
    return new JdbcIncidentReportService(
        new EventReader(dataSource), recent, chartService, inventory, time);
  }

  @Produces
  @Singleton
  IncidentNoteService notes(
      IncidentService incidentService,
      EventReader reader,
      RecentHistory recent,
      ChartService chartService,
      Inventory inventory,
      Event<DomainEvent> events,
      EventAppender appender,
      IdGenerator idGenerator,
      Time time) {
    // Read from the primary, because a follow-up can be completed right after it is added.
    JdbcIncidentReportService reports =
        new JdbcIncidentReportService(reader, recent, chartService, inventory, time);
    return new DefaultIncidentNoteService(
        incidentService, reports::eventsOf, events::fire, appender, idGenerator, time);
  }

  @Produces
  @Singleton
  AuditLog audit(ReplicaRoutingDataSource dataSource) {
    return new JdbcAuditLog(dataSource);
  }

  /** Publishes history changes as CDI events. */
  private record CdiListener(
      Event<RecordedEvent> recordedEvents, Event<IncidentChanged> incidentChanges)
      implements RecentHistory.Listener {
    private static final Logger LOG = System.getLogger(CdiListener.class.getName());

    @Override
    public void recorded(RecordedEvent event) {
      fireSafely(recordedEvents, event);
    }

    @Override
    public void changed(Incident incident) {
      fireSafely(incidentChanges, new IncidentChanged(incident));
    }

    /** Keeps a failing listener from interrupting the event's producer, which may be a failover. */
    private static <T> void fireSafely(Event<T> event, T payload) {
      try {
        event.fire(payload);
      } catch (RuntimeException e) {
        LOG.log(Level.ERROR, "A history listener failed", e);
      }
    }
  }
}
