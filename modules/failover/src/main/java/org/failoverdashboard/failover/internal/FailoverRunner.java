package org.failoverdashboard.failover.internal;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.threads.LoopProgress;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.failover.internal.PeriodicJobRunner.Job;
import org.failoverdashboard.failover.internal.clients.ClientRouter;
import org.failoverdashboard.failover.internal.hooks.ConfiguredHooks;
import org.failoverdashboard.failover.internal.lost.LostTransactionStore;
import org.failoverdashboard.failover.internal.observers.LeaderElection;
import org.failoverdashboard.failover.internal.observers.LeaderLease;
import org.failoverdashboard.failover.internal.readiness.OwnershipStore;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.failover.internal.servers.FenceMonitor;
import org.failoverdashboard.failover.internal.servers.ReplicationSlotReconciler;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;

/**
 * Runs and stops the failover module. The caller runs each {@link FailoverTask} at its interval and
 * passes in the observations.
 */
public final class FailoverRunner {
  /**
   * Enough for a switchover to finish or roll back. Liberty waits 20 s (server.xml, {@code
   * stopTimeout}).
   */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private final FailoverDependencies given;
  private final LeaderLease lease;
  private final LeaderElection leaderElection;
  private final SupervisorRegistry supervisorRegistry;
  private final SnapshotFactory snapshotFactory;
  private final PeriodicJobRunner jobs;
  private final FenceMonitor fenceMonitor;
  private final ReplicationSlotReconciler slotReconciler;
  private final LostTransactionStore lostTransactions;
  private final OwnershipStore ownershipStore;
  private final ReadinessMonitor readiness;
  private final ClientRouter clients;
  private final ConfiguredHooks hooks;

  FailoverRunner(
      FailoverDependencies given,
      LeaderLease lease,
      LeaderElection leaderElection,
      SupervisorRegistry supervisorRegistry,
      SnapshotFactory snapshotFactory,
      PeriodicJobRunner jobs,
      FenceMonitor fenceMonitor,
      ReplicationSlotReconciler slotReconciler,
      LostTransactionStore lostTransactions,
      OwnershipStore ownershipStore,
      ReadinessMonitor readiness,
      ClientRouter clients,
      ConfiguredHooks hooks) {
    this.given = given;
    this.lease = lease;
    this.leaderElection = leaderElection;
    this.supervisorRegistry = supervisorRegistry;
    this.snapshotFactory = snapshotFactory;
    this.jobs = jobs;
    this.fenceMonitor = fenceMonitor;
    this.slotReconciler = slotReconciler;
    this.lostTransactions = lostTransactions;
    this.ownershipStore = ownershipStore;
    this.readiness = readiness;
    this.clients = clients;
    this.hooks = hooks;
  }

  /** Runs one periodic task. */
  public void perform(FailoverTask failoverTask) {
    switch (failoverTask) {
      case LEAD -> run("renew the leader lease", this::renewLease);
      case RECORDS -> {
        if (given.control().migrated()) {
          jobs.runAll();
        }
      }
      case WAKE_SUPERVISORS -> supervisorRegistry.wakeAll();
      case WARM_UP -> supervisorRegistry.warmUp();
      case DRY_RUN -> supervisorRegistry.dryRunRecords();
      case FENCES -> fenceMonitor.reconcile();
      case SLOTS -> run("maintain replication slots", slotReconciler::reconcile);
      case SLOTS_OF_NEW_CLUSTERS -> run("maintain replication slots", slotReconciler::reconcileNew);
      case LOST_ROWS -> run("delete expired lost rows", lostTransactions::expireRows);
      case READINESS -> {
        if (ownershipStore.known()) {
          readiness.checkDueClusters();
        }
      }
    }
  }

  /** Passes an observation to its supervisor without blocking. */
  public void observed(ClusterObserved observed) {
    supervisorRegistry.observed(observed);
  }

  /** Applies added, changed and removed clusters. */
  public void inventoryChanged() {
    supervisorRegistry.reconcile();
    clients.inventoryChanged();
  }

  /** Returns the decision loop of each cluster, without taking a lock. */
  public List<LoopProgress> supervisorProgress() {
    return supervisorRegistry.progress();
  }

  /** Gives up leadership for the rest of this run. */
  public void resign() {
    leaderElection.resign();
    perform(FailoverTask.LEAD);
  }

  /** Waits for running failovers, stops the supervisors and releases the leader lease. */
  public void stop() {
    supervisorRegistry.stopDispatching();
    hooks.stop();
    try {
      awaitSupervisors();
    } catch (InterruptedException now) {
      Thread.currentThread().interrupt();
    }
    supervisorRegistry.stopAll();
    clients.stop();
    run("release the leader lease", lease::release);
  }

  /**
   * Waits for the supervisors, so that no primary is left quiesced. The timers have stopped, so
   * this renews the lease while a failover or switchover is running.
   */
  private void awaitSupervisors() throws InterruptedException {
    long begun = given.time().nanoTime();
    long renewed = begun;
    long now = begun;
    while (!supervisorRegistry.haveEnded() && now - begun < STOP_TIMEOUT.toNanos()) {
      if (!snapshotFactory.isActing()) {
        supervisorRegistry.end();
      }
      if (snapshotFactory.isActing() && now - renewed >= FailoverTask.LEAD.every().toNanos()) {
        renewed = now;
        perform(FailoverTask.LEAD);
        run("read the running failovers", supervisorRegistry::readRecords);
        supervisorRegistry.wakeAll();
      }
      given.time().sleep(Duration.ofMillis(20));
      now = given.time().nanoTime();
    }
  }

  /** Any SQL error here counts as an outage, because no failover can start without the lease. */
  private void renewLease() throws SQLException {
    try {
      leaderElection.renew();
      given.control().reportAvailable();
    } catch (SQLException error) {
      given.control().reportUnavailable(String.valueOf(error.getMessage()));
      throw error;
    }
  }

  private void run(String action, PeriodicJobRunner.Task task) {
    if (given.control().migrated()) {
      jobs.run(new Job(action, task));
    }
  }
}
