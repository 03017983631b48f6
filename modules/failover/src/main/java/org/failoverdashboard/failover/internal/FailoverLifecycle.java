package org.failoverdashboard.failover.internal;

import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.tasks.PeriodicTask;
import org.failoverdashboard.common.tasks.PeriodicTaskRunner;
import org.failoverdashboard.common.threads.LoopProgress;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.failover.internal.clients.ClientRouter;
import org.failoverdashboard.failover.internal.hooks.ConfiguredHooks;
import org.failoverdashboard.failover.internal.instances.LeaderElection;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.regions.api.inventory.Inventory;

/**
 * Keeps the supervisors in line with the inventory, holds the leader lease, and stops both safely.
 */
@SingletonBean
public final class FailoverLifecycle {
  /**
   * Enough for a switchover to finish or roll back. Liberty waits 20 s (server.xml, {@code
   * stopTimeout}).
   */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private final Inventory inventory;
  private final ControlDatabase database;
  private final LeaderLease lease;
  private final LeaderElection election;
  private final SupervisorRegistry supervisors;
  private final SnapshotFactory snapshots;
  private final ClientRouter clients;
  private final ConfiguredHooks hooks;
  private final Time time;
  private final PeriodicTaskRunner leaseRenewer;

  @Inject
  FailoverLifecycle(
      Inventory inventory,
      ControlDatabase database,
      LeaderLease lease,
      LeaderElection election,
      SupervisorRegistry supervisors,
      SnapshotFactory snapshots,
      ClientRouter clients,
      ConfiguredHooks hooks,
      Time time) {
    this.inventory = inventory;
    this.database = database;
    this.lease = lease;
    this.election = election;
    this.supervisors = supervisors;
    this.snapshots = snapshots;
    this.clients = clients;
    this.hooks = hooks;
    this.time = time;
    this.leaseRenewer = createRunner("renew-lease", this::competeForLease);
  }

  /** Renews or acquires the leader lease, and never throws. */
  public void renewLease() {
    if (!inventory.isLocalCopy()) {
      leaseRenewer.runOnce();
    }
  }

  /** Applies added, changed and removed clusters, unless the inventory is only the local copy. */
  public void applyInventory() {
    if (!inventory.isLocalCopy()) {
      supervisors.reconcile();
      clients.inventoryChanged();
    }
  }

  void onInventoryChanged(@Observes Inventory.InventoryChanged change) {
    applyInventory();
  }

  /** Returns the decision loop of each cluster, without taking a lock. */
  public List<LoopProgress> supervisorProgress() {
    return supervisors.progress();
  }

  /** Gives up leadership for the rest of this run. */
  public void resign() {
    election.resign();
    leaseRenewer.runOnce();
  }

  /** Waits for running failovers, stops the supervisors and releases the leader lease. */
  public void stop() {
    supervisors.stopDispatching();
    hooks.stop();
    boolean interrupted = false;
    try {
      awaitSupervisors();
    } catch (InterruptedException e) {
      interrupted = true;
    }
    supervisors.stopAll();
    clients.stop();
    createRunner("release-lease", lease::release).runOnce();
    // Only now, because an interrupted thread runs no task.
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits for the supervisors, so that no primary is left quiesced. The timers have stopped, so
   * this renews the lease while a failover or switchover is running.
   */
  private void awaitSupervisors() throws InterruptedException {
    PeriodicTaskRunner recordReader = createRunner("read-failovers", supervisors::readRecords);
    long startNanos = time.nanoTime();
    long lastRenewal = startNanos;
    long now = startNanos;
    while (!supervisors.haveStopped() && now - startNanos < STOP_TIMEOUT.toNanos()) {
      if (!snapshots.isActing()) {
        supervisors.requestStop();
      }
      if (snapshots.isActing() && now - lastRenewal >= LeaderLease.RENEWAL_INTERVAL.toNanos()) {
        lastRenewal = now;
        leaseRenewer.runOnce();
        recordReader.runOnce();
        supervisors.wakeAll();
      }
      time.sleep(Duration.ofMillis(20));
      now = time.nanoTime();
    }
  }

  /** Any SQL error here counts as an outage, because no failover can start without the lease. */
  private void competeForLease() throws SQLException {
    try {
      election.renew();
      database.reportAvailable();
    } catch (SQLException error) {
      database.reportUnavailable(String.valueOf(error.getMessage()));
      throw error;
    }
  }

  private PeriodicTaskRunner createRunner(String name, PeriodicTask.Action action) {
    return new PeriodicTaskRunner(
        new PeriodicTask(name, LeaderLease.RENEWAL_INTERVAL, action).when(database::migrated),
        time);
  }
}
