package org.failoverdashboard.core.supervise.fleet;

import static java.util.stream.Collectors.toUnmodifiableSet;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Circumstances;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.api.Storm;
import org.failoverdashboard.core.api.Vote;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.supervise.PromotedNode;
import org.failoverdashboard.core.supervise.fleet.FleetLooks.Look;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.time.Backoff;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/** Gathers everything a decision is made from, for all clusters of one observer. */
public final class Situation {
  /** After a fence failed, how long until the next try: ever longer. */
  private static final Backoff FENCE_RETRY =
      new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(8));

  private record NotFenced(String why, int failures, long untilNanos) {}

  private final ClusterWatches watches;
  private final ControlDatabase database;
  private final Leadership leadership;
  private final Ballots ballots;
  private final FleetBrake brake;
  private final FleetLooks looks;
  private final Time time;
  private final long startedNanos;
  private final Map<ClusterId, Long> lastFailoverNanos = new ConcurrentHashMap<>();
  private final Map<ClusterId, NodeId> promoting = new ConcurrentHashMap<>();
  private final Set<ClusterId> running = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, NotFenced> notFenced = new ConcurrentHashMap<>();
  private final Precedence precedence = new Precedence();

  /** Since when each is worked on. */
  private final Map<NodeId, Long> workedOn = new ConcurrentHashMap<>();

  private volatile Set<String> closed = Set.of();
  private volatile List<KnownObserver> watchers = List.of();

  public Situation(
      ClusterWatches watches,
      ControlDatabase database,
      Leadership leadership,
      Electors electors,
      FleetBrake brake,
      Time time) {
    this.watches = watches;
    this.database = database;
    this.leadership = leadership;
    this.ballots = new Ballots(electors, watches.observer(), database, time);
    this.brake = brake;
    this.looks = new FleetLooks(watches, brake, time);
    this.time = time;
    this.startedNanos = time.nanoTime();
  }

  /** An old primary could not be fenced: for a while nothing waits for that. */
  public void notFenced(NodeId node, String why) {
    NotFenced before = notFenced.get(node);
    int failures = before == null ? 0 : before.failures();
    long pause = FENCE_RETRY.delay(failures + 1L).toNanos();
    notFenced.put(node, new NotFenced(why, failures + 1, time.nanoTime() + pause));
  }

  public void fenced(NodeId node) {
    notFenced.remove(node);
  }

  private List<Circumstances.Unfenced> unfenced(Cluster cluster) {
    if (notFenced.isEmpty()) {
      return List.of();
    }
    long now = time.nanoTime();
    return cluster.nodes().stream()
        .map(Node::id)
        .flatMap(node ->
            Stream.ofNullable(notFenced.get(node))
                .filter(failed -> now - failed.untilNanos() < 0)
                .map(failed -> new Circumstances.Unfenced(node, failed.why())))
        .toList();
  }

  /** How long the failover of that cluster waits for others that are lost together with it. */
  public Duration forOthers(Cluster cluster) {
    return precedence.wait(cluster, watches.all(), time.nanoTime());
  }

  /** Its clients are served again, or nothing came of its failover: the next one may begin. */
  public void madeRoom(ClusterId cluster) {
    precedence.ended(cluster);
  }

  /** A failover of that cluster is under way. */
  public void failoverBegan(ClusterId cluster) {
    running.add(cluster);
  }

  /** Whether this observer is at a failover or switchover, and may go on with it. */
  public boolean isActing() {
    return leadership.leading() && !running.isEmpty();
  }

  public boolean isActing(ClusterId cluster) {
    return leadership.leading() && running.contains(cluster);
  }

  /** The clusters of which this observer began a failover, and knows of no end. */
  Set<ClusterId> failoversBegun() {
    return Set.copyOf(running);
  }

  /** The records have it as running no more. */
  void failoverEnded(ClusterId cluster) {
    running.remove(cluster);
  }

  /** It was given up; no cool-down follows. */
  public void failoverAbandoned(ClusterId cluster) {
    running.remove(cluster);
    madeRoom(cluster);
  }

  /** It was completed just now. */
  public void failoverCompleted(ClusterId cluster) {
    running.remove(cluster);
    lastFailoverEnded(cluster, Duration.ZERO);
  }

  /**
   * A command works on that node, which may stop and start it. Whoever begins a failover first says
   * so and then asks who is worked on; whoever begins such work does it the other way round: one of
   * them sees the other.
   *
   * @return false when a failover of the cluster is under way: leave the node alone
   */
  public boolean workBegins(ClusterId cluster, NodeId node) {
    workedOn.put(node, time.nanoTime());
    if (!running.contains(cluster)) {
      return true;
    }
    workedOn.remove(node);
    return false;
  }

  public void workEnded(NodeId node) {
    workedOn.remove(node);
  }

  /** The nodes of all clusters that are worked on. */
  public Set<NodeId> workedOn() {
    return Set.copyOf(workedOn.keySet());
  }

  /** Those of all clusters on which a command began to work so short a while ago. */
  public Set<NodeId> workedOnSince(Duration ago) {
    long from = time.nanoTime() - ago.toNanos();
    return workedOn.entrySet().stream()
        .filter(begun -> begun.getValue() - from > 0)
        .map(Map.Entry::getKey)
        .collect(toUnmodifiableSet());
  }

  /**
   * Those of a cluster whose server may still be another one a moment later. One that was started
   * as a standby since the work began is what the work was for: whatever still runs only waits.
   */
  public Set<NodeId> beingReplaced(ClusterId cluster) {
    List<NodeObservations> seen =
        watches.cluster(cluster).map(it -> it.observations().nodes()).orElse(List.of());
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

  /** The last completed failover of that cluster, by whichever observer, ended so long ago. */
  void lastFailoverEnded(ClusterId cluster, Duration ago) {
    lastFailoverNanos.merge(cluster, time.nanoTime() - ago.toNanos(), Math::max);
  }

  /** Those that failovers under way were about to promote, as other observers recorded it. */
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

  /** Which observers there are, and where. */
  public void observers(List<KnownObserver> all) {
    watchers = List.copyOf(all);
  }

  /** Whether no other observer is heard. */
  public boolean isAlone() {
    return watchers.stream().allMatch(it -> it.silent() || it.name().equals(watches.observer()));
  }

  /** How many have to agree that the primary of this cluster is unusable. */
  public int observersRequired(ClusterObserved seen) {
    int wanted = seen.observations().cluster().policy().observersRequired();
    Integer electors = electors(seen, looks::fresh);
    return electors == null ? wanted : Math.min(wanted, electors);
  }

  /**
   * Those that can be asked, when nothing answers any more in the primary's region, and others fell
   * silent there or in one of its failure domain; null while nobody is excused, as where an
   * observer there is still heard. Whoever is cut off sees other regions dark as well, and must not
   * be enough by itself.
   */
  private @Nullable Integer electors(ClusterObserved seen, Supplier<Look> look) {
    List<KnownObserver> silent = watchers.stream().filter(KnownObserver::silent).toList();
    if (silent.isEmpty() || !seen.diagnosis().kind().lost()) {
      return null;
    }
    String region =
        seen.observations().primary().map(primary -> primary.node().region()).orElse("");
    Look fleet = look.get();
    boolean heard = watchers.stream().anyMatch(it -> !it.silent() && region.equals(it.region()));
    if (heard || silent.stream().noneMatch(it -> fleet.areLostTogether(region, it.region()))) {
      return null;
    }
    long elsewhere =
        watchers.stream()
            .filter(it -> !it.silent() && !region.equals(it.region()))
            .map(KnownObserver::name)
            .distinct()
            .count();
    return (int) Math.max(1, elsewhere);
  }

  public Snapshot snapshot(ClusterObserved seen) {
    return snapshot(seen, votes(seen), looks::fresh);
  }

  /** With the fleet as of a shared look: ask {@link #stillHolds} before a failover begins. */
  public Snapshot routine(ClusterObserved seen) {
    return snapshot(seen, votes(seen), looks::shared);
  }

  /** Whether the fleet, looked at now, means to that cluster what it did in the snapshot. */
  public boolean stillHolds(Snapshot routine) {
    Circumstances then = routine.circumstances();
    Circumstances now =
        circumstances(
            new ClusterObserved(routine.observations(), routine.diagnosis()), looks::fresh);
    return now.storm() == null && Objects.equals(now.electors(), then.electors());
  }

  /** How many primaries of the fleet are suspected, as of a shared look. */
  public long suspected() {
    return looks.shared().suspected();
  }

  /**
   * The storm there would be, were these nodes gone: so many clusters that lose their primaries may
   * be one. Null when there would be none.
   */
  public @Nullable Storm foresee(Predicate<Node> lost) {
    return brake.foresee(watches.all(), lost);
  }

  /** The snapshot with the storm there would be, were the primary lost now as well. */
  public Snapshot ifPrimaryLost(ClusterObserved seen) {
    NodeId primary = seen.observations().cluster().primary();
    return snapshot(seen).inStorm(foresee(node -> node.id().equals(primary)));
  }

  /** Without asking the other observers: answered from memory. */
  public Snapshot glance(ClusterObserved seen) {
    return snapshot(seen, own(seen), looks::fresh);
  }

  private Snapshot snapshot(ClusterObserved seen, List<Vote> votes, Supplier<Look> fleet) {
    Circumstances circumstances = circumstances(seen, fleet);
    return new Snapshot(
            seen.observations(), seen.diagnosis(), votes, circumstances, time.nanoTime())
        .closing(closed);
  }

  /** Whether another observer waits for what this one says of that cluster. */
  public boolean awaited(ClusterId cluster) {
    return promoting.containsKey(cluster) || ballots.awaited(cluster);
  }

  /** Votes on the node that another observer promotes: it may need more than its own word. */
  public void testify(ClusterObserved seen) {
    NodeId promoted = promoting.get(seen.observations().cluster().id());
    if (promoted != null && !promoted.equals(seen.observations().cluster().primary())) {
      votes(PromotedNode.seen(watches, seen, promoted));
    }
  }

  /** The fleet is looked over only while something is wrong. */
  private Circumstances circumstances(ClusterObserved seen, Supplier<Look> fleet) {
    Look look = seen.diagnosis().kind().lost() || brake.on() ? fleet.get() : null;
    return new Circumstances(
        leadership.leading(),
        database.status().state() == ControlDatabase.State.READY,
        running.contains(seen.observations().cluster().id()),
        Duration.ofNanos(time.nanoTime() - startedNanos),
        sinceLastFailover(seen.observations().cluster().id()),
        look == null ? null : look.storm(),
        null,
        unfenced(seen.observations().cluster()),
        look == null ? null : electors(seen, () -> look));
  }

  private @Nullable Duration sinceLastFailover(ClusterId cluster) {
    Long ended = lastFailoverNanos.get(cluster);
    return ended == null ? null : Duration.ofNanos(time.nanoTime() - ended);
  }

  /** What the observers make of it that are to be heard, this one first of all. */
  public List<Vote> votes(ClusterObserved seen) {
    return ballots.of(seen);
  }

  /** Asks which primaries other observers have lost: they want to hear who still sees them. */
  public void listen() throws LedgerException {
    ballots.listen();
  }

  private List<Vote> own(ClusterObserved seen) {
    return ballots.own(seen.diagnosis().kind());
  }

  /**
   * An observer as the control database knows it.
   *
   * @param region the code of the region it says it runs in; null when it does not say
   * @param silent true when it has not said for a while that it runs
   */
  public record KnownObserver(String name, @Nullable String region, boolean silent) {}
}
