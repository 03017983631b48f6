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
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.history.domain.charts.Sampler;
import org.failoverdashboard.history.internal.charts.ReplicaSource;
import org.failoverdashboard.history.internal.events.JdbcEventStore;
import org.failoverdashboard.history.internal.past.ViewRecorder;
import org.failoverdashboard.history.internal.retention.EventRetention;
import org.failoverdashboard.history.internal.samples.SampleQueue;
import org.failoverdashboard.history.internal.samples.SampleUpkeep;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.views.LiveState;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.time.Time;

/**
 * Runs the periodic sampling, rollup and retention tasks. Each instance has its own non-persistent
 * timers.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class HistoryTimers {
  private static final Logger LOG = System.getLogger(HistoryTimers.class.getName());

  enum Duty {
    SAMPLE(Duration.ofSeconds(1)),
    ROLL_UP(Duration.ofSeconds(10)),
    /** How far the read replica is behind. */
    ASK_REPLICA(Duration.ofSeconds(1)),
    /** Partitions are made days ahead, so this may fail for days. */
    KEEP(Duration.ofMinutes(5));

    private final Duration every;

    Duty(Duration every) {
      this.every = every;
    }

    Duration every() {
      return every;
    }
  }

  private final Sampler sampler = new Sampler();

  @Inject private LiveState live;
  @Inject private ClusterWatches watches;
  @Inject private ViewRecorder views;
  @Inject private SampleQueue queue;
  @Inject private SampleUpkeep upkeep;
  @Inject private JdbcEventStore store;
  @Inject private EventRetention retention;
  @Inject private ReplicaSource replica;
  @Inject private ControlDatabase database;
  @Inject private Time time;

  @Resource private TimerService timers;

  private boolean partitioned;

  /** By their names: any info but a string the container serializes for each call. */
  @PostConstruct
  void start() {
    for (Duty duty : Duty.values()) {
      timers.createIntervalTimer(
          duty.every().toMillis(), duty.every().toMillis(), new TimerConfig(duty.name(), false));
    }
  }

  /** What fails is tried again when it is due the next time. */
  @Timeout
  void due(Timer timer) {
    Duty duty = Duty.valueOf((String) timer.getInfo());
    try {
      switch (duty) {
        case SAMPLE -> {
          long nanos = time.nanoTime();
          queue.offer(
              sampler.take(
                  live.clusters(),
                  cluster -> watches.commitTime(cluster, nanos),
                  time.now(),
                  nanos));
          views.catchUp();
        }
        case ROLL_UP -> rollUp();
        case ASK_REPLICA -> replica.check();
        case KEEP -> keep();
      }
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.WARNING, "History task {0} failed and will be retried: {1}", duty, e);
    }
  }

  private void rollUp() throws SQLException {
    if (!database.migrated()) {
      return;
    }
    if (!partitioned) {
      upkeep.makeAhead();
      partitioned = true;
    }
    upkeep.rollUp();
  }

  private void keep() throws SQLException {
    if (!database.migrated()) {
      return;
    }
    upkeep.makeAhead();
    store.endLeftOpen();
    upkeep.retain();
    retention.retire();
  }
}
