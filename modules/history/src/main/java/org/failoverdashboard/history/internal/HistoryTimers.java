package org.failoverdashboard.history.internal;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.Timeout;
import jakarta.ejb.Timer;
import jakarta.ejb.TimerConfig;
import jakarta.ejb.TimerService;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.history.domain.charts.NodeSampler;
import org.failoverdashboard.history.internal.charts.ReplicaRoutingDataSource;
import org.failoverdashboard.history.internal.events.JdbcEventStore;
import org.failoverdashboard.history.internal.incidents.ProtectionTracker;
import org.failoverdashboard.history.internal.past.ClusterViewRecorder;
import org.failoverdashboard.history.internal.retention.EventRetention;
import org.failoverdashboard.history.internal.samples.SampleMaintenance;
import org.failoverdashboard.history.internal.samples.SampleQueue;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;

/**
 * Runs the periodic sampling, protection, rollup and retention tasks. Each instance has its own
 * non-persistent timers.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class HistoryTimers {
  private static final Logger LOG = System.getLogger(HistoryTimers.class.getName());

  enum HistoryTask {
    SAMPLE(Duration.ofSeconds(1)),
    CHECK_PROTECTION(Duration.ofSeconds(1)),
    ROLL_UP(Duration.ofSeconds(10)),
    /** How far the read replica is behind. */
    ASK_REPLICA(Duration.ofSeconds(1)),
    /** Partitions are made days ahead, so this may fail for days. */
    KEEP(Duration.ofMinutes(5));

    private final Duration every;

    HistoryTask(Duration every) {
      this.every = every;
    }

    Duration every() {
      return every;
    }
  }

  private final NodeSampler sampler = new NodeSampler();

  @Inject private LiveClusterViews live;
  @Inject private MonitoringService monitors;
  @Inject private ClusterViewRecorder views;
  @Inject private SampleQueue queue;
  @Inject private SampleMaintenance upkeep;
  @Inject private JdbcEventStore store;
  @Inject private EventRetention retention;
  @Inject private ReplicaRoutingDataSource replica;
  @Inject private ControlDatabase database;
  @Inject private ProtectionTracker protection;
  @Inject private InstanceRegistry instances;
  @Inject private Event<DomainEvent> events;
  @Inject private Time time;

  @Resource private TimerService timers;

  private boolean partitioned;

  /** By their names: any info but a string the container serializes for each call. */
  @PostConstruct
  void start() {
    for (HistoryTask historyTask : HistoryTask.values()) {
      timers.createIntervalTimer(
          historyTask.every().toMillis(),
          historyTask.every().toMillis(),
          new TimerConfig(historyTask.name(), false));
    }
  }

  /** What fails is tried again when it is due the next time. */
  @Timeout
  void due(Timer timer) {
    HistoryTask historyTask = HistoryTask.valueOf((String) timer.getInfo());
    try {
      switch (historyTask) {
        case SAMPLE -> {
          long nanos = time.nanoTime();
          queue.offer(
              sampler.take(
                  live.clusters(),
                  cluster -> monitors.commitTime(cluster, nanos),
                  time.now(),
                  nanos));
          views.catchUp();
        }
        case CHECK_PROTECTION -> checkProtection();
        case ROLL_UP -> rollUp();
        case ASK_REPLICA -> replica.check();
        case KEEP -> keep();
      }
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.WARNING, "History task {0} failed and will be retried: {1}", historyTask, e);
    }
  }

  private void checkProtection() throws SQLException {
    if (database.migrated()
        && instances.all().stream().anyMatch(instance -> instance.here() && instance.leads())) {
      protection.check(Actor.observer(monitors.instanceName()), events::fire);
    }
  }

  private void rollUp() throws SQLException {
    if (!database.migrated()) {
      return;
    }
    if (!partitioned) {
      upkeep.createUpcomingPartitions();
      partitioned = true;
    }
    upkeep.rollUp();
  }

  private void keep() throws SQLException {
    if (!database.migrated()) {
      return;
    }
    upkeep.createUpcomingPartitions();
    store.closeAbandonedIncidents();
    upkeep.dropExpired();
    retention.purge();
  }
}
