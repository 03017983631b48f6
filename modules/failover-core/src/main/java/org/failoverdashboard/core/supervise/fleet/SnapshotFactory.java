package org.failoverdashboard.core.supervise.fleet;

import static java.util.stream.Collectors.toUnmodifiableSet;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
import org.failoverdashboard.core.api.HookStatus;
import org.failoverdashboard.core.api.InstanceVote;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.supervise.PromotedNodeDiagnoser;
import org.failoverdashboard.core.supervise.fleet.FleetViewCache.CachedFleetView;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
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

  private static final Backoff FENCE_RETRY =
      new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(8));

  private record NotFenced(String why, int failures, long untilNanos) {}

  private final MonitoringService monitors;
  private final ControlDatabase database;
  private final Leadership leadership;
  private final VoteExchange voteExchange;
  private final FailoverCircuitBreaker breaker;
  private final FleetViewCache looks;
  private final Time time;
  private final long startedNanos;
  private final Map<ClusterId, Long> lastFailoverNanos = new ConcurrentHashMap<>();
  private final Map<ClusterId, NodeId> promoting = new ConcurrentHashMap<>();
  private final Set<ClusterId> running = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, NotFenced> notFenced = new ConcurrentHashMap<>();
  private final FailoverQueue failoverQueue = new FailoverQueue();

  /** Since when each is worked on. */
  private final Map<NodeId, Long> workedOn = new ConcurrentHashMap<>();

  private volatile Function<Cluster, @Nullable HookStatus> hookStatus = _ -> null;
  private volatile Set<String> closed = Set.of();
  private volatile List<KnownInstance> watchers = List.of();

  public SnapshotFactory(
      MonitoringService monitors,
      ControlDatabase database,
      Leadership leadership,
      Voters voters,
      FailoverCircuitBreaker breaker,
      Time time) {
    this.monitors = monitors;
    this.database = database;
    this.leadership = leadership;
    this.voteExchange = new VoteExchange(voters, monitors.instanceName(), database, time);
    this.breaker = breaker;
    this.looks = new FleetViewCache(monitors, breaker, time);
    this.time = time;
    this.startedNanos = time.nanoTime();
  }

  /** Sets the source of each cluster's hook status. It must not perform I/O. */
  public void useHookStatus(Function<Cluster, @Nullable HookStatus> source) {
    hookStatus = source;
  }

  /** Notes a failed fencing attempt, so that other decisions proceed until the retry. */
  public void notFenced(NodeId node, String why) {
    NotFenced before = notFenced.get(node);
    int failures = before == null ? 0 : before.failures();
    long pause = FENCE_RETRY.delay(failures + 1L).toNanos();
    notFenced.put(node, new NotFenced(why, failures + 1, time.nanoTime() + pause));
  }

  public void fenced(NodeId node) {
    notFenced.remove(node);
  }

  private List<DecisionContext.Unfenced> unfenced(Cluster cluster) {
    if (notFenced.isEmpty()) {
      return List.of();
    }
    long now = time.nanoTime();
    return cluster.nodes().stream()
        .map(Node::id)
        .flatMap(node ->
            Stream.ofNullable(notFenced.get(node))
                .filter(failed -> now - failed.untilNanos() < 0)
                .map(failed -> new DecisionContext.Unfenced(node, failed.why())))
        .toList();
  }

  /** Returns how long this cluster must wait in the failover queue. */
  public Duration queueDelay(Cluster cluster) {
    return failoverQueue.tryAdmit(cluster, monitors.all(), time.nanoTime());
  }

  /** Frees the cluster's slot in the failover queue. */
  public void releaseQueueSlot(ClusterId cluster) {
    failoverQueue.ended(cluster);
  }

  /** A failover of that cluster is under way. */
  public void failoverBegan(ClusterId cluster) {
    running.add(cluster);
  }

  /** Returns whether this instance is the leader and is executing a failover or switchover. */
  public boolean isActing() {
    return leadership.leading() && !running.isEmpty();
  }

  public boolean isActing(ClusterId cluster) {
    return leadership.leading() && running.contains(cluster);
  }

  /** Returns the clusters with an unfinished failover that this instance started. */
  Set<ClusterId> failoversBegun() {
    return Set.copyOf(running);
  }

  /** Notes that the control database no longer lists the failover as running. */
  void failoverEnded(ClusterId cluster) {
    running.remove(cluster);
  }

  /** Notes an abandoned failover, which starts no cool-down. */
  public void failoverAbandoned(ClusterId cluster) {
    running.remove(cluster);
    releaseQueueSlot(cluster);
  }

  /** Notes a completed failover and starts the cool-down. */
  public void failoverCompleted(ClusterId cluster) {
    running.remove(cluster);
    lastFailoverEnded(cluster, Duration.ZERO);
  }

  /**
   * Registers a rejoin command. A failover and a rejoin each register first and then check for the
   * other, so at least one sees the conflict.
   *
   * @return false if a failover is running
   */
  public boolean tryStartRejoin(ClusterId cluster, NodeId node) {
    workedOn.put(node, time.nanoTime());
    if (!running.contains(cluster)) {
      return true;
    }
    workedOn.remove(node);
    return false;
  }

  public void rejoinEnded(NodeId node) {
    workedOn.remove(node);
  }

  /** Returns the nodes with a running rejoin command. */
  public Set<NodeId> rejoining() {
    return Set.copyOf(workedOn.keySet());
  }

  /** Returns the nodes whose rejoin command started within this time. */
  public Set<NodeId> rejoiningSince(Duration ago) {
    long from = time.nanoTime() - ago.toNanos();
    return workedOn.entrySet().stream()
        .filter(begun -> begun.getValue() - from > 0)
        .map(Map.Entry::getKey)
        .collect(toUnmodifiableSet());
  }

  /** Returns the nodes whose rejoin command has not yet restarted them as standbys. */
  public Set<NodeId> beingReplaced(ClusterId cluster) {
    List<NodeObservations> seen =
        monitors.cluster(cluster).map(it -> it.observations().nodes()).orElse(List.of());
    Set<NodeId> replaced = new HashSet<>(workedOn.keySet());
    seen.stream()
        .filter(node -> startedAsStandbySince(node, workedOn.get(node.node().id())))
        .forEach(node -> replaced.remove(node.node().id()));
    return replaced;
  }

  public static boolean startedAsStandbySince(NodeObservations node, @Nullable Long begunNanos) {
    ServerState state = node.current().filter(ServerState::inRecovery).orElse(null);
    if (state == null || begunNanos == null) {
      return false;
    }
    Duration ran = Duration.between(state.startedAt(), state.serverClock());
    long seenNanos = Objects.requireNonNull(node.latest()).atNanos();
    return seenNanos - ran.toNanos() - begunNanos > 0;
  }

  /** Notes the age of the cluster's last completed failover on any instance. */
  void lastFailoverEnded(ClusterId cluster, Duration ago) {
    lastFailoverNanos.merge(cluster, time.nanoTime() - ago.toNanos(), Math::max);
  }

  /** Sets the nodes that other instances are promoting. */
  public void promoting(Map<ClusterId, NodeId> newest) {
    promoting.keySet().retainAll(newest.keySet());
    promoting.putAll(newest);
  }

  /** Nothing is promoted into these regions. */
  public void closed(Set<String> regions) {
    closed = Set.copyOf(regions);
  }

  public Set<String> closed() {
    return closed;
  }

  /** Sets the known instances. */
  public void observers(List<KnownInstance> all) {
    watchers = List.copyOf(all);
  }

  /** Returns whether no other instance is running. */
  public boolean isAlone() {
    return watchers.stream()
        .allMatch(it -> it.silent() || it.name().equals(monitors.instanceName()));
  }

  /** How many have to agree that the primary of this cluster is unusable. */
  public int observersRequired(ClusterObserved seen) {
    int wanted = seen.observations().cluster().policy().observersRequired();
    Integer electors = voterCount(seen, looks::fresh);
    return electors == null ? wanted : Math.min(wanted, electors);
  }

  /**
   * Returns the number of voters after excluding instances that were lost with the primary's region
   * or failure domain; null if none is excluded. An isolated instance also sees other regions as
   * down, and must not become a quorum by itself.
   */
  private @Nullable Integer voterCount(ClusterObserved seen, Supplier<CachedFleetView> look) {
    List<KnownInstance> silent = watchers.stream().filter(KnownInstance::silent).toList();
    if (silent.isEmpty() || !seen.diagnosis().kind().primaryLost()) {
      return null;
    }
    String region =
        seen.observations().primary().map(primary -> primary.node().region()).orElse("");
    CachedFleetView fleet = look.get();
    boolean heard = watchers.stream().anyMatch(it -> !it.silent() && region.equals(it.region()));
    if (heard || silent.stream().noneMatch(it -> fleet.areLostTogether(region, it.region()))) {
      return null;
    }
    long elsewhere =
        watchers.stream()
            .filter(it -> !it.silent() && !region.equals(it.region()))
            .map(KnownInstance::name)
            .distinct()
            .count();
    return (int) Math.max(1, elsewhere);
  }

  public DecisionSnapshot snapshot(ClusterObserved seen) {
    return snapshot(seen, votes(seen), looks::fresh);
  }

  /**
   * Builds a snapshot from the cached fleet view. Check {@link #isStillValid} before a failover.
   */
  public DecisionSnapshot cachedSnapshot(ClusterObserved seen) {
    return snapshot(seen, votes(seen), looks::cached);
  }

  /** Returns whether a fresh fleet view confirms the snapshot. */
  public boolean isStillValid(DecisionSnapshot routine) {
    DecisionContext then = routine.circumstances();
    DecisionContext now =
        circumstances(
            new ClusterObserved(routine.observations(), routine.diagnosis()), looks::fresh);
    return now.storm() == null && Objects.equals(now.electors(), then.electors());
  }

  /** Returns the number of suspected primaries in the cached fleet view. */
  public long suspected() {
    return looks.cached().suspected();
  }

  /** Returns the mass failure that losing these nodes would cause, or null. */
  public @Nullable MassFailure predictMassFailure(Predicate<Node> lost) {
    return breaker.predict(monitors.all(), lost);
  }

  /** Builds a snapshot with the mass failure that losing this primary would cause. */
  public DecisionSnapshot ifPrimaryLost(ClusterObserved seen) {
    NodeId primary = seen.observations().cluster().primary();
    return snapshot(seen, expectedVotes(seen, _ -> true), looks::fresh)
        .withMassFailure(predictMassFailure(node -> node.id().equals(primary)));
  }

  /** Builds a snapshot for a prediction, from memory and the cached fleet view. */
  public DecisionSnapshot forPrediction(ClusterObserved seen) {
    return snapshot(seen, expectedVotes(seen, _ -> true), looks::cached);
  }

  /** Builds a snapshot for a prediction in which the other instances in a region do not vote. */
  public DecisionSnapshot forPredictionWithout(String region, ClusterObserved seen) {
    return snapshot(seen, expectedVotes(seen, it -> !region.equals(it.region())), looks::fresh);
  }

  /** Instances vote only during a failure, so a prediction assumes that the running ones agree. */
  private List<InstanceVote> expectedVotes(
      ClusterObserved seen, Predicate<KnownInstance> survives) {
    Stream<String> running =
        watchers.stream().filter(it -> !it.silent()).filter(survives).map(KnownInstance::name);
    return Stream.concat(Stream.of(monitors.instanceName()), running)
        .distinct()
        .map(name -> new InstanceVote(name, seen.diagnosis().kind()))
        .toList();
  }

  /** Builds a snapshot from memory, without other instances' votes. */
  public DecisionSnapshot localSnapshot(ClusterObserved seen) {
    return snapshot(seen, own(seen), looks::fresh);
  }

  private DecisionSnapshot snapshot(
      ClusterObserved seen, List<InstanceVote> votes, Supplier<CachedFleetView> fleet) {
    DecisionContext decisionContext = circumstances(seen, fleet);
    return new DecisionSnapshot(
            seen.observations(), seen.diagnosis(), votes, decisionContext, time.nanoTime())
        .withClosedRegions(closed);
  }

  /** Returns whether another instance is waiting for this instance's vote. */
  public boolean isVoteAwaited(ClusterId cluster) {
    return promoting.containsKey(cluster) || voteExchange.awaited(cluster);
  }

  /** Votes on the node that another instance is promoting. */
  public void voteOnPromotion(ClusterObserved seen) {
    NodeId promoted = promoting.get(seen.observations().cluster().id());
    if (promoted != null && !promoted.equals(seen.observations().cluster().primary())) {
      votes(PromotedNodeDiagnoser.diagnose(monitors, seen, promoted));
    }
  }

  /** Evaluates the fleet only during a failure. */
  private DecisionContext circumstances(ClusterObserved seen, Supplier<CachedFleetView> fleet) {
    CachedFleetView cachedFleetView =
        seen.diagnosis().kind().primaryLost() || breaker.isTripped() ? fleet.get() : null;
    return new DecisionContext(
        leadership.leading(),
        database.status().state() == ControlDatabase.State.READY,
        running.contains(seen.observations().cluster().id()),
        Duration.ofNanos(time.nanoTime() - startedNanos),
        sinceLastFailover(seen.observations().cluster().id()),
        cachedFleetView == null ? null : cachedFleetView.storm(),
        null,
        unfenced(seen.observations().cluster()),
        cachedFleetView == null ? null : voterCount(seen, () -> cachedFleetView),
        hookStatus.apply(seen.observations().cluster()));
  }

  private @Nullable Duration sinceLastFailover(ClusterId cluster) {
    Long ended = lastFailoverNanos.get(cluster);
    return ended == null ? null : Duration.ofNanos(time.nanoTime() - ended);
  }

  /** Returns the relevant votes, starting with this instance's. */
  public List<InstanceVote> votes(ClusterObserved seen) {
    return voteExchange.of(seen);
  }

  /** Reads which primaries other instances suspect. */
  public void refreshSuspicions() throws FailoverLogException {
    voteExchange.refreshSuspicions();
  }

  private List<InstanceVote> own(ClusterObserved seen) {
    return voteExchange.own(seen.diagnosis().kind());
  }

  /**
   * An instance that is registered in the control database.
   *
   * @param region its region code; null if not configured
   * @param silent whether its heartbeat is overdue
   */
  public record KnownInstance(String name, @Nullable String region, boolean silent) {}
}
