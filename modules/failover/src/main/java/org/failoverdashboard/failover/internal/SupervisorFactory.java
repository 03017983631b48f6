package org.failoverdashboard.failover.internal;

import jakarta.inject.Inject;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.core.supervise.Poolers;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.SupervisorContext;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.internal.servers.NodeOperationsFactory;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.failover.internal.servers.VirtualThreadExecutor;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Creates the supervisor of each cluster. */
@SingletonBean
record SupervisorFactory(
    MonitoringService monitoring,
    FailoverRepository repository,
    Leadership leadership,
    NodeOperationsFactory servers,
    SnapshotFactory snapshots,
    PreflightChecks readiness,
    ManagerClient managers,
    Poolers poolers,
    HookRunner hooks,
    SlotHandover.Factory slots,
    RejoinCommand rejoin,
    DecisionRecorder recorder,
    FailoverErrorLog errors,
    EventEmitter emitter,
    ThreadFactory threads,
    Time time) {
  @Inject
  SupervisorFactory {}

  ClusterSupervisor create(ClusterId cluster, ClusterSupervisor.WakeSignal wakeSignal) {
    SupervisorContext context =
        new SupervisorContext(
            monitoring,
            repository,
            leadership,
            servers.forCluster(cluster),
            new VirtualThreadExecutor(threads),
            emitter,
            time,
            StepTimeouts.DEFAULT,
            managers,
            poolers,
            hooks,
            slots,
            Optional.of(rejoin.in(threads)),
            errors.forCluster(cluster));
    return new ClusterSupervisor(
        cluster, context, snapshots, readiness, recorder.forCluster(), wakeSignal);
  }
}
