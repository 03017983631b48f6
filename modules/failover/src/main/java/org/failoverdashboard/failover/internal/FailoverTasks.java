package org.failoverdashboard.failover.internal;

import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTask.Action;
import org.failoverdashboard.common.tasks.PeriodicTask.Step;
import org.failoverdashboard.common.tasks.PeriodicTask.Trigger;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.failover.internal.archive.ArchiveGapStore;
import org.failoverdashboard.failover.internal.archive.ArchiveMonitor;
import org.failoverdashboard.failover.internal.clients.DependentStore;
import org.failoverdashboard.failover.internal.clients.DependentTracker;
import org.failoverdashboard.failover.internal.clients.PollTokenStore;
import org.failoverdashboard.failover.internal.hooks.ConfiguredHooks;
import org.failoverdashboard.failover.internal.hosts.HostAccessStore;
import org.failoverdashboard.failover.internal.instances.JdbcVoteStore;
import org.failoverdashboard.failover.internal.losttransactions.LostTransactionStore;
import org.failoverdashboard.failover.internal.maintenance.JobExecutor;
import org.failoverdashboard.failover.internal.moves.RegionMoveExecutor;
import org.failoverdashboard.failover.internal.operations.DefaultApprovalService;
import org.failoverdashboard.failover.internal.operations.DefaultSwitchoverScheduler;
import org.failoverdashboard.failover.internal.operations.DrillSwitchback;
import org.failoverdashboard.failover.internal.readiness.OwnershipStore;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.failover.internal.readiness.ReadinessScheduler;
import org.failoverdashboard.failover.internal.readiness.SafeguardStore;
import org.failoverdashboard.failover.internal.repository.JdbcFailoverRepository;
import org.failoverdashboard.failover.internal.servers.ConsumerProtectionReconciler;
import org.failoverdashboard.failover.internal.servers.FenceMonitor;
import org.failoverdashboard.failover.internal.servers.LogicalSlotReconciler;
import org.failoverdashboard.failover.internal.servers.ReplicationSlotReconciler;
import org.failoverdashboard.monitoring.api.InstanceLoad;
import org.failoverdashboard.regions.api.inventory.Inventory;

/** The failover module's periodic tasks, except for the renewal of the leader lease. */
@SingletonBean
record FailoverTasks(
    Inventory inventory,
    ControlDatabase database,
    SupervisorRegistry supervisors,
    ReadinessMonitor readiness,
    OwnershipStore ownership) {
  @Inject
  FailoverTasks {}

  @Produces
  List<PeriodicTask> supervision(
      FenceMonitor fences, ReadinessScheduler checks, InstanceLoad load) {
    BooleanSupplier warmUpDue = load.deferrable();
    BooleanSupplier readinessDue = load.deferrable();
    return List.of(
        task("wake-supervisors", Duration.ofMillis(250), supervisors::wakeAll)
            .triggeredBy(Trigger.VIRTUAL_THREAD),
        task("warm-up-failover", Duration.ofMillis(500), supervisors::warmUp)
            .triggeredBy(Trigger.VIRTUAL_THREAD)
            .when(() -> isInventoryCurrent() && warmUpDue.getAsBoolean()),
        task("check-readiness", ReadinessScheduler.TICK_INTERVAL, checks::checkDueClusters)
            .triggeredBy(Trigger.VIRTUAL_THREAD)
            .when(() -> isInventoryCurrent() && ownership.known() && readinessDue.getAsBoolean()),
        task("check-failover-log", Duration.ofSeconds(5), supervisors::dryRunRecords),
        task("check-fences", Duration.ofSeconds(1), fences::reconcile));
  }

  @Produces
  List<PeriodicTask> upkeep(
      ReplicationSlotReconciler slots,
      LostTransactionStore lostTransactions,
      JdbcFailoverRepository failovers) {
    return List.of(
        withControlDatabase(
            task("untrack-failovers", Duration.ofMinutes(10), failovers::untrackFinished)),
        withControlDatabase(task("maintain-slots", Duration.ofSeconds(30), slots::reconcile)),
        withControlDatabase(task("maintain-new-slots", Duration.ofSeconds(2), slots::reconcileNew)),
        withControlDatabase(
            task("expire-lost-rows", Duration.ofMinutes(10), lostTransactions::expireRows)));
  }

  @Produces
  PeriodicTask dependents(DependentTracker tracker, DependentStore store, Leadership leadership) {
    return task(
            "track-dependents",
            Duration.ofSeconds(1),
            () -> {
              if (leadership.leading()) {
                tracker.track();
              }
            })
        .when(() -> isInventoryCurrent() && store.isLoaded());
  }

  /** The workflows precede the dispatch, so that their operations start in the same run. */
  @Produces
  PeriodicTask reconciliation(
      JdbcCircuitBreakerService breaker,
      SnapshotFactory snapshots,
      JdbcVoteStore votes,
      HostAccessStore hostAccess,
      LogicalSlotReconciler logicalSlots,
      ConsumerProtectionReconciler consumers,
      RegionMoveExecutor moves,
      DefaultSwitchoverScheduler scheduler,
      ArchiveGapStore archiveGaps,
      ArchiveMonitor archives,
      SafeguardStore safeguards,
      DependentStore dependents,
      PollTokenStore pollTokens,
      RejoinCoordinator rejoins,
      JobExecutor jobs,
      DrillSwitchback drills,
      ConfiguredHooks hooks,
      DefaultApprovalService approvals) {
    List<Step> steps =
        List.of(
            new Step("read-circuit-breaker", breaker::pollReleases),
            new Step("read-instances", () -> snapshots.instances(votes.instances())),
            new Step("read-host-access", hostAccess::refresh),
            new Step("read-failovers", supervisors::readRecords),
            new Step("maintain-logical-slots", logicalSlots::reconcile),
            new Step("protect-logical-consumers", consumers::reconcile),
            new Step("advance-moves", moves::reconcile),
            new Step("start-scheduled-switchovers", scheduler::reconcile),
            new Step("dispatch-operations", supervisors::dispatchOperations),
            new Step("read-archive-gaps", archiveGaps::refresh),
            new Step("check-wal-archives", archives::reconcile),
            new Step("rejoin-nodes", rejoins::reconcile),
            new Step("run-maintenance-jobs", jobs::reconcile),
            new Step("switch-back-after-drills", () -> drills.submitDue(logicalSlots.preparing())),
            new Step("check-hooks", () -> hooks.refresh(readiness)),
            new Step("record-safeguards", safeguards::reconcile),
            new Step("read-dependents", dependents::refresh),
            new Step("read-poll-secret", pollTokens::load),
            new Step("expire-approvals", approvals::expire),
            new Step("read-ownership", ownership::read));
    return withControlDatabase(
        new PeriodicTask("reconcile-clusters", Duration.ofSeconds(1), steps)
            .atStartup()
            .sharingConnection());
  }

  private PeriodicTask task(String name, Duration interval, Action action) {
    return new PeriodicTask(name, interval, action).atStartup().when(this::isInventoryCurrent);
  }

  private PeriodicTask withControlDatabase(PeriodicTask task) {
    return task.when(() -> isInventoryCurrent() && database.migrated())
        .onOutage(database::reportUnavailable);
  }

  /** The local copy may name a former primary, so acting on it could fence the current one. */
  private boolean isInventoryCurrent() {
    return !inventory.isLocalCopy();
  }
}
