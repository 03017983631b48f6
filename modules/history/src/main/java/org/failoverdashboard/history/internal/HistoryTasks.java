package org.failoverdashboard.history.internal;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTask.Step;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.failover.api.InstanceRegistry;
import org.failoverdashboard.history.domain.charts.NodeSampler;
import org.failoverdashboard.history.domain.events.StateChangeFilter;
import org.failoverdashboard.history.internal.charts.ReplicaRoutingDataSource;
import org.failoverdashboard.history.internal.events.EventRecorder;
import org.failoverdashboard.history.internal.events.JdbcEventStore;
import org.failoverdashboard.history.internal.incidents.DependentReporter;
import org.failoverdashboard.history.internal.incidents.ProtectionTracker;
import org.failoverdashboard.history.internal.playback.ClusterViewRecorder;
import org.failoverdashboard.history.internal.retention.EventRetention;
import org.failoverdashboard.history.internal.samples.SampleMaintenance;
import org.failoverdashboard.history.internal.samples.SampleQueue;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;

/** The periodic sampling, protection, rollup and retention tasks. */
@ApplicationScoped
class HistoryTasks {

  private final NodeSampler sampler = new NodeSampler();

  @Inject private LiveClusterViews live;
  @Inject private MonitoringService monitoring;
  @Inject private ClusterViewRecorder views;
  @Inject private StateChangeFilter stateChanges;
  @Inject private EventRecorder recorder;
  @Inject private SampleQueue queue;
  @Inject private SampleMaintenance maintenance;
  @Inject private JdbcEventStore store;
  @Inject private EventRetention retention;
  @Inject private ReplicaRoutingDataSource replica;
  @Inject private ControlDatabase database;
  @Inject private ProtectionTracker protection;
  @Inject private DependentReporter dependents;
  @Inject private InstanceRegistry instances;
  @Inject private Event<DomainEvent> events;
  @Inject private Time time;

  private boolean partitionsCreated;

  @Produces
  List<PeriodicTask> tasks() {
    Duration oneSecond = Duration.ofSeconds(1);
    // Partitions are created days ahead, so these steps may fail for days.
    List<Step> retentionSteps =
        List.of(
            new Step("create-partitions", maintenance::createUpcomingPartitions),
            new Step("close-abandoned-incidents", store::closeAbandonedIncidents),
            new Step("drop-expired-samples", maintenance::dropExpired),
            new Step("delete-expired-events", retention::purge));
    return List.of(
        new PeriodicTask("sample-nodes", oneSecond, this::sampleNodes),
        new PeriodicTask("check-read-replica", oneSecond, replica::check),
        new PeriodicTask("check-protection", oneSecond, this::checkProtection)
            .when(database::migrated),
        new PeriodicTask("roll-up-samples", Duration.ofSeconds(10), this::rollUpSamples)
            .when(database::migrated),
        new PeriodicTask("retain-history", Duration.ofMinutes(5), retentionSteps)
            .when(database::migrated));
  }

  private void sampleNodes() {
    long nanos = time.nanoTime();
    queue.offer(
        sampler.take(
            live.clusters(), cluster -> monitoring.commitTime(cluster, nanos), time.now(), nanos));
    views.catchUp();
    stateChanges.update(instances.all(), time.now(), recorder::record);
  }

  private void checkProtection() throws SQLException {
    if (instances.all().stream().anyMatch(instance -> instance.here() && instance.leads())) {
      dependents.report(Actor.instance(monitoring.instanceName()), events::fire);
      protection.check(Actor.instance(monitoring.instanceName()), events::fire);
    }
  }

  private void rollUpSamples() throws SQLException {
    if (!partitionsCreated) {
      maintenance.createUpcomingPartitions();
      partitionsCreated = true;
    }
    maintenance.rollUp();
  }
}
