package org.failoverdashboard.failover.internal.readiness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Ownership;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.SettingComparison;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.FindingResolutions;
import org.failoverdashboard.core.readiness.HostFacts;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.core.readiness.OwnershipResolver;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.core.readiness.RecoveryChecks;
import org.failoverdashboard.core.readiness.ReplayChecks;
import org.failoverdashboard.core.readiness.Safeguard;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.SessionSurvey;
import org.failoverdashboard.core.readiness.SettingComparator;
import org.failoverdashboard.core.readiness.StandbyRetentionRules;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.FailoverQueue;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.servers.VirtualThreadExecutor;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.views.NodeView;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Runs the readiness checks of every cluster periodically and caches the results. */
public final class ReadinessMonitor implements ReadinessService, PreflightChecks {
  /** The interval between batches of clusters. */
  public static final Duration TICK_INTERVAL = Duration.ofMillis(500);

  private static final int TICKS_PER_CYCLE = 60;

  /** Single-node clusters cannot fail over, so they are checked this many times less often. */
  private static final int SINGLE_NODE_FACTOR = 10;

  /** The most new or changed clusters added to one batch. */
  private static final int MAX_RECHECKS_PER_TICK = 5;

  /** The maximum age of a result used to validate an operation. */
  private static final Duration FRESH_RESULT_AGE = Duration.ofSeconds(3);

  /** The interval of the checks while a dependent is expected to reconnect. */
  private static final Duration RECONNECT_INTERVAL = Duration.ofSeconds(10);

  /** The maximum age of ownership information when servers are changed. */
  static final Duration MAX_RESULT_AGE = Duration.ofMinutes(1);

  /** ALTER SYSTEM and logins are tested on every second check, because they cost more. */
  private static final Duration ALTER_SYSTEM_INTERVAL = Duration.ofSeconds(50);

  /**
   * The cached state of a cluster.
   *
   * @param cluster its definition at the time of the check
   * @param unavailable the nodes that were unavailable
   * @param problems see {@link RecoveryChecks#observedProblems}
   * @param whole whether it was healthy before and after the check
   * @param reported the findings already recorded as events
   */
  private record Known(
      Cluster cluster,
      Set<NodeId> unavailable,
      List<String> problems,
      boolean whole,
      OwnershipResolver ownership,
      Readiness readiness,
      List<Finding> reported) {}

  /** One inspection of all servers of a cluster. */
  private record Inspection(long number, long startNanos, OwnershipResolver ownership) {}

  private volatile Function<ClusterId, List<ClientProblem>> clientProblems = _ -> List.of();
  private volatile Supplier<Map<NodeId, String>> slotNameSupplier = Map::of;

  /** The client problems that the last check of each cluster included. */
  private final Map<ClusterId, List<ClientProblem>> checkedProblems = new ConcurrentHashMap<>();

  /** The host checks that the last check of each cluster included. */
  private final Map<ClusterId, HostFacts> checkedHosts = new ConcurrentHashMap<>();

  private volatile Function<ClusterId, List<ArchiveGap>> archiveGaps = _ -> List.of();

  private volatile Function<ClusterId, List<Long>> unarchivedSegments = _ -> List.of();

  /** The archive gaps that the last check of each cluster included. */
  private final Map<ClusterId, List<ArchiveGap>> checkedGaps = new ConcurrentHashMap<>();

  private volatile Function<ClusterId, Set<Safeguard>> safeguards = _ -> Set.of();

  /** The expected safeguards that the last check of each cluster included. */
  private final Map<ClusterId, Set<Safeguard>> checkedSafeguards = new ConcurrentHashMap<>();

  private volatile Function<Cluster, List<NodeView>> nodeViews = _ -> List.of();

  /** The replay backlogs that the last check of each cluster included. */
  private final Map<ClusterId, List<ReplayBacklog>> checkedBacklogs = new ConcurrentHashMap<>();

  private volatile Function<ClusterId, ClusterDependents> dependents = _ -> ClusterDependents.NONE;

  /** The dependents that the last check of each cluster included. */
  private final Map<ClusterId, ClusterDependents> checkedDependents = new ConcurrentHashMap<>();

  private final HostMonitor hosts;
  private final ServerInspector inspector;
  private final ReplicationLoginCheck logins;
  private final WalRetentionWriter walRetention;
  private final MonitoringService monitoring;
  private final Function<ClusterObserved, DecisionSnapshot> snapshotProvider;
  private final Supplier<DeploymentFacts> deploymentFacts;
  private final Function<ClusterId, OwnershipRecord> ownershipRecords;
  private final ManagerClient managerClient;
  private final BiPredicate<ClusterObserved, OwnershipResolver> markerReconciler;
  private final Leadership leadership;
  private final EventEmitter emitter;
  private final Consumer<ReadinessChanged> changeListener;
  private final ThreadFactory threads;
  private final ParallelExecutor parallelExecutor;
  private final Time time;
  private final RoundRobinBatcher roundRobinBatcher = new RoundRobinBatcher(TICKS_PER_CYCLE);
  private final RoundRobinBatcher singleNodeBatcher =
      new RoundRobinBatcher(TICKS_PER_CYCLE * SINGLE_NODE_FACTOR);
  private final Map<ClusterId, Known> known = new ConcurrentHashMap<>();

  /** Numbers the inspections in the order of their start. */
  private final AtomicLong inspections = new AtomicLong();

  /** The number of each cluster's last stored inspection or invalidation. */
  private final Map<ClusterId, Long> newestInspections = new ConcurrentHashMap<>();

  private final Set<ClusterId> runningChecks = ConcurrentHashMap.newKeySet();

  /** One lock per cluster, so that concurrent callers share one inspection. */
  private final Map<ClusterId, Lock> checkLocks = new ConcurrentHashMap<>();

  /**
   * @param snapshotProvider builds the snapshot for a decision
   * @param ownershipRecords this installation's ownership record for each cluster
   * @param markerReconciler writes the ownership marker; false if the servers must be inspected
   *     again
   * @param changeListener notified of every change
   */
  public ReadinessMonitor(
      NodeConnections connections,
      MonitoringService monitoring,
      Function<ClusterObserved, DecisionSnapshot> snapshotProvider,
      Supplier<DeploymentFacts> deploymentFacts,
      HostMonitor hosts,
      Function<ClusterId, OwnershipRecord> ownershipRecords,
      ManagerClient managerClient,
      BiPredicate<ClusterObserved, OwnershipResolver> markerReconciler,
      Leadership leadership,
      EventEmitter emitter,
      Consumer<ReadinessChanged> changeListener,
      ThreadFactory threads,
      Time time) {
    this.inspector = new ServerInspector(connections, monitoring, threads, time);
    this.walRetention =
        new WalRetentionWriter(connections, emitter, Actor.instance(monitoring.instanceName()));
    this.monitoring = monitoring;
    this.snapshotProvider = snapshotProvider;
    this.deploymentFacts = deploymentFacts;
    this.hosts = hosts;
    this.ownershipRecords = ownershipRecords;
    this.managerClient = managerClient;
    this.markerReconciler = markerReconciler;
    this.leadership = leadership;
    this.emitter = emitter;
    this.changeListener = changeListener;
    this.threads = threads;
    this.parallelExecutor = new VirtualThreadExecutor(threads);
    this.logins = new ReplicationLoginCheck(connections, parallelExecutor, time);
    this.time = time;
  }

  /**
   * Sets the source of pooler and DNS problems. It must not block, because a check can precede a
   * failover.
   */
  public void includeClientProblems(Function<ClusterId, List<ClientProblem>> source) {
    clientProblems = source;
  }

  /** Sets the source of each node's stored slot name. It must not block either. */
  public void includeSlotNames(Supplier<Map<NodeId, String>> source) {
    slotNameSupplier = source;
  }

  @Override
  public Optional<Readiness> latest(ClusterId cluster) {
    return Optional.ofNullable(known.get(cluster)).map(Known::readiness);
  }

  @Override
  public Optional<List<Finding>> preview(ClusterId cluster) {
    return monitoring
        .cluster(cluster)
        .flatMap(observed ->
            ownership(cluster)
                .map(it ->
                    ReadinessTable.preview(
                        snapshotProvider.apply(observed), deploymentFacts.get(), it)));
  }

  @Override
  public List<Readiness> all() {
    return known.values().stream().map(Known::readiness).toList();
  }

  /** Starts the checks of the next batch and of new or changed clusters, without waiting. */
  public void checkDueClusters() {
    List<ClusterObserved> clusters =
        monitoring
            .all(); // The first clusters of a lost region must not slow down the failovers of the
    // last.
    int rechecks = FailoverQueue.isBusy(clusters, time.nanoTime()) ? 0 : MAX_RECHECKS_PER_TICK;
    Set<ClusterId> ids =
        clusters.stream().map(ReadinessMonitor::clusterId).collect(Collectors.toSet());
    known.keySet().retainAll(ids);
    newestInspections.keySet().retainAll(ids);
    checkedProblems.keySet().retainAll(known.keySet());
    checkedSafeguards.keySet().retainAll(known.keySet());
    checkedGaps.keySet().retainAll(known.keySet());
    checkedDependents.keySet().retainAll(known.keySet());
    checkedBacklogs.keySet().retainAll(known.keySet());
    checkedHosts.keySet().retainAll(known.keySet());
    hosts.startDue(clusters.stream().map(ClusterObserved::observations).toList());
    Map<Boolean, List<ClusterObserved>> bySingleNode =
        clusters.stream().collect(Collectors.partitioningBy(ReadinessMonitor::isSingleNode));
    Map<ClusterId, ClusterObserved> dueClusters = new LinkedHashMap<>();
    Stream.of(
            clusters.stream().filter(this::needsRecheck).limit(rechecks),
            roundRobinBatcher
                .next(bySingleNode.getOrDefault(false, List.of()), ReadinessMonitor::clusterId)
                .stream(),
            singleNodeBatcher
                .next(bySingleNode.getOrDefault(true, List.of()), ReadinessMonitor::clusterId)
                .stream())
        .flatMap(Function.identity())
        .filter(observed -> isFullyProbed(observed) && !isFailoverImminent(observed))
        .forEach(observed -> dueClusters.put(clusterId(observed), observed));
    dueClusters.values().forEach(this::startCheck);
  }

  private boolean needsRecheck(ClusterObserved observed) {
    return !runningChecks.contains(clusterId(observed))
        && isFullyProbed(observed)
        && !isFailoverImminent(observed)
        && (isOutdated(observed)
            || (leadership.leading()
                && dependents.apply(clusterId(observed)).awaitsAny()
                && latestResultWithin(RECONNECT_INTERVAL, observed).isEmpty())
            || ((hasUnconfirmedBlocker(observed) || canResolveOwnership(observed))
                && latestResultWithin(FRESH_RESULT_AGE, observed).isEmpty()));
  }

  /**
   * A blocker that only one check has found may be brief, such as a superuser's query. An
   * evacuation would end its retries before the next periodic check. An unhealthy cluster is
   * checked again when it recovers.
   */
  private boolean hasUnconfirmedBlocker(ClusterObserved observed) {
    Known last = known.get(clusterId(observed));
    return last != null
        && last.whole()
        && last.readiness().findings().stream()
            .anyMatch(
                it -> it.severity().forbidsSwitchover() && !containsFinding(last.reported(), it));
  }

  /** Returns whether the ownership is unknown although a node responds to monitoring. */
  private boolean canResolveOwnership(ClusterObserved observed) {
    return cached(clusterId(observed)).ownership() == Ownership.UNKNOWN
        && observed.observations().nodes().stream().anyMatch(node -> node.current().isPresent());
  }

  /** Returns whether the cluster has changed since its last check. */
  private boolean isOutdated(ClusterObserved observed) {
    Known before = known.get(clusterId(observed));
    return before == null
        || !clientProblems
            .apply(clusterId(observed))
            .equals(checkedProblems.getOrDefault(clusterId(observed), List.of()))
        || !archiveGaps.apply(clusterId(observed)).equals(checkedGaps.get(clusterId(observed)))
        || !safeguards.apply(clusterId(observed)).equals(checkedSafeguards.get(clusterId(observed)))
        || !hostFacts(observed).equals(checkedHosts.get(clusterId(observed)))
        || !dependents
            .apply(clusterId(observed))
            .hasSameFindings(
                checkedDependents.getOrDefault(clusterId(observed), ClusterDependents.NONE))
        || !before.cluster().equals(observed.observations().cluster())
        || ReplayBacklog.haveChanged(
            nodeViews.apply(before.cluster()),
            checkedBacklogs.getOrDefault(clusterId(observed), List.of()))
        || hasNodeReturned(observed)
        || !before.problems().equals(RecoveryChecks.observedProblems(observed.observations()))
        || (isHealthy(observed) && !before.whole());
  }

  private HostFacts hostFacts(ClusterObserved observed) {
    return logins.addTo(hosts.facts(observed.observations()), observed.observations());
  }

  private boolean hasNodeReturned(ClusterObserved observed) {
    Known before = known.get(clusterId(observed));
    return before != null
        && !ServerInspector.unavailableNodes(observed).containsAll(before.unavailable());
  }

  /** What was found in the middle of a switchover, say, is wrong once that is undone. */
  private static boolean isHealthy(ClusterObserved observed) {
    return observed.diagnosis().kind() == Diagnosis.Kind.HEALTHY;
  }

  /** The rules would reject a node that has not been probed yet. */
  private static boolean isFullyProbed(ClusterObserved observed) {
    return observed.observations().nodes().stream().allMatch(node -> node.latest() != null);
  }

  /** Inspections must not delay an imminent failover. */
  private static boolean isFailoverImminent(ClusterObserved observed) {
    Diagnosis.Kind kind = observed.diagnosis().kind();
    return kind.primaryLost() || kind == Diagnosis.Kind.UNKNOWN;
  }

  private static ClusterId clusterId(ClusterObserved observed) {
    return observed.observations().cluster().id();
  }

  private static boolean isSingleNode(ClusterObserved observed) {
    return observed.observations().cluster().nodes().size() == 1;
  }

  private void startCheck(ClusterObserved observed) {
    if (!runningChecks.add(clusterId(observed))) {
      return;
    }
    Thread thread =
        threads.newThread(() -> {
          try {
            check(observed);
            if (maintainSettings(observed, ALTER_SYSTEM_INTERVAL)) {
              check(observed);
            }
          } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
          } finally {
            runningChecks.remove(clusterId(observed));
          }
        });
    thread.setName("readiness-" + observed.observations().cluster().name());
    thread.start();
  }

  /**
   * Maintains settings, and tests ALTER SYSTEM and logins, while the cluster is idle. Returns
   * whether the findings may have changed. Runs after the checks, so that no operation waits for
   * it.
   */
  private boolean maintainSettings(ClusterObserved checkedCluster, Duration maxAge)
      throws InterruptedException {
    ClusterObserved observed = monitoring.cluster(clusterId(checkedCluster)).orElse(checkedCluster);
    boolean clusterIdle =
        observed.diagnosis().kind().acceptsWrites()
            && !observed.observations().cluster().paused()
            && !snapshotProvider.apply(observed).circumstances().failoverRunning();
    if (!clusterIdle) {
      return false;
    }
    List<ServerInspection> servers =
        ownership(clusterId(observed)).map(OwnershipResolver::idleServers).orElse(List.of());
    Lsn position =
        observed
            .observations()
            .primary()
            .flatMap(NodeObservations::lastKnown)
            .map(it -> it.position())
            .orElse(Lsn.ZERO);
    boolean settingsChanged =
        leadership.leading()
            && !isSingleNode(observed)
            && walRetention.apply(
                observed.observations().cluster(),
                servers,
                position,
                unarchivedSegments.apply(clusterId(observed)));
    if (leadership.leading()) {
      inspector.unmuteLogs(servers);
    }
    boolean loginsChanged =
        logins.runIfDue(
            observed.observations().cluster(),
            servers,
            hosts.facts(observed.observations()),
            maxAge);
    return inspector.testAlterSystem(servers, maxAge) || settingsChanged || loginsChanged;
  }

  @Override
  public Readiness cached(ClusterId cluster) {
    Readiness last = latest(cluster).orElse(Readiness.UNCHECKED);
    return managerClient.manages(cluster) ? last.asMonitorOnly() : last;
  }

  /** Returns the last known ownership; empty before the first check. */
  Optional<OwnershipResolver> ownership(ClusterId cluster) {
    return Optional.ofNullable(known.get(cluster)).map(Known::ownership);
  }

  private List<ServerInspection> lastInspections(ClusterId cluster) {
    return ownership(cluster).map(OwnershipResolver::servers).orElse(List.of());
  }

  /** Returns the logical slots of each node at the last check. */
  public List<LogicalSlotState> logicalSlots(ClusterId cluster) {
    return lastInspections(cluster).stream().map(ServerInspection::logicalSlots).toList();
  }

  /** Sets the source of the views with each standby's lag analysis, which must not block. */
  public void includeNodeViews(Function<Cluster, List<NodeView>> source) {
    nodeViews = source;
  }

  /** Returns the replay backlogs that the last check reported as findings. */
  public List<ReplayBacklog> reportedBacklogs(Cluster cluster) {
    List<ReplayBacklog> backlogs = checkedBacklogs.getOrDefault(cluster.id(), List.of());
    return cached(cluster.id())
        .findingsOf(ReplayChecks.BACKLOG)
        .flatMap(it -> Optional.ofNullable(it.node()).flatMap(cluster::node).stream())
        .flatMap(node -> backlogs.stream().filter(it -> it.node().equals(node.id())))
        .toList();
  }

  /** Sets the source of each cluster's dependents, which must not block. */
  public void includeDependents(Function<ClusterId, ClusterDependents> source) {
    dependents = source;
  }

  /** Returns the sessions at the last check, if that reached the primary. */
  public Optional<SessionSurvey> sessions(ClusterId cluster) {
    return Optional.ofNullable(known.get(cluster))
        .flatMap(it ->
            SessionSurvey.of(it.cluster(), it.ownership().servers(), it.readiness().askedAt()));
  }

  /** Sets the source of archive gaps, which must not block. */
  public void includeArchiveGaps(Function<ClusterId, List<ArchiveGap>> source) {
    archiveGaps = source;
  }

  /** Sets the source of the segments from which WAL is retained, which must not block. */
  public void includeUnarchivedSegments(Function<ClusterId, List<Long>> source) {
    unarchivedSegments = source;
  }

  /** Sets the source of each cluster's expected safeguards, which must not block. */
  public void includeSafeguards(Function<ClusterId, Set<Safeguard>> source) {
    safeguards = source;
  }

  @Override
  public Optional<SettingComparison> settings(ClusterId cluster) {
    return Optional.ofNullable(known.get(cluster))
        .flatMap(it -> SettingComparator.compare(it.cluster(), it.ownership().servers()));
  }

  @Override
  public boolean archives(ClusterId cluster) {
    return lastInspections(cluster).stream().anyMatch(ServerInspection::archives);
  }

  /** Drops the cached result, so that the cluster is checked again soon. */
  @Override
  public void invalidate(ClusterId cluster) {
    known.compute(
        cluster,
        (id, _) -> {
          newestInspections.put(id, inspections.incrementAndGet());
          return null;
        });
  }

  @Override
  public Optional<Readiness> now(ClusterId cluster) throws InterruptedException {
    return checkOnRequest(cluster, true);
  }

  @Override
  public Optional<Readiness> checkServers(ClusterId cluster) throws InterruptedException {
    return checkOnRequest(cluster, false);
  }

  private Optional<Readiness> checkOnRequest(ClusterId cluster, boolean includeHosts)
      throws InterruptedException {
    ClusterObserved observed = monitoring.cluster(cluster).orElse(null);
    if (observed == null || !isFullyProbed(observed) || isFailoverImminent(observed)) {
      return latest(cluster);
    }
    if (includeHosts && !hosts.check(observed.observations()).isEmpty()) {
      // An unreachable host takes seconds, in which the cluster may have changed.
      observed = monitoring.cluster(cluster).orElse(observed);
    }
    Readiness readiness = includeHosts ? forSwitchover(observed) : checkNow(observed);
    return Optional.of(maintainSettings(observed, FRESH_RESULT_AGE) ? check(observed) : readiness);
  }

  @Override
  public Readiness checkNow(ClusterObserved observed) throws InterruptedException {
    Lock lock = checkLocks.computeIfAbsent(clusterId(observed), _ -> new ReentrantLock());
    lock.lockInterruptibly();
    try {
      Optional<Readiness> freshResult = latestResultWithin(FRESH_RESULT_AGE, observed);
      return freshResult.isPresent() && !isOutdated(observed) && !hasUnconfirmedBlocker(observed)
          ? freshResult.get()
          : check(observed);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Readiness forSwitchover(ClusterObserved observed) throws InterruptedException {
    Node primary =
        observed
            .observations()
            .primary()
            .filter(it -> it.current().isPresent())
            .map(NodeObservations::node)
            .orElse(null);
    if (primary == null) {
      return checkNow(observed);
    }
    List<ServerInspection.Fact> scanned = inspector.scanUnloggedTables(primary, observed);
    List<ServerInspection.Fact> checked =
        lastInspections(clusterId(observed)).stream()
            .flatMap(server -> server.facts().stream())
            .filter(UnloggedTableFinder::isResult)
            .toList();
    return scanned.equals(checked) ? checkNow(observed) : check(observed);
  }

  @Override
  public Readiness recent(ClusterObserved observed) throws InterruptedException {
    if (managerClient.manages(clusterId(observed))) {
      return latest(clusterId(observed))
          .filter(Readiness::monitorOnly)
          .orElseGet(() -> readinessForNewManager(observed));
    }
    // Another installation writes its marker just before it starts an operation.
    Optional<Readiness> recentResult =
        latestResultWithin(
            isOwnedHere(clusterId(observed)) ? MAX_RESULT_AGE : FRESH_RESULT_AGE, observed);
    if (recentResult.isPresent() && !(canResolveOwnership(observed) && hasNodeReturned(observed))) {
      return recentResult.get();
    }
    Readiness quickResult = check(observed, node -> inspector.inspectQuickly(node, observed));
    // The short timeout is not enough for distant or busy servers.
    return canResolveOwnership(observed) ? check(observed) : quickResult;
  }

  @Override
  public Readiness forManualFailover(ClusterObserved observed) throws InterruptedException {
    Readiness last = cached(clusterId(observed));
    if (!observed.diagnosis().kind().primaryLost()) {
      return last;
    }
    Cluster cluster = observed.observations().cluster();
    Predicate<Node> isBlockedStandby =
        node ->
            !node.id().equals(cluster.primary())
                && last.standbyBlocker(node, Finding.Severity::forbidsFailover).isPresent();
    if (last.monitorOnly() || cluster.nodes().stream().noneMatch(isBlockedStandby)) {
      return ReadinessRules.afterPrimaryFailure(last);
    }
    List<ServerInspection> previousInspections = lastInspections(cluster.id());
    Function<Node, ServerInspection> inspection =
        node ->
            previousInspections.stream()
                .filter(server -> server.node().equals(node) && !isBlockedStandby.test(node))
                .findFirst()
                .orElseGet(() -> inspector.inspect(node, observed));
    OwnershipResolver currentOwnership = ownership(cluster, inspection, UnaryOperator.identity());
    return ReadinessRules.afterPrimaryFailure(
        ReadinessTable.of(
            snapshotProvider.apply(observed),
            deploymentFacts.get().withHosts(hostFacts(observed)),
            currentOwnership,
            time.now()));
  }

  /** A newly configured Patroni takes effect before the next check. */
  private Readiness readinessForNewManager(ClusterObserved observed) {
    List<ServerInspection> servers = lastInspections(clusterId(observed));
    ManagerStatus unqueriedStatus =
        ManagerStatus.unresponsive(
            managerClient.manager(clusterId(observed)),
            "it was just configured and has not been contacted yet");
    OwnershipResolver ownership =
        new OwnershipResolver(
            servers, ownershipRecords.apply(clusterId(observed)), unqueriedStatus);
    return ReadinessTable.of(
        snapshotProvider.apply(observed), deploymentFacts.get(), ownership, time.now());
  }

  @Override
  public Readiness claimOwnership(ClusterObserved observed) throws InterruptedException {
    return isOwnedHere(clusterId(observed))
        ? cached(clusterId(observed))
        : check(observed, node -> inspector.inspect(node, observed), OwnershipRecord::aboutToAct);
  }

  @Override
  public boolean isOwnedHere(ClusterId cluster) {
    return ownership(cluster).filter(OwnershipResolver::isOwnedHere).isPresent();
  }

  private Optional<Readiness> latestResultWithin(Duration limit, ClusterObserved observed) {
    return latest(clusterId(observed))
        .filter(readiness -> time.nanoTime() - readiness.askedNanos() < limit.toNanos());
  }

  private Readiness check(ClusterObserved observed) throws InterruptedException {
    return check(observed, node -> inspector.inspect(node, observed));
  }

  private Readiness check(ClusterObserved observed, Function<Node, ServerInspection> inspectNode)
      throws InterruptedException {
    return check(observed, inspectNode, UnaryOperator.identity());
  }

  /**
   * @param adjustRecord adjusts the ownership record for an operation that is about to start
   */
  private Readiness check(
      ClusterObserved observed,
      Function<Node, ServerInspection> inspectNode,
      UnaryOperator<OwnershipRecord> adjustRecord)
      throws InterruptedException {
    Cluster cluster = observed.observations().cluster();
    Inspection first = inspect(cluster, inspectNode, adjustRecord);
    Inspection inspection =
        markerReconciler.test(observed, first.ownership())
            ? first
            : inspect(cluster, inspectNode, adjustRecord);
    OwnershipResolver ownership = inspection.ownership();
    List<ClientProblem> problems = clientProblems.apply(cluster.id());
    List<ArchiveGap> gaps = archiveGaps.apply(cluster.id());
    ClusterDependents remembered = dependents.apply(cluster.id());
    Set<Safeguard> expected = safeguards.apply(cluster.id());
    HostFacts hostFacts = hostFacts(observed);
    List<ReplayBacklog> backlogs =
        ReplayBacklog.of(
            nodeViews.apply(cluster), checkedBacklogs.getOrDefault(cluster.id(), List.of()));
    Readiness readiness =
        ReadinessTable.of(
            snapshotProvider.apply(observed),
            deploymentFacts
                .get()
                .withHosts(hostFacts)
                .withCluster(problems, gaps, remembered.entries(), backlogs, expected),
            ownership,
            time.now());
    Optional<Readiness> lastReadiness = latest(cluster.id());
    // Servers that do not respond are no evidence of another owner.
    boolean stillOurs =
        !readiness.monitorOnly() && lastReadiness.filter(Readiness::isOurs).isPresent();
    Readiness now =
        readiness
            .withOwnership(stillOurs ? Ownership.OURS : readiness.ownership())
            .withStart(inspection.startNanos())
            .withRetention(
                new StandbyRetentionRules(
                        observed.observations(),
                        ownership.servers(),
                        slotNameSupplier.get(),
                        lastReadiness.orElse(Readiness.NO_FINDINGS),
                        readiness)
                    .evaluate());
    AtomicBoolean changed = new AtomicBoolean();
    Known stored =
        known.compute(
            cluster.id(),
            (id, before) -> {
              if (newestInspections.merge(id, inspection.number(), Math::max)
                  > inspection.number()) {
                return before;
              }
              checkedProblems.put(id, problems);
              checkedGaps.put(id, gaps);
              checkedDependents.put(id, remembered);
              checkedSafeguards.put(id, expected);
              checkedHosts.put(id, hostFacts);
              checkedBacklogs.put(id, backlogs);
              changed.set(
                  before == null
                      || !before.readiness().findings().equals(now.findings())
                      || !before.readiness().unverified().equals(now.unverified()));
              return nextState(observed, ownership, before, now);
            });
    if (changed.get()) {
      changeListener.accept(new ReadinessChanged(cluster, now));
    }
    // A superseded check must not permit a change that the newer state forbids.
    Readiness newest = stored == null ? Readiness.UNCHECKED : stored.readiness();
    return now.isOurs() && !newest.isOurs() ? newest : now;
  }

  private Inspection inspect(
      Cluster cluster,
      Function<Node, ServerInspection> inspectNode,
      UnaryOperator<OwnershipRecord> adjustRecord)
      throws InterruptedException {
    long number = inspections.incrementAndGet();
    long startNanos = time.nanoTime();
    return new Inspection(number, startNanos, ownership(cluster, inspectNode, adjustRecord));
  }

  private OwnershipResolver ownership(
      Cluster cluster,
      Function<Node, ServerInspection> inspectNode,
      UnaryOperator<OwnershipRecord> adjustRecord)
      throws InterruptedException {
    Collection<ServerInspection> servers =
        parallelExecutor.begin(cluster.nodes(), inspectNode::apply).await().values();
    return new OwnershipResolver(
            List.copyOf(servers),
            adjustRecord.apply(ownershipRecords.apply(cluster.id())),
            managerClient.manages(cluster.id()) ? managerClient.status(cluster) : null)
        .withLastKnownOwner(ownership(cluster.id()));
  }

  /**
   * Records a change only after two consecutive checks agree, to ignore short-lived sessions. The
   * initial findings are not recorded.
   */
  private Known nextState(
      ClusterObserved observed,
      OwnershipResolver ownership,
      @Nullable Known before,
      Readiness now) {
    Cluster cluster = observed.observations().cluster();
    boolean healthy =
        isHealthy(observed) && isHealthy(monitoring.cluster(clusterId(observed)).orElse(observed));
    return new Known(
        cluster,
        ServerInspector.unavailableNodes(observed),
        RecoveryChecks.observedProblems(observed.observations()),
        healthy,
        ownership,
        now,
        before == null ? now.findings() : reportChanges(cluster, before, now));
  }

  /** Returns the findings that are reported after this check. */
  private List<Finding> reportChanges(Cluster cluster, Known before, Readiness now) {
    List<Finding> last = before.readiness().findings();
    List<Finding> newFindings =
        now.findings().stream()
            .filter(finding ->
                containsFinding(last, finding) && !containsFinding(before.reported(), finding))
            .toList();
    List<Finding> resolvedFindings =
        before.reported().stream()
            .filter(finding ->
                !containsFinding(last, finding) && !containsFinding(now.findings(), finding))
            .toList();
    if (!newFindings.isEmpty() || !resolvedFindings.isEmpty()) {
      recordChange(cluster, now, newFindings, resolvedFindings);
    }
    List<Finding> reportedFindings = new ArrayList<>(before.reported());
    reportedFindings.removeAll(resolvedFindings);
    reportedFindings.addAll(newFindings);
    return List.copyOf(reportedFindings);
  }

  private static boolean containsFinding(List<Finding> findings, Finding finding) {
    return findings.stream().anyMatch(finding::sameAs);
  }

  /** Only the leader instance records the event, to avoid duplicates. */
  private void recordChange(
      Cluster cluster, Readiness now, List<Finding> newFindings, List<Finding> resolvedFindings) {
    if (!leadership.leading()) {
      return;
    }
    String reason =
        Stream.concat(
                newFindings.stream().map(Finding::consequence),
                resolvedFindings.stream()
                    .map(finding -> FindingResolutions.describe(finding, now))
                    .distinct())
            .collect(Collectors.joining(" "));
    emitter.write(
        cluster.name(),
        "cluster.readiness_changed",
        Actor.instance(monitoring.instanceName()),
        null,
        reason,
        Map.of(
            "ready",
            now.ready(),
            "began",
            findingNames(newFindings),
            "ended",
            findingNames(resolvedFindings)));
  }

  private static List<String> findingNames(List<Finding> findings) {
    return findings.stream()
        .map(finding -> finding.check() + (finding.node() == null ? "" : " " + finding.node()))
        .toList();
  }
}
