package org.failoverdashboard.core.supervise.fleet;

import static java.util.stream.Collectors.toUnmodifiableSet;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.time.Backoff;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.Drawback;
import org.failoverdashboard.core.api.HookStatus;
import org.failoverdashboard.core.api.InstallationLayout;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.Drawbacks;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.PromotedNodeDiagnoser;
import org.failoverdashboard.core.supervise.fleet.FleetViewCache.CachedFleetView;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Builds decision snapshots, and holds the instance-wide state that they include, such as running
 * failovers and closed regions.
 */
public final class SnapshotFactory {

  private static final Backoff FENCE_BACKOFF =
      new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(8));

  private record NotFenced(String why, int failures, long untilNanos) {}

  private final MonitoringService monitoring;
  private final ControlDatabase database;
  private final Leadership leadership;
  private final VoteExchange voteExchange;
  private final FailoverCircuitBreaker breaker;
  private final FleetViewCache fleetViews;
  private final Time time;
  private final long startedNanos;
  private final Map<ClusterId, Long> lastFailoverNanos = new ConcurrentHashMap<>();
  private final Map<ClusterId, Long> failedCatchUpNanos = new ConcurrentHashMap<>();
  private final Map<ClusterId, NodeId> promotingNodes = new ConcurrentHashMap<>();
  private final Set<ClusterId> runningFailovers = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, NotFenced> fenceFailures = new ConcurrentHashMap<>();
  private final FailoverQueue failoverQueue = new FailoverQueue();

  /** Since when each is worked on. */
  private final Map<NodeId, Long> rejoinStartNanos = new ConcurrentHashMap<>();

  private volatile Function<Cluster, @Nullable HookStatus> hookStatus = _ -> null;
  private volatile Function<ClusterId, Readiness> readiness = _ -> Readiness.NO_FINDINGS;
  private volatile long incidentsReadToken;
  private volatile Set<String> closedRegions = Set.of();
  private volatile List<KnownInstance> instances = List.of();
  private volatile @Nullable String controlRegion;
  private volatile GroupMonitor group = Optional::empty;

  public SnapshotFactory(
      MonitoringService monitoring,
      ControlDatabase database,
      Leadership leadership,
      Voters voters,
      FailoverCircuitBreaker breaker,
      Time time) {
    this.monitoring = monitoring;
    this.database = database;
    this.leadership = leadership;
    this.voteExchange = new VoteExchange(voters, monitoring.instanceName(), database, time);
    this.breaker = breaker;
    this.fleetViews = new FleetViewCache(monitoring, breaker, time);
    this.time = time;
    this.startedNanos = time.nanoTime();
  }

  /** Sets the source of each cluster's hook status. It must not perform I/O. */
  public void useHookStatus(Function<Cluster, @Nullable HookStatus> source) {
    hookStatus = source;
  }

  /** Sets where the control database runs: in a fixed region, or on the members of a group. */
  public void locateControlDatabase(@Nullable String fixedRegion, GroupMonitor monitor) {
    controlRegion = fixedRegion;
    group = monitor;
  }

  /** Sets the source of the findings that rank standbys with the same data. */
  public void useReadiness(Function<ClusterId, Readiness> source) {
    readiness = source;
  }

  public List<Drawback> drawbacks(ClusterId cluster) {
    return monitoring.cluster(cluster).map(it -> forPrediction(it).drawbacks()).orElse(List.of());
  }

  /** Notes a failed fencing attempt, so that other decisions proceed until the retry. */
  public void notFenced(NodeId node, String reason) {
    NotFenced previousFailure = fenceFailures.get(node);
    int failureCount = previousFailure == null ? 0 : previousFailure.failures();
    long delayNanos = FENCE_BACKOFF.delay(failureCount + 1L).toNanos();
    fenceFailures.put(node, new NotFenced(reason, failureCount + 1, time.nanoTime() + delayNanos));
  }

  public void fenced(NodeId node) {
    fenceFailures.remove(node);
  }

  private List<DecisionContext.Unfenced> unfencedNodes(Cluster cluster) {
    if (fenceFailures.isEmpty()) {
      return List.of();
    }
    long now = time.nanoTime();
    return cluster.nodes().stream()
        .map(Node::id)
        .flatMap(node ->
            Stream.ofNullable(fenceFailures.get(node))
                .filter(failure -> now - failure.untilNanos() < 0)
                .map(failure -> new DecisionContext.Unfenced(node, failure.why())))
        .toList();
  }

  /** Returns how long this cluster must wait in the failover queue. */
  public Duration queueDelay(Cluster cluster) {
    return failoverQueue.tryAdmit(
        cluster, fleetViews.cachedView().fleet().clusters(), time.nanoTime());
  }

  /** Frees the cluster's slot in the failover queue. */
  public void releaseQueueSlot(ClusterId cluster) {
    failoverQueue.releaseSlot(cluster);
  }

  /** A failover of that cluster is under way. */
  public void failoverBegan(ClusterId cluster) {
    runningFailovers.add(cluster);
  }

  /** Returns whether this instance is the leader and is executing a failover or switchover. */
  public boolean isActing() {
    return leadership.leading() && !runningFailovers.isEmpty();
  }

  public boolean isActing(ClusterId cluster) {
    return leadership.leading() && runningFailovers.contains(cluster);
  }

  /** Returns the clusters with an unfinished failover that this instance started. */
  Set<ClusterId> startedFailovers() {
    return Set.copyOf(runningFailovers);
  }

  /** Notes that the control database no longer lists the failover as running. */
  void markFailoverEnded(ClusterId cluster) {
    runningFailovers.remove(cluster);
  }

  /** Notes an abandoned failover, which starts no cool-down. */
  public void failoverAbandoned(ClusterId cluster) {
    runningFailovers.remove(cluster);
    releaseQueueSlot(cluster);
  }

  /** Notes that a started failover came to need approval, so that it is not repeated at once. */
  public void catchUpFailed(ClusterId cluster) {
    failedCatchUpNanos.put(cluster, time.nanoTime());
  }

  /** Notes a completed failover and starts the cool-down. */
  public void failoverCompleted(ClusterId cluster) {
    failedCatchUpNanos.remove(cluster);
    runningFailovers.remove(cluster);
    recordLastFailover(cluster, Duration.ZERO);
  }

  /**
   * Registers a rejoin command. A failover and a rejoin each register first and then check for the
   * other, so at least one sees the conflict.
   *
   * @return false if a failover is running
   */
  public boolean tryStartRejoin(ClusterId cluster, NodeId node) {
    rejoinStartNanos.put(node, time.nanoTime());
    if (!runningFailovers.contains(cluster)) {
      return true;
    }
    rejoinStartNanos.remove(node);
    return false;
  }

  public void rejoinEnded(NodeId node) {
    rejoinStartNanos.remove(node);
  }

  /** Returns the nodes with a running rejoin command. */
  public Set<NodeId> rejoining() {
    return Set.copyOf(rejoinStartNanos.keySet());
  }

  /** Returns the nodes whose rejoin command started within this time. */
  public Set<NodeId> rejoiningSince(Duration age) {
    long cutoffNanos = time.nanoTime() - age.toNanos();
    return rejoinStartNanos.entrySet().stream()
        .filter(entry -> entry.getValue() - cutoffNanos > 0)
        .map(Map.Entry::getKey)
        .collect(toUnmodifiableSet());
  }

  /** Returns the nodes whose rejoin command has not yet restarted them as standbys. */
  public Set<NodeId> beingReplaced(ClusterId cluster) {
    List<NodeObservations> nodes =
        monitoring.cluster(cluster).map(it -> it.observations().nodes()).orElse(List.of());
    Set<NodeId> replacedNodes = new HashSet<>(rejoinStartNanos.keySet());
    nodes.stream()
        .filter(node -> startedAsStandbySince(node, rejoinStartNanos.get(node.node().id())))
        .forEach(node -> replacedNodes.remove(node.node().id()));
    return replacedNodes;
  }

  public static boolean startedAsStandbySince(NodeObservations node, @Nullable Long startNanos) {
    ServerState state = node.current().filter(ServerState::inRecovery).orElse(null);
    if (state == null || startNanos == null) {
      return false;
    }
    Duration uptime = Duration.between(state.startedAt(), state.serverClock());
    long observedNanos = Objects.requireNonNull(node.latest()).atNanos();
    return observedNanos - uptime.toNanos() - startNanos > 0;
  }

  /** Notes the age of the cluster's last completed failover on any instance. */
  void recordLastFailover(ClusterId cluster, Duration age) {
    lastFailoverNanos.merge(cluster, time.nanoTime() - age.toNanos(), Math::max);
  }

  /** Sets the nodes that other instances are promoting. */
  public void promoting(Map<ClusterId, NodeId> currentNodes) {
    promotingNodes.keySet().retainAll(currentNodes.keySet());
    promotingNodes.putAll(currentNodes);
  }

  /** Nothing is promoted into these regions. */
  public void closed(Set<String> regions) {
    closedRegions = Set.copyOf(regions);
  }

  public Set<String> closed() {
    return closedRegions;
  }

  void markIncidentsRead(long token) {
    incidentsReadToken = token;
  }

  /** Returns whether the supervisors have received the open incidents under this lease token. */
  public boolean hasReadIncidents(long token) {
    return incidentsReadToken == token;
  }

  /** Sets the known instances. */
  public void instances(List<KnownInstance> knownInstances) {
    instances = List.copyOf(knownInstances);
  }

  /** Returns whether no other instance is running. */
  public boolean isAlone() {
    return instances.stream()
        .allMatch(it -> it.silent() || it.name().equals(monitoring.instanceName()));
  }

  /** How many have to agree that the primary of this cluster is unusable. */
  public int requiredVotes(ClusterObserved observed) {
    int requiredVotes = observed.observations().cluster().policy().observersRequired();
    Integer voterCount = voterCount(observed, fleetViews::refreshView);
    return voterCount == null ? requiredVotes : Math.min(requiredVotes, voterCount);
  }

  /**
   * Returns the number of voters after excluding instances that were lost with the primary's region
   * or failure domain; null if none is excluded. An isolated instance also sees other regions as
   * down, and must not become a quorum by itself.
   */
  private @Nullable Integer voterCount(
      ClusterObserved observed, Supplier<CachedFleetView> fleetView) {
    List<KnownInstance> silentInstances = instances.stream().filter(KnownInstance::silent).toList();
    if (silentInstances.isEmpty() || !observed.diagnosis().kind().primaryLost()) {
      return null;
    }
    String region =
        observed.observations().primary().map(primary -> primary.node().region()).orElse("");
    CachedFleetView fleet = fleetView.get();
    boolean aliveInRegion =
        instances.stream().anyMatch(it -> !it.silent() && region.equals(it.region()));
    if (aliveInRegion
        || silentInstances.stream().noneMatch(it -> fleet.areLostTogether(region, it.region()))) {
      return null;
    }
    long aliveElsewhereCount =
        instances.stream()
            .filter(it -> !it.silent() && !region.equals(it.region()))
            .map(KnownInstance::name)
            .distinct()
            .count();
    return (int) Math.max(1, aliveElsewhereCount);
  }

  public DecisionSnapshot snapshot(ClusterObserved observed) {
    return createSnapshot(observed, votes(observed), fleetViews::refreshView);
  }

  /**
   * Builds a snapshot from the cached fleet view. Check {@link #isStillValid} before a failover.
   */
  public DecisionSnapshot cachedSnapshot(ClusterObserved observed) {
    DecisionSnapshot snapshot = unrankedSnapshot(observed, votes(observed), fleetViews::cachedView);
    // Ranking takes a fifth of a decision, and matters only if this instance may promote.
    return snapshot.circumstances().leading() && !observed.diagnosis().kind().acceptsWrites()
        ? ranked(snapshot)
        : snapshot;
  }

  /** Returns whether a fresh fleet view confirms the snapshot. */
  public boolean isStillValid(DecisionSnapshot snapshot) {
    DecisionContext previousContext = snapshot.circumstances();
    boolean exempt = DecisionFacts.isConfirmedLossless(snapshot);
    if (exempt
        && snapshot.votes().stream().filter(InstanceVote::confirmsFailure).count()
            >= snapshot.cluster().policy().observersRequired()) {
      // Nothing in the fleet view could change this decision.
      return true;
    }
    DecisionContext now =
        createContext(
            new ClusterObserved(snapshot.observations(), snapshot.diagnosis()),
            fleetViews::refreshView);
    return (exempt || now.massFailure() == null)
        && Objects.equals(now.voters(), previousContext.voters());
  }

  /** Returns the number of suspected primaries in the cached fleet view. */
  public long suspected() {
    return fleetViews.cachedView().suspected();
  }

  /** Returns the mass failure that losing these nodes would cause, or null. */
  public @Nullable MassFailure predictMassFailure(Predicate<Node> isLost) {
    return breaker.predict(monitoring.all(), isLost);
  }

  /** Builds a snapshot with the mass failure that losing this primary would cause. */
  public DecisionSnapshot ifPrimaryLost(ClusterObserved observed) {
    NodeId primary = observed.observations().cluster().primary();
    return createSnapshot(observed, expectedVotes(observed), fleetViews::refreshView)
        .withMassFailure(predictMassFailure(node -> node.id().equals(primary)));
  }

  /** Builds a snapshot for a prediction, from memory and the cached fleet view. */
  public DecisionSnapshot forPrediction(ClusterObserved observed) {
    return createSnapshot(observed, expectedVotes(observed), fleetViews::cachedView);
  }

  public InstallationLayout layout() {
    Map<String, String> regions = new HashMap<>();
    for (KnownInstance instance : instances) {
      // A stopped process may have had the same name in another region.
      if (instance.region() != null
          && !(instance.silent() && regions.containsKey(instance.name()))) {
        regions.put(instance.name(), instance.region());
      }
    }
    return new InstallationLayout(regions, controlRegion, group.status().orElse(null));
  }

  /** Instances vote only during a failure, so a prediction assumes that the running ones agree. */
  private List<InstanceVote> expectedVotes(ClusterObserved observed) {
    List<String> running =
        instances.stream().filter(it -> !it.silent()).map(KnownInstance::name).sorted().toList();
    return (running.isEmpty() ? Stream.of(monitoring.instanceName()) : running.stream())
        .distinct()
        .map(name -> new InstanceVote(name, observed.diagnosis().kind()))
        .toList();
  }

  /** Builds a snapshot from memory, without other instances' votes. */
  public DecisionSnapshot localSnapshot(ClusterObserved observed) {
    return createSnapshot(observed, localVotes(observed), fleetViews::refreshView);
  }

  private DecisionSnapshot createSnapshot(
      ClusterObserved observed, List<InstanceVote> votes, Supplier<CachedFleetView> fleet) {
    return ranked(unrankedSnapshot(observed, votes, fleet));
  }

  private DecisionSnapshot ranked(DecisionSnapshot snapshot) {
    return Drawbacks.rank(snapshot, readiness.apply(snapshot.cluster().id()));
  }

  private DecisionSnapshot unrankedSnapshot(
      ClusterObserved observed, List<InstanceVote> votes, Supplier<CachedFleetView> fleet) {
    DecisionContext decisionContext = createContext(observed, fleet);
    return new DecisionSnapshot(
            observed.observations(), observed.diagnosis(), votes, decisionContext, time.nanoTime())
        .withClosedRegions(closedRegions);
  }

  /** Returns whether another instance is waiting for this instance's vote. */
  public boolean isVoteAwaited(ClusterId cluster) {
    return promotingNodes.containsKey(cluster) || voteExchange.isVoteAwaited(cluster);
  }

  /** Votes on the node that another instance is promoting. */
  public void voteOnPromotion(ClusterObserved observed) {
    NodeId promotingNode = promotingNodes.get(observed.observations().cluster().id());
    if (promotingNode != null
        && !promotingNode.equals(observed.observations().cluster().primary())) {
      votes(PromotedNodeDiagnoser.diagnose(monitoring, observed, promotingNode));
    }
  }

  /** Evaluates the fleet only during a failure. */
  private DecisionContext createContext(ClusterObserved observed, Supplier<CachedFleetView> fleet) {
    CachedFleetView cachedFleetView =
        observed.diagnosis().kind().primaryLost() || breaker.isTripped() ? fleet.get() : null;
    return new DecisionContext(
        leadership.leading(),
        database.status().state() == ControlDatabase.State.READY || leadership.reachesDatabase(),
        runningFailovers.contains(observed.observations().cluster().id()),
        Duration.ofNanos(time.nanoTime() - startedNanos),
        since(lastFailoverNanos, observed.observations().cluster().id()),
        cachedFleetView == null ? null : cachedFleetView.massFailure(),
        null,
        unfencedNodes(observed.observations().cluster()),
        cachedFleetView == null ? null : voterCount(observed, () -> cachedFleetView),
        hookStatus.apply(observed.observations().cluster()),
        since(failedCatchUpNanos, observed.observations().cluster().id()));
  }

  private @Nullable Duration since(Map<ClusterId, Long> eventNanos, ClusterId cluster) {
    Long endedNanos = eventNanos.get(cluster);
    return endedNanos == null ? null : Duration.ofNanos(time.nanoTime() - endedNanos);
  }

  /** Returns the relevant votes, starting with this instance's. */
  public List<InstanceVote> votes(ClusterObserved observed) {
    return voteExchange.votesFor(observed, breaker.isTripped());
  }

  /** Reads which primaries other instances suspect. */
  public void refreshSuspicions() throws FailoverLogException {
    voteExchange.refreshSuspicions();
  }

  private List<InstanceVote> localVotes(ClusterObserved observed) {
    return voteExchange.localVotes(observed.diagnosis().kind());
  }

  /**
   * An instance that is registered in the control database.
   *
   * @param region its region code; null if not configured
   * @param silent whether its heartbeat is overdue
   */
  public record KnownInstance(String name, @Nullable String region, boolean silent) {}
}
