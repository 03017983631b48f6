package org.failoverdashboard.failover.internal.readiness;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Ownership;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.SettingComparison;
import org.failoverdashboard.core.api.WalCoverage;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.HostFacts;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.core.readiness.OwnershipResolver;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.core.readiness.RecoveryChecks;
import org.failoverdashboard.core.readiness.ReplayChecks;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.SessionSurvey;
import org.failoverdashboard.core.readiness.SettingComparator;
import org.failoverdashboard.core.readiness.StandbyRetentionRules;
import org.failoverdashboard.core.readiness.WalCoverageRules;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.readiness.ReadinessCache.Entry;
import org.failoverdashboard.failover.internal.servers.VirtualThreadExecutor;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.views.ReplayBacklog;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Runs the readiness checks of a cluster on request, and provides their results. */
public final class ReadinessMonitor implements ReadinessService, PreflightChecks {
  /** The maximum age of a result used to validate an operation. */
  static final Duration FRESH_RESULT_AGE = Duration.ofSeconds(3);

  /** The maximum age of ownership information when servers are changed. */
  static final Duration MAX_RESULT_AGE = Duration.ofMinutes(1);

  /** ALTER SYSTEM and logins are tested on every second check, because they cost more. */
  private static final Duration ALTER_SYSTEM_INTERVAL = Duration.ofSeconds(50);

  /** One inspection of all servers of a cluster. */
  private record Inspection(long number, long startNanos, OwnershipResolver ownership) {}

  private final ReadinessCache cache = new ReadinessCache();
  private final ReadinessChangeReporter reporter;
  private final Function<Cluster, ReadinessInputs> inputSource;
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
  private final Consumer<ReadinessChanged> changeListener;
  private final ParallelExecutor parallelExecutor;
  private final Time time;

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
      Function<Cluster, ReadinessInputs> inputSource,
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
    Actor actor = Actor.instance(monitoring.instanceName());
    this.walRetention = new WalRetentionWriter(connections, emitter, actor);
    this.reporter = new ReadinessChangeReporter(leadership, emitter, actor);
    this.inputSource = inputSource;
    this.monitoring = monitoring;
    this.snapshotProvider = snapshotProvider;
    this.deploymentFacts = deploymentFacts;
    this.hosts = hosts;
    this.ownershipRecords = ownershipRecords;
    this.managerClient = managerClient;
    this.markerReconciler = markerReconciler;
    this.leadership = leadership;
    this.changeListener = changeListener;
    this.parallelExecutor = new VirtualThreadExecutor(threads);
    this.logins = new ReplicationLoginCheck(connections, parallelExecutor, time);
    this.time = time;
  }

  @Override
  public Optional<Readiness> latest(ClusterId cluster) {
    return cache.get(cluster).map(Entry::readiness);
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
    return cache.all();
  }

  /** Forgets all other clusters, and starts the host checks that are due. */
  void track(List<ClusterObserved> clusters) {
    cache.retain(clusters.stream().map(ReadinessMonitor::clusterId).collect(Collectors.toSet()));
    hosts.startDue(clusters.stream().map(ClusterObserved::observations).toList());
  }

  boolean awaitsDependent(ClusterObserved observed) {
    return leadership.leading() && inputs(observed).dependents().awaitsAny();
  }

  /** Returns whether the ownership is unknown although a node responds to monitoring. */
  boolean canResolveOwnership(ClusterObserved observed) {
    return cached(clusterId(observed)).ownership() == Ownership.UNKNOWN
        && observed.observations().nodes().stream().anyMatch(node -> node.current().isPresent());
  }

  /** Returns the last check, unless the cluster has changed since. */
  Optional<Entry> currentResult(ClusterObserved observed) {
    return cache
        .get(clusterId(observed))
        .filter(last -> !last.isOutdated(observed, inputs(observed), hostFacts(observed)));
  }

  private ReadinessInputs inputs(ClusterObserved observed) {
    return inputSource.apply(observed.observations().cluster());
  }

  private HostFacts hostFacts(ClusterObserved observed) {
    return logins.addTo(hosts.facts(observed.observations()), observed.observations());
  }

  private static boolean isHealthy(ClusterObserved observed) {
    return observed.diagnosis().kind() == Diagnosis.Kind.HEALTHY;
  }

  /** The rules would reject a node that was never probed, and no check may delay a failover. */
  static boolean canBeChecked(ClusterObserved observed) {
    Diagnosis.Kind kind = observed.diagnosis().kind();
    return !kind.primaryLost()
        && kind != Diagnosis.Kind.UNKNOWN
        && observed.observations().nodes().stream().allMatch(node -> node.latest() != null);
  }

  static ClusterId clusterId(ClusterObserved observed) {
    return observed.observations().cluster().id();
  }

  static boolean isSingleNode(ClusterObserved observed) {
    return observed.observations().cluster().nodes().size() == 1;
  }

  void checkAndMaintain(ClusterObserved observed) throws InterruptedException {
    check(observed);
    if (maintainSettings(observed, ALTER_SYSTEM_INTERVAL)) {
      check(observed);
    }
  }

  /**
   * Maintains settings, and tests ALTER SYSTEM and logins, while the cluster is idle. Returns
   * whether the findings may have changed. Runs after the checks, so that no operation waits for
   * it.
   */
  private boolean maintainSettings(ClusterObserved checkedCluster, Duration maxAge)
      throws InterruptedException {
    ClusterObserved observed = monitoring.cluster(clusterId(checkedCluster)).orElse(checkedCluster);
    ClusterObservations observations = observed.observations();
    Cluster cluster = observations.cluster();
    if (!observed.diagnosis().kind().acceptsWrites()
        || cluster.paused()
        || snapshotProvider.apply(observed).circumstances().failoverRunning()) {
      return false;
    }
    List<ServerInspection> servers =
        ownership(clusterId(observed)).map(OwnershipResolver::idleServers).orElse(List.of());
    Optional<ServerState> primary = observations.primary().flatMap(NodeObservations::lastKnown);
    Lsn position = primary.map(ServerState::position).orElse(Lsn.ZERO);
    boolean settingsChanged =
        leadership.leading()
            && !isSingleNode(observed)
            && walRetention.apply(
                observations, servers, position, inputs(observed).unarchivedSegments());
    if (leadership.leading()) {
      inspector.unmuteLogs(servers);
    }
    boolean loginsChanged = logins.runIfDue(cluster, servers, hosts.facts(observations), maxAge);
    return inspector.testAlterSystem(servers, maxAge) || settingsChanged || loginsChanged;
  }

  @Override
  public Readiness cached(ClusterId cluster) {
    Readiness last = latest(cluster).orElse(Readiness.UNCHECKED);
    return managerClient.manages(cluster) ? last.asMonitorOnly() : last;
  }

  /** Returns the last known ownership; empty before the first check. */
  Optional<OwnershipResolver> ownership(ClusterId cluster) {
    return cache.get(cluster).map(Entry::ownership);
  }

  private List<ServerInspection> lastInspections(ClusterId cluster) {
    return ownership(cluster).map(OwnershipResolver::servers).orElse(List.of());
  }

  /** Returns the logical slots of each node at the last check. */
  public List<LogicalSlotState> logicalSlots(ClusterId cluster) {
    return lastInspections(cluster).stream().map(ServerInspection::logicalSlots).toList();
  }

  /** Returns the replay backlogs that the last check reported as findings. */
  public List<ReplayBacklog> reportedBacklogs(Cluster cluster) {
    List<ReplayBacklog> backlogs = lastBacklogs(cluster);
    return cached(cluster.id())
        .findingsOf(ReplayChecks.BACKLOG)
        .flatMap(it -> Optional.ofNullable(it.node()).flatMap(cluster::node).stream())
        .flatMap(node -> backlogs.stream().filter(it -> it.node().equals(node.id())))
        .toList();
  }

  private List<ReplayBacklog> lastBacklogs(Cluster cluster) {
    return cache.get(cluster.id()).map(Entry::backlogs).orElse(List.of());
  }

  /** Returns the sessions at the last check, if that reached the primary. */
  public Optional<SessionSurvey> sessions(ClusterId cluster) {
    return cache
        .get(cluster)
        .flatMap(it ->
            SessionSurvey.of(it.cluster(), it.ownership().servers(), it.readiness().askedAt()));
  }

  @Override
  public Optional<SettingComparison> settings(ClusterId cluster) {
    return cache
        .get(cluster)
        .flatMap(it -> SettingComparator.compare(it.cluster(), it.ownership().servers()));
  }

  @Override
  public List<WalCoverage> walCoverage(ClusterId cluster, @Nullable Long bytesPerSecond) {
    return cache
        .get(cluster)
        .map(it ->
            new WalCoverageRules(
                    it.cluster().policy(), it.ownership().servers(), it.readiness(), bytesPerSecond)
                .evaluate())
        .orElse(List.of());
  }

  @Override
  public boolean archives(ClusterId cluster) {
    return lastInspections(cluster).stream().anyMatch(ServerInspection::archives);
  }

  /** Drops the cached result, so that the cluster is checked again soon. */
  @Override
  public void invalidate(ClusterId cluster) {
    cache.invalidate(cluster);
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
    if (observed == null || !canBeChecked(observed)) {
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
      Optional<Entry> fresh =
          currentResult(observed)
              .filter(it -> it.isNewerThan(FRESH_RESULT_AGE, time) && !it.hasUnconfirmedBlocker());
      return fresh.isPresent() ? fresh.get().readiness() : check(observed);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Readiness forSwitchover(ClusterObserved observed) throws InterruptedException {
    NodeObservations primary = observed.observations().primary().orElse(null);
    if (primary == null || primary.current().isEmpty()) {
      return checkNow(observed);
    }
    List<ServerInspection.Fact> scanned = inspector.scanUnloggedTables(primary.node(), observed);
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
    Duration maxAge = isOwnedHere(clusterId(observed)) ? MAX_RESULT_AGE : FRESH_RESULT_AGE;
    Entry last = cache.get(clusterId(observed)).orElse(null);
    if (last != null
        && last.isNewerThan(maxAge, time)
        && !(canResolveOwnership(observed) && last.hasNodeReturned(observed))) {
      return last.readiness();
    }
    Readiness quickResult =
        check(observed, node -> inspector.inspectQuickly(node, observed), it -> it);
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
    OwnershipResolver currentOwnership = inspect(cluster, inspection, it -> it).ownership();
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

  private Readiness check(ClusterObserved observed) throws InterruptedException {
    return check(observed, node -> inspector.inspect(node, observed), it -> it);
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
    ReadinessInputs inputs = inputs(observed);
    HostFacts hostFacts = hostFacts(observed);
    List<ReplayBacklog> backlogs = ReplayBacklog.of(inputs.nodeViews(), lastBacklogs(cluster));
    DeploymentFacts facts = inputs.addTo(deploymentFacts.get().withHosts(hostFacts), backlogs);
    Readiness readiness =
        ReadinessTable.of(snapshotProvider.apply(observed), facts, ownership, time.now());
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
                        inputs.slotNames(),
                        lastReadiness.orElse(Readiness.NO_FINDINGS),
                        readiness)
                    .evaluate());
    AtomicBoolean changed = new AtomicBoolean();
    Optional<Entry> stored =
        cache.update(
            cluster.id(),
            inspection.number(),
            before -> {
              changed.set(
                  before == null
                      || !before.readiness().findings().equals(now.findings())
                      || !before.readiness().unverified().equals(now.unverified()));
              return new Entry(
                  cluster,
                  ServerInspector.unavailableNodes(observed),
                  RecoveryChecks.observedProblems(observed.observations()),
                  isHealthy(observed)
                      && isHealthy(monitoring.cluster(cluster.id()).orElse(observed)),
                  inputs,
                  hostFacts,
                  backlogs,
                  ownership,
                  now,
                  reporter.report(cluster, before, now));
            });
    if (changed.get()) {
      changeListener.accept(new ReadinessChanged(cluster, now));
    }
    // A superseded check must not permit a change that the newer state forbids.
    Readiness newest = stored.map(Entry::readiness).orElse(Readiness.UNCHECKED);
    return now.isOurs() && !newest.isOurs() ? newest : now;
  }

  private Inspection inspect(
      Cluster cluster,
      Function<Node, ServerInspection> inspectNode,
      UnaryOperator<OwnershipRecord> adjustRecord)
      throws InterruptedException {
    long number = cache.nextInspection();
    long startNanos = time.nanoTime();
    List<ServerInspection> servers =
        List.copyOf(parallelExecutor.begin(cluster.nodes(), inspectNode::apply).await().values());
    OwnershipRecord title = adjustRecord.apply(ownershipRecords.apply(cluster.id()));
    ManagerStatus manager =
        managerClient.manages(cluster.id()) ? managerClient.status(cluster) : null;
    OwnershipResolver found = new OwnershipResolver(servers, title, manager);
    return new Inspection(number, startNanos, found.withLastKnownOwner(ownership(cluster.id())));
  }
}
