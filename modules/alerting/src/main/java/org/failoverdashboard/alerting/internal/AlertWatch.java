package org.failoverdashboard.alerting.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.alerting.api.Channels;
import org.failoverdashboard.alerting.domain.AlertEvaluator;
import org.failoverdashboard.alerting.domain.AlertFacts;
import org.failoverdashboard.alerting.domain.AlertTable;
import org.failoverdashboard.alerting.domain.Pace;
import org.failoverdashboard.alerting.domain.WatchedCluster;
import org.failoverdashboard.failover.api.Appointments;
import org.failoverdashboard.failover.api.Approvals;
import org.failoverdashboard.failover.api.MoveService;
import org.failoverdashboard.failover.api.Observers;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.api.RunningObserver;
import org.failoverdashboard.failover.api.StormBrakeService;
import org.failoverdashboard.history.api.HistoryUnavailableException;
import org.failoverdashboard.history.api.charts.Charts;
import org.failoverdashboard.history.api.charts.Charts.Usual;
import org.failoverdashboard.history.api.events.EventBacklog;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.IncidentChanged;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.sharing.RedisHealth;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Collects the system state and opens or resolves alerts. Only the leader instance does this,
 * because instances can have different views.
 */
@ApplicationScoped
public class AlertWatch {
  private static final Logger LOG = System.getLogger(AlertWatch.class.getName());

  /** A failover can start and finish between two evaluations. */
  private static final Duration LATELY = Duration.ofSeconds(20);

  private static final int RECENT = 500;

  private LiveState live;
  private ClusterWatches watches;
  private ReadinessService readying;
  private Incidents incidents;
  private Charts charts;
  private Observers observers;
  private StormBrakeService braking;
  private Approvals approvals;
  private Appointments appointments;
  private MoveService moving;
  private RedisHealth sharing;
  private EventBacklog recording;
  private StoredAlerts alerts;
  private Channels channels;
  private Time time;
  private Map<NodeId, Usual> usual = Map.of();
  private @Nullable Instant usualOf;

  /** The time of the latest confirmed primary failure. */
  private volatile @Nullable Instant lostAt;

  private final AlertEvaluator lookout = new AlertEvaluator(AlertTable.ROWS);

  /** For the container's proxy only. */
  @SuppressWarnings("NullAway.Init")
  protected AlertWatch() {}

  @Inject
  AlertWatch(
      LiveState live,
      ClusterWatches watches,
      ReadinessService readying,
      Incidents incidents,
      Charts charts,
      Observers observers,
      StormBrakeService braking,
      Approvals approvals,
      Appointments appointments,
      MoveService moving,
      RedisHealth sharing,
      EventBacklog recording,
      StoredAlerts alerts,
      Channels channels,
      Time time) {
    this.live = live;
    this.watches = watches;
    this.readying = readying;
    this.incidents = incidents;
    this.charts = charts;
    this.observers = observers;
    this.braking = braking;
    this.approvals = approvals;
    this.appointments = appointments;
    this.moving = moving;
    this.sharing = sharing;
    this.recording = recording;
    this.alerts = alerts;
    this.channels = channels;
    this.time = time;
  }

  /** Called on the thread that records events. */
  void changed(@Observes IncidentChanged changed) {
    Incident incident = changed.incident();
    Instant last = lostAt;
    if (incident.kind() == Incident.Kind.FAILOVER) {
      AlertTable.lostAt(incident)
          .filter(at -> last == null || at.isAfter(last))
          .ifPresent(at -> lostAt = at);
    }
  }

  boolean isPressing() {
    return Pace.isPressing(lostAt, time.now());
  }

  /**
   * @return whether this instance is the leader
   * @throws org.failoverdashboard.regions.api.ControlDatabaseException if the control database is
   *     unavailable
   */
  boolean look() {
    List<RunningObserver> all = observers.all();
    List<RunningObserver> leading =
        all.stream().filter(observer -> observer.here() && observer.leads()).toList();
    leading.forEach(me ->
        alerts.change(
            lookout.look(seen(all), alerts.open(), time.nanoTime()), Actor.observer(me.name())));
    return !leading.isEmpty();
  }

  /** Loads the latency baselines once per hour, and keeps the previous ones on failure. */
  private Map<NodeId, Usual> usual() {
    Instant hour = time.now().truncatedTo(ChronoUnit.HOURS);
    if (!hour.equals(usualOf)) {
      usualOf = hour;
      try {
        usual = charts.usual(hour);
      } catch (HistoryUnavailableException away) {
        LOG.log(Level.DEBUG, "Could not load the latency baselines for this hour", away);
      }
    }
    return usual;
  }

  AlertFacts seen(List<RunningObserver> all) {
    Map<NodeId, Usual> usual = usual();
    Instant since = time.now().minus(LATELY);
    Map<String, List<Incident>> byCluster =
        Stream.concat(incidents.running().stream(), incidents.recent(RECENT).stream())
            .distinct()
            .filter(incident -> incident.endedAt() == null || incident.endedAt().isAfter(since))
            .collect(Collectors.groupingBy(Incident::cluster));
    return new AlertFacts(
        time.now(),
        live.clusters().stream()
            .map(view ->
                new WatchedCluster(
                    view,
                    readying.of(view.id()).orElse(null),
                    byCluster.getOrDefault(view.name(), List.of()),
                    view.primary() == null ? null : usual.get(view.primary()),
                    watches.commitTime(view.id(), time.nanoTime()).orElse(null)))
            .toList(),
        all,
        braking.state().storm(),
        sharing.available(),
        recording.status().storing(),
        channels.all(),
        approvals.waiting(),
        AlertFacts.calledOff(appointments.all(), time.now()),
        moving.closed());
  }
}
