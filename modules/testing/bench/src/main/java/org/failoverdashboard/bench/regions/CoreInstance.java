package org.failoverdashboard.bench.regions;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import javax.sql.DataSource;
import org.failoverdashboard.bench.servers.DirectNodes;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTaskRunner;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.PendingWorkDispatcher;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.failover.internal.instances.JdbcVoteStore;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.instances.ReservedConnections;
import org.failoverdashboard.failover.internal.instances.StatementBatcher;
import org.failoverdashboard.failover.internal.repository.JdbcFailoverRepository;
import org.failoverdashboard.failover.internal.servers.VirtualThreadExecutor;
import org.failoverdashboard.fixtures.PlaintextCipher;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.history.api.StandaloneRecorder;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.ClusterViewChanged;
import org.failoverdashboard.monitoring.domain.ClusterMonitor;
import org.failoverdashboard.monitoring.internal.redis.RedisLiveStore;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The production monitors, supervisors, lease, votes, failover log, event store and Redis views of
 * one instance, inside the benchmark's process. It has no Liberty, readiness checks or alerts.
 */
final class CoreInstance
    implements ClusterMonitor.MonitoringListener, PendingWorkDispatcher.WorkReceiver {
  private record Signal(Semaphore permits) implements ClusterSupervisor.WakeSignal {
    @Override
    public void signal() {
      permits.release();
    }

    @Override
    public void await() throws InterruptedException {
      permits.acquire();
      permits.drainPermits();
    }
  }

  private static final ThreadFactory THREADS = Thread.ofVirtual().factory();

  private final Map<ClusterId, ClusterSupervisor> supervisors = new ConcurrentHashMap<>();
  private final DistantControlPlane controlPlane;
  private final DirectNodes nodes;
  private final DirectMonitoring monitoring;
  private final RedisLiveStore views;
  private final String name;
  private final Time time;

  CoreInstance(String name, DistantControlPlane controlPlane, DirectNodes nodes, Time time) {
    this.name = name;
    this.controlPlane = controlPlane;
    this.nodes = nodes;
    this.time = time;
    monitoring = new DirectMonitoring(name, nodes, time);
    views = RedisLiveStore.at(controlPlane.redisUrl(), monitoring, THREADS, time);
  }

  void start(List<Cluster> clusters) {
    // The sizes are the defaults of control-database.xml.
    DataSource pool = controlPlane.pool(20);
    DataSource reserved = controlPlane.pool(6);
    StatementBatcher batcher = new StatementBatcher(new ReservedConnections(reserved), THREADS);
    LeaderLease lease = new LeaderLease(reserved, name + "/run", time);
    var votes = new JdbcVoteStore(pool, batcher, name);
    var repository =
        new JdbcFailoverRepository(
            pool,
            lease.holder(),
            new PlaintextCipher(),
            monitoring.inventory(),
            name,
            _ -> {},
            batcher);
    var emitter =
        new EventEmitter(
            StandaloneRecorder.start(pool, controlPlane.directory(name), time)::record,
            new UuidV7(time, new Random()),
            time);
    var breaker =
        new FailoverCircuitBreaker(
            new MassFailureDetector(MassFailureDetector.Limits.DEFAULT),
            List::of,
            lease,
            emitter,
            Actor.observer(name),
            time);
    var snapshots =
        new SnapshotFactory(monitoring, new ReadyDatabase(), lease, votes, breaker, time);
    var context =
        new SupervisorContext(
            monitoring,
            repository,
            lease,
            nodes,
            new VirtualThreadExecutor(THREADS),
            emitter,
            time,
            StepTimeouts.DEFAULT);
    for (Cluster cluster : clusters) {
      var supervisor =
          new ClusterSupervisor(
              cluster.id(),
              context,
              snapshots,
              PreflightChecks.NONE,
              ClusterSupervisor.DecisionListener.NONE,
              new Signal(new Semaphore(0)));
      supervisors.put(cluster.id(), supervisor);
      monitoring.start(
          "supervise",
          () ->
              supervisor.run(failure -> {
                throw failure;
              }));
      monitoring.monitor(cluster, this);
    }
    views.start();
    var work = new PendingWorkDispatcher(repository, lease, snapshots);
    repeat("renew-lease", LeaderLease.RENEWAL_INTERVAL, lease::renew);
    repeat("read-failovers", Duration.ofSeconds(1), () -> work.read(this));
    repeat("read-primaries", Duration.ofSeconds(1), () -> readPrimaries(pool));
    RoundRobinBatcher renewals = new RoundRobinBatcher(20);
    repeat(
        "renew-views",
        Duration.ofMillis(250),
        () ->
            renewals
                .next(clusters, Cluster::id)
                .forEach(it -> views.share(monitoring.monitorOf(it.id()).view())));
    repeat(
        "wake-supervisors",
        Duration.ofMillis(250),
        () ->
            supervisors.forEach((id, supervisor) -> {
              monitoring.monitorOf(id).reevaluate();
              supervisor.onTick();
            }));
  }

  /** Ends the only threads that would keep the process alive. */
  void disconnectRedis() {
    views.close();
  }

  private void readPrimaries(DataSource pool) throws SQLException {
    Sql.each(
        pool,
        "select cluster_id, term, new_primary from failover where new_primary is not null",
        row ->
            monitoring
                .inventory()
                .published(
                    new ClusterId(row.getObject(1, UUID.class)),
                    row.getLong(2),
                    new NodeId(row.getObject(3, UUID.class))));
  }

  private void repeat(String task, Duration interval, PeriodicTask.Action action) {
    new PeriodicTaskRunner(new PeriodicTask(task, interval, action), time)
        .startLoop(Thread.ofPlatform().daemon().factory());
  }

  @Override
  public void observed(ClusterObserved observed) {
    supervisor(observed.observations().cluster().id()).observed(observed);
  }

  @Override
  public void changed(ClusterView before, ClusterViewChanged after) {
    if (before.diagnosis().kind() != after.view().diagnosis().kind()) {
      views.share(after.view());
    }
  }

  @Override
  public void resume(ClusterId cluster, FailoverClaim claim) {
    supervisor(cluster).resume(claim);
  }

  @Override
  public void takeOverIncident(ClusterId cluster, RecordedIncident incident) {
    supervisor(cluster).takeOverIncident(incident);
  }

  private ClusterSupervisor supervisor(ClusterId cluster) {
    return Objects.requireNonNull(supervisors.get(cluster));
  }
}
