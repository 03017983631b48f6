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
import org.failoverdashboard.common.time.RoundRobinBatcher;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClientProblem;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.archive.ArchiveGap;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.readiness.DeploymentFacts;
import org.failoverdashboard.core.readiness.FindingResolutions;
import org.failoverdashboard.core.readiness.HostFacts;
import org.failoverdashboard.core.readiness.OwnershipRecord;
import org.failoverdashboard.core.readiness.OwnershipResolver;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.core.readiness.RecoveryChecks;
import org.failoverdashboard.core.readiness.ServerInspection;
import org.failoverdashboard.core.readiness.StandbyRetentionRules;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.servers.VirtualThreadExecutor;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/** Runs the readiness checks of every cluster periodically and caches the results. */
public final class ReadinessMonitor implements ReadinessService, PreflightChecks {
  /** The interval between batches of clusters. */
  public static final Duration TURN = Duration.ofMillis(500);

  private static final int TURNS = 60;

  /** Single-node clusters cannot fail over, so they are checked this many times less often. */
  private static final int RARELY = 10;

  /** The most new or changed clusters added to one batch. */
  private static final int NEWS = 5;

  /** The maximum age of a result used to validate an operation. */
  private static final Duration MOMENT = Duration.ofSeconds(3);

  /** The maximum age of ownership information when servers are changed. */
  static final Duration SHORT_WHILE = Duration.ofMinutes(1);

  /** ALTER SYSTEM is tested on every second check, because it writes to the disk. */
  private static final Duration ALTER_SYSTEM_INTERVAL = Duration.ofSeconds(50);

  /**
   * The cached state of a cluster.
   *
   * @param cluster its definition at the time of the check
   * @param away the nodes that were unavailable
   * @param problems see {@link RecoveryChecks#observedProblems}
   * @param whole whether it was healthy before and after the check
   * @param told the findings already recorded as events
   */
  private record Known(
      Cluster cluster,
      Set<NodeId> away,
      List<String> problems,
      boolean whole,
      OwnershipResolver acts,
      Readiness readiness,
      List<Finding> told) {}

  private volatile Function<ClusterId, List<ClientProblem>> clientProblems = _ -> List.of();
  private volatile Supplier<Map<NodeId, String>> slotNames = Map::of;

  /** The client problems that the last check of each cluster included. */
  private final Map<ClusterId, List<ClientProblem>> checkedProblems = new ConcurrentHashMap<>();

  /** The host checks that the last check of each cluster included. */
  private final Map<ClusterId, HostFacts> checkedHosts = new ConcurrentHashMap<>();

  private volatile Function<ClusterId, List<ArchiveGap>> archiveGaps = _ -> List.of();

  /** The archive gaps that the last check of each cluster included. */
  private final Map<ClusterId, List<ArchiveGap>> checkedGaps = new ConcurrentHashMap<>();

  private final HostMonitor hosts;
  private final ServerInspector inspector;
  private final WalRetentionWriter walRetention;
  private final MonitoringService monitors;
  private final Function<ClusterObserved, DecisionSnapshot> situation;
  private final Supplier<DeploymentFacts> deploymentFacts;
  private final Function<ClusterId, OwnershipRecord> titles;
  private final ManagerClient managerClient;
  private final BiPredicate<ClusterObserved, OwnershipResolver> holds;
  private final Leadership leadership;
  private final EventEmitter emitter;
  private final Consumer<ReadinessChanged> listeners;
  private final ThreadFactory threads;
  private final ParallelExecutor parallelExecutor;
  private final Time time;
  private final RoundRobinBatcher roundRobinBatcher = new RoundRobinBatcher(TURNS);
  private final RoundRobinBatcher rarely = new RoundRobinBatcher(TURNS * RARELY);
  private final Map<ClusterId, Known> known = new ConcurrentHashMap<>();
  private final Set<ClusterId> looking = ConcurrentHashMap.newKeySet();

  /** One lock per cluster, so that concurrent callers share one inspection. */
  private final Map<ClusterId, Lock> askers = new ConcurrentHashMap<>();

  /**
   * @param situation builds the snapshot for a decision
   * @param titles this installation's ownership record for each cluster
   * @param holds writes the ownership marker; false if the servers must be inspected again
   * @param listeners notified of every change
   */
  public ReadinessMonitor(
      NodeConnections connections,
      MonitoringService monitors,
      Function<ClusterObserved, DecisionSnapshot> situation,
      Supplier<DeploymentFacts> deploymentFacts,
      HostMonitor hosts,
      Function<ClusterId, OwnershipRecord> titles,
      ManagerClient managerClient,
      BiPredicate<ClusterObserved, OwnershipResolver> holds,
      Leadership leadership,
      EventEmitter emitter,
      Consumer<ReadinessChanged> listeners,
      ThreadFactory threads,
      Time time) {
    this.inspector = new ServerInspector(connections, monitors, threads, time);
    this.walRetention =
        new WalRetentionWriter(connections, emitter, Actor.observer(monitors.instanceName()));
    this.monitors = monitors;
    this.situation = situation;
    this.deploymentFacts = deploymentFacts;
    this.hosts = hosts;
    this.titles = titles;
    this.managerClient = managerClient;
    this.holds = holds;
    this.leadership = leadership;
    this.emitter = emitter;
    this.listeners = listeners;
    this.threads = threads;
    this.parallelExecutor = new VirtualThreadExecutor(threads);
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
    slotNames = source;
  }

  @Override
  public Optional<Readiness> latest(ClusterId cluster) {
    return Optional.ofNullable(known.get(cluster)).map(Known::readiness);
  }

  @Override
  public List<Readiness> all() {
    return known.values().stream().map(Known::readiness).toList();
  }

  @Override
  public List<String> checks() {
    return ReadinessTable.ids();
  }

  /** Starts the checks of the next batch and of new or changed clusters, without waiting. */
  public void checkDueClusters() {
    List<ClusterObserved> all = monitors.all();
    known.keySet().retainAll(all.stream().map(ReadinessMonitor::id).collect(Collectors.toSet()));
    checkedProblems.keySet().retainAll(known.keySet());
    checkedGaps.keySet().retainAll(known.keySet());
    checkedHosts.keySet().retainAll(known.keySet());
    hosts.startDue(all.stream().map(ClusterObserved::observations).toList());
    Map<Boolean, List<ClusterObserved>> alone =
        all.stream().collect(Collectors.partitioningBy(ReadinessMonitor::isAlone));
    Map<ClusterId, ClusterObserved> due = new LinkedHashMap<>();
    Stream.of(
            all.stream().filter(this::needsRecheck).limit(NEWS),
            roundRobinBatcher
                .next(alone.getOrDefault(false, List.of()), ReadinessMonitor::id)
                .stream(),
            rarely.next(alone.getOrDefault(true, List.of()), ReadinessMonitor::id).stream())
        .flatMap(Function.identity())
        .filter(seen -> isSeen(seen) && !isActedOn(seen))
        .forEach(seen -> due.put(id(seen), seen));
    due.values().forEach(this::begin);
  }

  private boolean needsRecheck(ClusterObserved seen) {
    return !looking.contains(id(seen)) && isSeen(seen) && !isActedOn(seen) && isOutdated(seen);
  }

  /** Returns whether the cluster has changed since its last check. */
  private boolean isOutdated(ClusterObserved seen) {
    Known before = known.get(id(seen));
    return before == null
        || !clientProblems.apply(id(seen)).equals(checkedProblems.getOrDefault(id(seen), List.of()))
        || !archiveGaps.apply(id(seen)).equals(checkedGaps.get(id(seen)))
        || !hosts.facts(seen.observations()).equals(checkedHosts.get(id(seen)))
        || !before.cluster().equals(seen.observations().cluster())
        || !ServerInspector.unavailableNodes(seen).containsAll(before.away())
        || !before.problems().equals(RecoveryChecks.observedProblems(seen.observations()))
        || (isHealthy(seen) && !before.whole());
  }

  /** What was found in the middle of a switchover, say, is wrong once that is undone. */
  private static boolean isHealthy(ClusterObserved seen) {
    return seen.diagnosis().kind() == Diagnosis.Kind.HEALTHY;
  }

  /** The rules would reject a node that has not been probed yet. */
  private static boolean isSeen(ClusterObserved seen) {
    return seen.observations().nodes().stream().allMatch(node -> node.latest() != null);
  }

  /** Inspections must not delay an imminent failover. */
  private static boolean isActedOn(ClusterObserved seen) {
    Diagnosis.Kind kind = seen.diagnosis().kind();
    return kind.primaryLost() || kind == Diagnosis.Kind.UNKNOWN;
  }

  private static ClusterId id(ClusterObserved seen) {
    return seen.observations().cluster().id();
  }

  private static boolean isAlone(ClusterObserved seen) {
    return seen.observations().cluster().nodes().size() == 1;
  }

  private void begin(ClusterObserved seen) {
    if (!looking.add(id(seen))) {
      return;
    }
    Thread thread =
        threads.newThread(() -> {
          try {
            check(seen);
            if (maintainSettings(seen, ALTER_SYSTEM_INTERVAL)) {
              check(seen);
            }
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
          } finally {
            looking.remove(id(seen));
          }
        });
    thread.setName("readiness-" + seen.observations().cluster().name());
    thread.start();
  }

  /**
   * Applies the WAL retention and tests ALTER SYSTEM while the cluster is idle. Returns whether the
   * findings may have changed. Runs after the checks, so that no operation waits for it.
   */
  private boolean maintainSettings(ClusterObserved looked, Duration maxAge) {
    ClusterObserved seen = monitors.cluster(id(looked)).orElse(looked);
    boolean calm =
        seen.diagnosis().kind().acceptsWrites()
            && !seen.observations().cluster().paused()
            && !situation.apply(seen).circumstances().failoverRunning();
    if (!calm) {
      return false;
    }
    List<ServerInspection> servers =
        ownership(id(seen)).map(OwnershipResolver::idleServers).orElse(List.of());
    boolean changed =
        leadership.leading()
            && !isAlone(seen)
            && walRetention.apply(seen.observations().cluster(), servers);
    return inspector.testAlterSystem(servers, maxAge) || changed;
  }

  @Override
  public Readiness cached(ClusterId cluster) {
    Readiness last = latest(cluster).orElse(Readiness.CLEAR);
    return managerClient.manages(cluster) ? last.asMonitorOnly() : last;
  }

  /** Returns the last known ownership; empty before the first check. */
  Optional<OwnershipResolver> ownership(ClusterId cluster) {
    return Optional.ofNullable(known.get(cluster)).map(Known::acts);
  }

  /** Returns the logical slots of each node at the last check. */
  public List<LogicalSlotState> logicalSlots(ClusterId cluster) {
    return ownership(cluster).map(OwnershipResolver::servers).orElse(List.of()).stream()
        .map(ServerInspection::logicalSlots)
        .toList();
  }

  /** Sets the source of archive gaps, which must not block. */
  public void includeArchiveGaps(Function<ClusterId, List<ArchiveGap>> source) {
    archiveGaps = source;
  }

  /** Returns whether any node had WAL archiving configured at the last check. */
  public boolean archives(ClusterId cluster) {
    return ownership(cluster).map(OwnershipResolver::servers).orElse(List.of()).stream()
        .anyMatch(ServerInspection::archives);
  }

  /** Drops the cached result, so that the cluster is checked again soon. */
  @Override
  public void invalidate(ClusterId cluster) {
    known.remove(cluster);
  }

  @Override
  public Optional<Readiness> now(ClusterId cluster) throws InterruptedException {
    ClusterObserved seen = monitors.cluster(cluster).orElse(null);
    if (seen == null || !isSeen(seen) || isActedOn(seen)) {
      return latest(cluster);
    }
    if (!hosts.check(seen.observations()).isEmpty()) {
      // An unreachable host takes seconds, in which the cluster may have changed.
      seen = monitors.cluster(cluster).orElse(seen);
    }
    Readiness checked = checkNow(seen);
    return Optional.of(maintainSettings(seen, MOMENT) ? check(seen) : checked);
  }

  @Override
  public Readiness checkNow(ClusterObserved seen) throws InterruptedException {
    Lock asker = askers.computeIfAbsent(id(seen), _ -> new ReentrantLock());
    asker.lockInterruptibly();
    try {
      Optional<Readiness> moment = within(MOMENT, seen);
      return moment.isPresent() && !isOutdated(seen) ? moment.get() : check(seen);
    } finally {
      asker.unlock();
    }
  }

  @Override
  public Readiness recent(ClusterObserved seen) throws InterruptedException {
    if (managerClient.manages(id(seen))) {
      return latest(id(seen)).filter(Readiness::watchedOnly).orElseGet(() -> ofDeclared(seen));
    }
    // Another installation writes its marker just before it starts an operation.
    Optional<Readiness> lately = within(isOwnedHere(id(seen)) ? SHORT_WHILE : MOMENT, seen);
    return lately.isPresent()
        ? lately.get()
        : check(seen, node -> inspector.inspectQuickly(node, seen));
  }

  @Override
  public Readiness forManualFailover(ClusterObserved observed) throws InterruptedException {
    Readiness last = cached(id(observed));
    if (!observed.diagnosis().kind().primaryLost()) {
      return last;
    }
    Cluster cluster = observed.observations().cluster();
    Predicate<Node> blocked =
        node ->
            !node.id().equals(cluster.primary())
                && last.standbyBlocker(node, Finding.Severity::forbidsFailover).isPresent();
    if (last.watchedOnly() || cluster.nodes().stream().noneMatch(blocked)) {
      return last.afterPrimaryFailure();
    }
    List<ServerInspection> earlier =
        ownership(cluster.id()).map(OwnershipResolver::servers).orElse(List.of());
    Function<Node, ServerInspection> inspection =
        node ->
            earlier.stream()
                .filter(server -> server.node().equals(node) && !blocked.test(node))
                .findFirst()
                .orElseGet(() -> inspector.inspect(node, observed));
    OwnershipResolver servers = ownership(cluster, inspection, UnaryOperator.identity());
    return ReadinessTable.of(
            situation.apply(observed),
            deploymentFacts.get().withHosts(hosts.facts(observed.observations())),
            servers,
            time.now())
        .afterPrimaryFailure();
  }

  /** A newly configured Patroni takes effect before the next check. */
  private Readiness ofDeclared(ClusterObserved seen) {
    List<ServerInspection> servers =
        ownership(id(seen)).map(OwnershipResolver::servers).orElse(List.of());
    ManagerStatus unasked =
        ManagerStatus.unresponsive(
            managerClient.manager(id(seen)),
            "it was just configured and has not been contacted yet");
    OwnershipResolver acts = new OwnershipResolver(servers, titles.apply(id(seen)), unasked);
    return ReadinessTable.of(situation.apply(seen), deploymentFacts.get(), acts, time.now());
  }

  @Override
  public Readiness claimOwnership(ClusterObserved seen) throws InterruptedException {
    return isOwnedHere(id(seen))
        ? cached(id(seen))
        : check(seen, node -> inspector.inspect(node, seen), OwnershipRecord::aboutToAct);
  }

  @Override
  public boolean isOwnedHere(ClusterId cluster) {
    return ownership(cluster).filter(OwnershipResolver::isOwnedHere).isPresent();
  }

  private Optional<Readiness> within(Duration limit, ClusterObserved seen) {
    return latest(id(seen)).filter(found -> time.nanoTime() - found.askedNanos() < limit.toNanos());
  }

  private Readiness check(ClusterObserved seen) throws InterruptedException {
    return check(seen, node -> inspector.inspect(node, seen));
  }

  private Readiness check(ClusterObserved seen, Function<Node, ServerInspection> inspecting)
      throws InterruptedException {
    return check(seen, inspecting, UnaryOperator.identity());
  }

  /**
   * @param entitling adjusts the ownership record for an operation that is about to start
   */
  private Readiness check(
      ClusterObserved seen,
      Function<Node, ServerInspection> inspecting,
      UnaryOperator<OwnershipRecord> entitling)
      throws InterruptedException {
    Cluster cluster = seen.observations().cluster();
    OwnershipResolver found = ownership(cluster, inspecting, entitling);
    OwnershipResolver acts =
        holds.test(seen, found) ? found : ownership(cluster, inspecting, entitling);
    List<ClientProblem> problems = clientProblems.apply(cluster.id());
    checkedProblems.put(cluster.id(), problems);
    List<ArchiveGap> gaps = archiveGaps.apply(cluster.id());
    checkedGaps.put(cluster.id(), gaps);
    HostFacts hostFacts = hosts.facts(seen.observations());
    checkedHosts.put(cluster.id(), hostFacts);
    Readiness checked =
        ReadinessTable.of(
            situation.apply(seen),
            deploymentFacts
                .get()
                .withClientProblems(problems)
                .withHosts(hostFacts)
                .withArchiveGaps(gaps),
            acts,
            time.now());
    Optional<Readiness> last = latest(cluster.id());
    Readiness now =
        checked.withRetention(
            new StandbyRetentionRules(
                    seen.observations(),
                    acts.servers(),
                    slotNames.get(),
                    last.orElse(Readiness.CLEAR),
                    checked)
                .evaluate());
    known.compute(cluster.id(), (id, before) -> after(seen, acts, before, now));
    if (!last.map(Readiness::findings).equals(Optional.of(now.findings()))) {
      listeners.accept(new ReadinessChanged(cluster, now));
    }
    return now;
  }

  private OwnershipResolver ownership(
      Cluster cluster,
      Function<Node, ServerInspection> inspecting,
      UnaryOperator<OwnershipRecord> entitling)
      throws InterruptedException {
    Collection<ServerInspection> servers =
        parallelExecutor.begin(cluster.nodes(), inspecting::apply).await().values();
    return new OwnershipResolver(
            List.copyOf(servers),
            entitling.apply(titles.apply(cluster.id())),
            managerClient.manages(cluster.id()) ? managerClient.status(cluster) : null)
        .withLastKnownOwner(ownership(cluster.id()));
  }

  /**
   * Records a change only after two consecutive checks agree, to ignore short-lived sessions. The
   * initial findings are not recorded.
   */
  private Known after(
      ClusterObserved seen, OwnershipResolver acts, @Nullable Known before, Readiness now) {
    Cluster cluster = seen.observations().cluster();
    boolean whole = isHealthy(seen) && isHealthy(monitors.cluster(id(seen)).orElse(seen));
    if (before == null) {
      return new Known(
          cluster,
          ServerInspector.unavailableNodes(seen),
          RecoveryChecks.observedProblems(seen.observations()),
          whole,
          acts,
          now,
          now.findings());
    }
    List<Finding> last = before.readiness().findings();
    List<Finding> began =
        now.findings().stream()
            .filter(finding -> in(last, finding) && !in(before.told(), finding))
            .toList();
    List<Finding> ended =
        before.told().stream()
            .filter(finding -> !in(last, finding) && !in(now.findings(), finding))
            .toList();
    if (!began.isEmpty() || !ended.isEmpty()) {
      recordChange(cluster, now, began, ended);
    }
    List<Finding> told = new ArrayList<>(before.told());
    told.removeAll(ended);
    told.addAll(began);
    return new Known(
        cluster,
        ServerInspector.unavailableNodes(seen),
        RecoveryChecks.observedProblems(seen.observations()),
        whole,
        acts,
        now,
        List.copyOf(told));
  }

  private static boolean in(List<Finding> findings, Finding one) {
    return findings.stream().anyMatch(one::sameAs);
  }

  /** Only the leader instance records the event, to avoid duplicates. */
  private void recordChange(
      Cluster cluster, Readiness now, List<Finding> began, List<Finding> ended) {
    if (!leadership.leading()) {
      return;
    }
    String reason =
        Stream.concat(
                began.stream().map(Finding::consequence),
                ended.stream().map(finding -> FindingResolutions.describe(finding, now)).distinct())
            .collect(Collectors.joining(" "));
    emitter.write(
        cluster.name(),
        "cluster.readiness_changed",
        Actor.observer(monitors.instanceName()),
        null,
        reason,
        Map.of("ready", now.ready(), "began", names(began), "ended", names(ended)));
  }

  private static List<String> names(List<Finding> findings) {
    return findings.stream()
        .map(finding -> finding.check() + (finding.node() == null ? "" : " " + finding.node()))
        .toList();
  }
}
