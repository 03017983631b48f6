package org.failoverdashboard.failover.internal;

import static java.util.stream.Collectors.toSet;

import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.threads.LoopProgress;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.fleet.PendingWorkDispatcher;
import org.failoverdashboard.core.supervise.incidents.RecordedIncident;
import org.failoverdashboard.failover.api.FailoverCapability;
import org.failoverdashboard.failover.internal.emergency.EmergencyJournal;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.operations.DefaultOperationService;
import org.failoverdashboard.failover.internal.repository.JdbcFailoverRepository;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.jspecify.annotations.Nullable;

/** Runs one supervisor thread for each cluster in the inventory. */
@SingletonBean
final class SupervisorRegistry implements FailoverCapability, DefaultOperationService.Dispatcher {
  private static final Logger LOG = System.getLogger(SupervisorRegistry.class.getName());

  /** The number of warm-up batches that cover all clusters. */
  private static final int WARM_UP_BATCHES = 10;

  private static final int MAX_WARM_UPS_PER_CALL = 2;

  /** Enough for the JIT compiler. Afterward, a fleet needs no more warm-ups than one cluster. */
  private static final int FREQUENT_WARM_UPS = 200;

  private record Running(ClusterSupervisor supervisor, Thread thread, AtomicLong rounds) {}

  private record SemaphoreSignal(Semaphore rung, AtomicLong rounds)
      implements ClusterSupervisor.WakeSignal {
    @Override
    public void signal() {
      if (rung.availablePermits() == 0) {
        rung.release();
      }
    }

    @Override
    public void await() throws InterruptedException {
      rounds.incrementAndGet();
      rung.acquire();
      rung.drainPermits();
    }
  }

  private final Inventory inventory;
  private final JdbcFailoverRepository repository;
  private final LeaderLease lease;
  private final PendingWorkDispatcher workDispatcher;
  private final SupervisorFactory supervisors;
  private final EmergencyJournal emergencies;
  private final ThreadFactory threads;
  private final Map<ClusterId, Running> running = new ConcurrentHashMap<>();
  private final RoundRobinBatcher warmUpBatcher = new RoundRobinBatcher(WARM_UP_BATCHES);
  private volatile @Nullable String failoverBlocker;
  private volatile boolean stopping;

  // Only the warm-up task uses these.
  private long warmUpCount;
  private int batchesToSkip;

  @Inject
  SupervisorRegistry(
      Inventory inventory,
      JdbcFailoverRepository repository,
      LeaderLease lease,
      PendingWorkDispatcher workDispatcher,
      SupervisorFactory supervisors,
      EmergencyJournal emergencies,
      ThreadFactory threads) {
    this.inventory = inventory;
    this.repository = repository;
    this.lease = lease;
    this.workDispatcher = workDispatcher;
    this.supervisors = supervisors;
    this.emergencies = emergencies;
    this.threads = threads;
  }

  /** Starts and stops supervisors so that they fit the inventory. */
  synchronized void reconcile() {
    Set<ClusterId> desiredClusters =
        inventory.clusters().stream().map(Cluster::id).collect(toSet());
    for (ClusterId clusterId : List.copyOf(running.keySet())) {
      if (!desiredClusters.contains(clusterId)) {
        stopSupervisor(clusterId);
      }
    }
    desiredClusters.forEach(cluster -> running.computeIfAbsent(cluster, this::startSupervisor));
  }

  /** Passes an observation to its supervisor without blocking. */
  void onObserved(@Observes ClusterObserved observed) {
    Running supervised = running.get(observed.observations().cluster().id());
    if (supervised != null) {
      supervised.supervisor().observed(observed);
    }
  }

  /** Sends a timer tick to every supervisor, because limits and guards expire. */
  void wakeAll() {
    running.values().forEach(supervised -> supervised.supervisor().onTick());
  }

  /** Reads from the control database what has ended, and hands out what was left unfinished. */
  void readRecords() throws FailoverLogException {
    workDispatcher.read(new SupervisorWorkReceiver());
  }

  private final class SupervisorWorkReceiver implements PendingWorkDispatcher.WorkReceiver {
    @Override
    public void resume(ClusterId cluster, FailoverClaim claim) {
      // A rollback would undo the emergency failover that replaced this one.
      if (!emergencies.isPending(cluster)) {
        supervisor(cluster).ifPresent(supervisor -> supervisor.resume(claim));
      }
    }

    @Override
    public void takeOverIncident(ClusterId cluster, RecordedIncident incident) {
      supervisor(cluster).ifPresent(supervisor -> supervisor.takeOverIncident(incident));
    }

    private Optional<ClusterSupervisor> supervisor(ClusterId cluster) {
      return Optional.ofNullable(running.get(cluster)).map(Running::supervisor);
    }
  }

  /** Dispatches the pending operations, unless the instance is stopping. */
  void dispatchOperations() throws FailoverLogException {
    if (stopping) {
      return;
    }
    workDispatcher.dispatchOperations((cluster, operation) -> {
      Running supervised = running.get(cluster);
      if (supervised != null) {
        supervised.supervisor().submit(operation);
      }
    });
  }

  /** Dispatches the pending operations ahead of the periodic job. */
  @Override
  public void dispatchNow() {
    try {
      dispatchOperations();
    } catch (FailoverLogException e) {
      LOG.log(
          Level.WARNING,
          "Could not read the pending operations; retrying in a second: {0}",
          e.reason());
    }
  }

  /** Warms up the failover code. A few clusters per call are enough for that. */
  void warmUp() {
    if (batchesToSkip > 0) {
      batchesToSkip--;
      return;
    }
    boolean compiled = warmUpCount >= FREQUENT_WARM_UPS;
    List<ClusterId> warmUpBatch =
        warmUpBatcher.next(running.keySet()).stream()
            .limit(compiled ? 1 : MAX_WARM_UPS_PER_CALL)
            .toList();
    warmUpCount += warmUpBatch.size();
    batchesToSkip = compiled && !warmUpBatch.isEmpty() ? WARM_UP_BATCHES - 1 : 0;
    for (ClusterId cluster : warmUpBatch) {
      Running supervised = running.get(cluster);
      if (supervised != null) {
        runUntilInterrupted(supervised.supervisor()::warmUp);
      }
    }
  }

  /** Runs a failover's statements on the control database as a dry run. */
  void dryRunRecords() {
    String previousBlocker = failoverBlocker;
    failoverBlocker = findFailoverBlocker();
    if (failoverBlocker != null && !failoverBlocker.equals(previousBlocker)) {
      LOG.log(
          Level.WARNING,
          "Failover is not possible, because it could not be recorded: {0}",
          failoverBlocker);
    }
  }

  private @Nullable String findFailoverBlocker() {
    try {
      repository.checkEncryption();
      if (lease.leading()) {
        repository.dryRun(lease.token());
      }
      return null;
    } catch (FailoverLogException e) {
      return e.reason();
    }
  }

  @Override
  public Optional<String> blocker() {
    return Optional.ofNullable(failoverBlocker);
  }

  /** Stops dispatching operations. */
  void stopDispatching() {
    stopping = true;
  }

  /** Asks the supervisors to stop after any running failover. */
  void requestStop() {
    running.values().forEach(supervised -> supervised.supervisor().stop());
  }

  boolean haveStopped() {
    return running.values().stream().noneMatch(supervised -> supervised.thread().isAlive());
  }

  synchronized void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stopSupervisor);
  }

  List<LoopProgress> progress() {
    return running.values().stream()
        .map(supervised -> new LoopProgress(supervised.thread(), supervised.rounds().get()))
        .toList();
  }

  private Running startSupervisor(ClusterId cluster) {
    AtomicLong roundCount = new AtomicLong();
    ClusterSupervisor supervisor =
        supervisors.create(cluster, new SemaphoreSignal(new Semaphore(0), roundCount));
    Consumer<RuntimeException> failures =
        error ->
            LOG.log(Level.ERROR, "The failover decision for cluster " + cluster + " failed", error);
    Thread thread = threads.newThread(() -> runUntilInterrupted(() -> supervisor.run(failures)));
    thread.setName("supervise-" + cluster);
    thread.start();
    return new Running(supervisor, thread, roundCount);
  }

  @FunctionalInterface
  private interface Work {
    void run() throws InterruptedException;
  }

  private static void runUntilInterrupted(Work work) {
    try {
      work.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void stopSupervisor(ClusterId cluster) {
    Running supervised = running.remove(cluster);
    if (supervised != null) {
      supervised.thread().interrupt();
    }
  }
}
