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
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.CurrentRequest;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.history.api.audit.AuditLog;
import org.failoverdashboard.history.api.charts.ChartService;
import org.failoverdashboard.history.api.charts.SampleBacklog;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.events.EventDurability;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.HistoryReadSource;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentChanged;
import org.failoverdashboard.history.api.incidents.IncidentNoteService;
import org.failoverdashboard.history.api.incidents.IncidentReportService;
import org.failoverdashboard.history.api.incidents.IncidentService;
import org.failoverdashboard.history.api.playback.DecisionReplayService;
import org.failoverdashboard.history.api.playback.PointInTimeService;
import org.failoverdashboard.history.domain.charts.SampleRetentionPolicy;
import org.failoverdashboard.history.internal.audit.JdbcAuditLog;
import org.failoverdashboard.history.internal.charts.ChartReader;
import org.failoverdashboard.history.internal.charts.ReplicaRoutingDataSource;
import org.failoverdashboard.history.internal.events.DiskEventJournal;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventJournal;
import org.failoverdashboard.history.internal.events.EventQueue;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.history.internal.events.EventStorePoller;
import org.failoverdashboard.history.internal.events.EventWriter;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.history.internal.incidents.DefaultIncidentNoteService;
import org.failoverdashboard.history.internal.incidents.JdbcIncidentReportService;
import org.failoverdashboard.history.internal.playback.ClusterViewReader;
import org.failoverdashboard.history.internal.playback.ClusterViewRecorder;
import org.failoverdashboard.history.internal.playback.HistoryQueryLimiter;
import org.failoverdashboard.history.internal.playback.JdbcDecisionReplayService;
import org.failoverdashboard.history.internal.playback.JdbcPointInTimeService;
import org.failoverdashboard.history.internal.playback.PastSampleReader;
import org.failoverdashboard.history.internal.samples.DiskSampleJournal;
import org.failoverdashboard.history.internal.samples.SampleJournal;
import org.failoverdashboard.history.internal.samples.SampleQueue;
import org.failoverdashboard.history.internal.samples.SampleStore;
import org.failoverdashboard.history.internal.samples.SampleWriter;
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
  private final HistoryQueryLimiter queryLimiter =
      new HistoryQueryLimiter(2, Duration.ofSeconds(5));

  /** Records an event after its transaction commits, or immediately if there is no transaction. */
  void onEvent(
      @Observes(during = TransactionPhase.AFTER_SUCCESS) DomainEvent event,
      EventRecorder recorder) {
    recorder.record(CurrentRequest.correlate(event));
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
  ReplicaRoutingDataSource reports(
      @Setting.Value(Setting.REPLICA_HOST) Optional<String> host,
      @Setting.Value(Setting.REPLICA_OLDEST_MS) int maxLagMs,
      Time time) {
    boolean replicaConfigured = host.filter(name -> !name.isBlank()).isPresent();
    return new ReplicaRoutingDataSource(
        controlDatabase, replicaConfigured ? replica : null, Duration.ofMillis(maxLagMs), time);
  }

  @Produces
  @Singleton
  RecentHistory remembered(Event<RecordedEvent> recorded, Event<IncidentChanged> changed) {
    return new RecentHistory(new CdiListener(recorded, changed));
  }

  /**
   * @param directory for the journals; empty to buffer only in memory
   */
  @Produces
  @Singleton
  Journals journals(
      @Setting.Value(Setting.HISTORY_JOURNAL) Optional<String> directory,
      @Setting.Value(Setting.HISTORY_JOURNAL_MEGABYTES) int maxMegabytes) {
    return directory
        .filter(name -> !name.isBlank())
        .map(name -> Journals.open(Path.of(name), maxMegabytes * 1_000_000L))
        .orElse(Journals.NONE);
  }

  @Produces
  @Singleton
  @Typed({EventWriter.class, EventBacklog.class, EventDurability.class})
  EventWriter writer(
      EventQueue queue,
      EventReader reader,
      RecentHistory recent,
      ControlDatabase database,
      Journals journals,
      Time time) {
    return new EventWriter(
        queue,
        new EventAppender(controlDatabase),
        new EventStorePoller(reader, recent),
        database,
        journals.events(),
        time);
  }

  @Produces
  @Singleton
  @Typed({SampleWriter.class, SampleBacklog.class})
  SampleWriter sampleWriter(
      SampleQueue queue,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      ControlDatabase database,
      Journals journals,
      Time time) {
    return new SampleWriter(
        queue, new SampleStore(controlDatabase, instanceName), database, journals.samples(), time);
  }

  @Produces
  @Singleton
  SampleRetentionPolicy levels(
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
  DecisionReplayService redecisions() {
    return new JdbcDecisionReplayService(new ClusterViewReader(controlDatabase), queryLimiter);
  }

  @Produces
  @Singleton
  PointInTimeService past(
      EventReader reader,
      ChartService chartService,
      SampleRetentionPolicy retentionPolicy,
      Inventory inventory,
      @Setting.Value(Setting.INSTANCE) String instanceName,
      Time time) {
    return new JdbcPointInTimeService(
        reader,
        new ClusterViewReader(controlDatabase),
        new PastSampleReader(controlDatabase, retentionPolicy),
        chartService,
        inventory::regions,
        queryLimiter,
        instanceName,
        time);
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
      IdGenerator idGenerator,
      Time time) {
    // Read from the primary, because a follow-up can be completed right after it is added.
    JdbcIncidentReportService reports =
        new JdbcIncidentReportService(reader, recent, chartService, inventory, time);
    return new DefaultIncidentNoteService(
        incidentService,
        reports::eventsOf,
        events::fire,
        new EventAppender(controlDatabase),
        idGenerator,
        time);
  }

  @Produces
  @Singleton
  AuditLog audit(ReplicaRoutingDataSource dataSource) {
    return new JdbcAuditLog(dataSource);
  }

  /** The disk buffers used while the control database is unavailable. */
  record Journals(EventJournal events, SampleJournal samples) {
    static final Journals NONE = new Journals(EventJournal.NONE, SampleJournal.NONE);

    /**
     * @param maxBytes how large each of the two files may become
     */
    static Journals open(Path directory, long maxBytes) {
      return new Journals(
          DiskEventJournal.in(directory, maxBytes), DiskSampleJournal.in(directory, maxBytes));
    }
  }

  /** Publishes history changes as CDI events. */
  private static final class CdiListener implements RecentHistory.Listener {
    private static final Logger LOG = System.getLogger(CdiListener.class.getName());

    private final Event<RecordedEvent> recorded;
    private final Event<IncidentChanged> changed;

    public CdiListener(Event<RecordedEvent> recorded, Event<IncidentChanged> changed) {
      this.recorded = recorded;
      this.changed = changed;
    }

    @Override
    public void recorded(RecordedEvent event) {
      notifySafely(() -> recorded.fire(event));
    }

    @Override
    public void changed(Incident incident) {
      notifySafely(() -> changed.fire(new IncidentChanged(incident)));
    }

    /** Keeps a failing listener from interrupting the event's producer, which may be a failover. */
    private static void notifySafely(Runnable notification) {
      try {
        notification.run();
      } catch (RuntimeException e) {
        LOG.log(Level.ERROR, "A history listener failed", e);
      }
    }
  }
}
