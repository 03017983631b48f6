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
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.failoverdashboard.history.api.audit.Audit;
import org.failoverdashboard.history.api.charts.Charts;
import org.failoverdashboard.history.api.charts.SampleBacklog;
import org.failoverdashboard.history.api.events.Durability;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.events.RecordedEvent;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentChanged;
import org.failoverdashboard.history.api.incidents.IncidentNotes;
import org.failoverdashboard.history.api.incidents.IncidentReports;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.history.api.incidents.ReportSource;
import org.failoverdashboard.history.api.past.Past;
import org.failoverdashboard.history.api.past.Redecisions;
import org.failoverdashboard.history.domain.charts.Levels;
import org.failoverdashboard.history.internal.audit.StoredAudit;
import org.failoverdashboard.history.internal.charts.ChartReader;
import org.failoverdashboard.history.internal.charts.ReplicaSource;
import org.failoverdashboard.history.internal.events.DiskEventJournal;
import org.failoverdashboard.history.internal.events.EventAppender;
import org.failoverdashboard.history.internal.events.EventJournal;
import org.failoverdashboard.history.internal.events.EventQueue;
import org.failoverdashboard.history.internal.events.EventReader;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.history.internal.events.EventWriter;
import org.failoverdashboard.history.internal.events.RecentHistory;
import org.failoverdashboard.history.internal.events.StoreFollower;
import org.failoverdashboard.history.internal.incidents.RecordedNotes;
import org.failoverdashboard.history.internal.incidents.StoredReports;
import org.failoverdashboard.history.internal.past.PastNumbers;
import org.failoverdashboard.history.internal.past.ReadPermits;
import org.failoverdashboard.history.internal.past.StoredPast;
import org.failoverdashboard.history.internal.past.StoredRedecisions;
import org.failoverdashboard.history.internal.past.ViewReader;
import org.failoverdashboard.history.internal.past.ViewRecorder;
import org.failoverdashboard.history.internal.samples.DiskSampleJournal;
import org.failoverdashboard.history.internal.samples.SampleJournal;
import org.failoverdashboard.history.internal.samples.SampleQueue;
import org.failoverdashboard.history.internal.samples.SampleStore;
import org.failoverdashboard.history.internal.samples.SampleWriter;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.events.CurrentRequest;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.time.Ids;
import org.failoverdashboard.regions.api.time.Time;

/** Produces the CDI beans of the history module and passes events to its recorders. */
@ApplicationScoped
class HistoryBeans {
  @Resource(lookup = "jdbc/control", shareable = false)
  private DataSource control;

  @Resource(lookup = "jdbc/replica", shareable = false)
  private DataSource replica;

  /** Shared by playback and decision replay. */
  private final ReadPermits lookingBack = new ReadPermits(2, Duration.ofSeconds(5));

  /** Records an event after its transaction commits, or immediately if there is no transaction. */
  void happened(
      @Observes(during = TransactionPhase.AFTER_SUCCESS) DomainEvent event,
      EventRecorder recorder) {
    recorder.record(CurrentRequest.mark(event));
  }

  void changed(@Observes ClusterViewChanged changed, ViewRecorder recorder) {
    recorder.changed(changed);
  }

  /** Also used by alerting. Inject {@link ReplicaSource} to read from the replica. */
  @Produces
  @Singleton
  DataSource control() {
    return control;
  }

  /**
   * @param host of the read replica; empty where there is none
   */
  @Produces
  @Singleton
  @Typed({ReplicaSource.class, ReportSource.class})
  ReplicaSource reports(
      @ConfigProperty(name = "failover.replica.host") Optional<String> host,
      @ConfigProperty(name = "failover.replica.oldest-ms", defaultValue = "10000") int oldestMs,
      Time time) {
    boolean configured = host.filter(name -> !name.isBlank()).isPresent();
    return new ReplicaSource(
        control, configured ? replica : null, Duration.ofMillis(oldestMs), time);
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
      @ConfigProperty(name = "failover.history.journal") Optional<String> directory,
      @ConfigProperty(name = "failover.history.journal-megabytes", defaultValue = "64")
          int megabytes) {
    return directory
        .filter(name -> !name.isBlank())
        .map(name -> Journals.in(Path.of(name), megabytes * 1_000_000L))
        .orElse(Journals.NONE);
  }

  @Produces
  @Singleton
  @Typed({EventWriter.class, EventBacklog.class, Durability.class})
  EventWriter writer(
      EventQueue queue,
      EventReader reader,
      RecentHistory recent,
      ControlDatabase database,
      Journals journals,
      Time time) {
    return new EventWriter(
        queue,
        new EventAppender(control),
        new StoreFollower(reader, recent),
        database,
        journals.events(),
        time);
  }

  @Produces
  @Singleton
  @Typed({SampleWriter.class, SampleBacklog.class})
  SampleWriter sampleWriter(
      SampleQueue queue,
      @ConfigProperty(name = "failover.observer") String observer,
      ControlDatabase database,
      Journals journals,
      Time time) {
    return new SampleWriter(
        queue, new SampleStore(control, observer), database, journals.samples(), time);
  }

  @Produces
  @Singleton
  Levels levels(
      @ConfigProperty(name = "failover.history.keep-raw-days", defaultValue = "7") int raw,
      @ConfigProperty(name = "failover.history.keep-minutes-days", defaultValue = "90") int minutes,
      @ConfigProperty(name = "failover.history.keep-hours-days", defaultValue = "731") int hours) {
    return Levels.of(Duration.ofDays(raw), Duration.ofDays(minutes), Duration.ofDays(hours));
  }

  @Produces
  @Singleton
  Charts charts(
      ReplicaSource replicaSource,
      @ConfigProperty(name = "failover.observer") String observer,
      Levels levels,
      Time time) {
    return new ChartReader(replicaSource, observer, levels, time);
  }

  @Produces
  @Singleton
  Redecisions redecisions() {
    return new StoredRedecisions(new ViewReader(control), lookingBack);
  }

  @Produces
  @Singleton
  Past past(
      EventReader reader,
      Charts charts,
      Levels levels,
      Inventory inventory,
      @ConfigProperty(name = "failover.observer") String observer,
      Time time) {
    return new StoredPast(
        reader,
        new ViewReader(control),
        new PastNumbers(control, levels),
        charts,
        inventory::regions,
        lookingBack,
        observer,
        time);
  }

  @Produces
  @Singleton
  IncidentReports incidentReports(
      ReplicaSource replicaSource,
      RecentHistory recent,
      Charts charts,
      Inventory inventory,
      Time time) {
    return new StoredReports(new EventReader(replicaSource), recent, charts, inventory, time);
  }

  @Produces
  @Singleton
  IncidentNotes notes(
      Incidents incidents,
      EventReader reader,
      RecentHistory recent,
      Charts charts,
      Inventory inventory,
      Event<DomainEvent> happened,
      Ids ids,
      Time time) {
    // Read from the primary, because a follow-up can be completed right after it is added.
    StoredReports reports = new StoredReports(reader, recent, charts, inventory, time);
    return new RecordedNotes(
        incidents, reports::own, happened::fire, new EventAppender(control), ids, time);
  }

  @Produces
  @Singleton
  Audit audit(ReplicaSource replicaSource) {
    return new StoredAudit(replicaSource);
  }

  /** The disk buffers used while the control database is unavailable. */
  record Journals(EventJournal events, SampleJournal samples) {
    static final Journals NONE = new Journals(EventJournal.NONE, SampleJournal.NONE);

    /**
     * @param maxBytes how large each of the two files may become
     */
    static Journals in(Path directory, long maxBytes) {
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
      guarded(() -> recorded.fire(event));
    }

    @Override
    public void changed(Incident incident) {
      guarded(() -> changed.fire(new IncidentChanged(incident)));
    }

    /** Keeps a failing listener from interrupting the event's producer, which may be a failover. */
    private static void guarded(Runnable fire) {
      try {
        fire.run();
      } catch (RuntimeException e) {
        LOG.log(Level.ERROR, "A history listener failed", e);
      }
    }
  }
}
