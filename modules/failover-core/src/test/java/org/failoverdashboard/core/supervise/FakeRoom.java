package org.failoverdashboard.core.supervise;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.StormBrake;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Patience;
import org.failoverdashboard.core.plan.ServerException;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.fleet.FleetBrake;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.Patroni;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.core.supervise.rejoin.Leftover;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.ClusterWatches;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.domain.Diagnoser;
import org.failoverdashboard.regions.api.ControlDatabase;
import org.failoverdashboard.regions.api.events.Actor;
import org.failoverdashboard.regions.api.events.DomainEvent;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.network.HostPort;
import org.failoverdashboard.regions.api.time.Time;
import org.jspecify.annotations.Nullable;

/** An in-memory environment for a supervisor, with a manual clock and scripted observations. */
public final class FakeRoom implements ClusterWatches, Together, ControlDatabase, Time {
  /** Tests have a supervisor consider by themselves. */
  public static final ClusterSupervisor.Bell NO_BELL =
      new ClusterSupervisor.Bell() {
        @Override
        public void ring() {}

        @Override
        public void await() {
          throw new UnsupportedOperationException("nobody would ring");
        }
      };

  public final FakeRecords records = new FakeRecords();
  public final FakeServers servers = new FakeServers();
  public final List<DomainEvent> told = new ArrayList<>();
  public final List<String> errors = new ArrayList<>();
  public TestCluster seen;

  /** Beside the one that is supervised. */
  public final Map<ClusterId, TestCluster> others = new HashMap<>();

  public final List<List<String>> looked = new ArrayList<>();
  final List<String> streaming = new ArrayList<>();
  boolean leftAlone;
  public Set<NodeId> replaced = Set.of();
  final List<Duration> slept = new ArrayList<>();
  Runnable onLook = () -> {};
  public final List<ClusterObserved> fleet = new ArrayList<>();
  public List<Region> regions = List.of();
  public boolean blind;

  /** How often the whole fleet was asked for. */
  public int fleetLooks;

  /** How often something was begun with several servers at once. */
  int begun;

  /** The servers of whatever was begun and then called off. */
  final List<List<String>> cancelled = new ArrayList<>();

  /** Everything that was made of any observations. */
  final Set<Kind> diagnoses = EnumSet.noneOf(Kind.class);

  /** Whatever was observed, this is made of it; null for what it means. */
  public @Nullable Kind diagnosed;

  public State database = State.READY;
  private final EventEmitter emitter =
      new EventEmitter(told::add, () -> new UUID(1, nextId()), this);
  public long nanos = TestCluster.NOW;
  private long ids;

  public FakeRoom(TestCluster seen) {
    this.seen = seen;
  }

  private long nextId() {
    return ++ids;
  }

  public EventEmitter emitter() {
    return emitter;
  }

  public FleetBrake brake() {
    StormBrake brake = new StormBrake(StormBrake.Limits.DEFAULT);
    return new FleetBrake(brake, () -> regions, records, emitter, Actor.observer("here"), this);
  }

  /** Of an observer that started a minute ago. */
  public Situation situation() {
    Situation situation = new Situation(this, this, records, records, brake(), this);
    passes(Duration.ofMinutes(1));
    return situation;
  }

  public ClusterSupervisor supervisor() {
    return supervisor(situation());
  }

  ClusterSupervisor supervisor(Situation situation) {
    return supervisor(means(), situation, Preflight.NONE);
  }

  public ClusterSupervisor supervisor(Preflight preflight) {
    return supervisor(means(), situation(), preflight);
  }

  public ClusterSupervisor supervisor(Means means) {
    return supervisor(means, situation(), Preflight.NONE);
  }

  private ClusterSupervisor supervisor(Means means, Situation situation, Preflight preflight) {
    return new ClusterSupervisor(
        seen.cluster().id(),
        means,
        situation,
        preflight,
        ClusterSupervisor.DecisionListener.UNHEARD,
        NO_BELL);
  }

  public void passes(Duration time) {
    nanos += time.toNanos();
  }

  public Means means() {
    return new Means(
        this,
        records,
        records,
        servers,
        this,
        emitter,
        this,
        Patience.DEFAULT,
        Patroni.NONE,
        (action, error) -> errors.add(action + ": " + error.getMessage()));
  }

  public Claim claim() {
    return new Claim(new UUID(0, 7), new UUID(0, 8), 8, seen.electorate(), records.own);
  }

  /** By the administrator, who lifts no guard. */
  public PlacedOrder order(PlacedOrder.Kind kind, String target, String reason) {
    return new PlacedOrder(
        new UUID(0, 7),
        seen.cluster().id(),
        kind,
        seen.node(target).id(),
        Set.of(),
        Actor.person("admin"),
        reason);
  }

  /** The records have that node as left over by the failover of the term that is seen. */
  public void leftOver(UUID incident, NodeId node, boolean passedOver, boolean awaited) {
    Cluster cluster = seen.cluster();
    NodeId primary = requireNonNull(cluster.primary());
    records.leftovers.add(
        new Leftover(
            new UUID(0, 7),
            incident,
            cluster.id(),
            cluster.term(),
            primary,
            node,
            passedOver,
            awaited));
  }

  public List<String> toldTypes() {
    return told.stream().map(DomainEvent::type).toList();
  }

  @Override
  public List<ClusterObserved> all() {
    fleetLooks++;
    return fleet.isEmpty() ? cluster(seen.cluster().id()).stream().toList() : fleet;
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return blind ? Optional.empty() : Optional.of(observed(others.getOrDefault(id, seen)));
  }

  public ClusterObserved observed() {
    return observed(seen);
  }

  private ClusterObserved observed(TestCluster cluster) {
    ClusterObservations observations = cluster.observations();
    return new ClusterObserved(observations, diagnosisOf(observations));
  }

  /** What was seen never grows old here. */
  @Override
  public Diagnosis diagnosisOf(ClusterObservations observations) {
    Diagnosis diagnosis =
        diagnosed == null
            ? Diagnoser.diagnose(observations, TestCluster.NOW)
            : new Diagnosis(diagnosed, observations.cluster().primary(), "as the test says");
    diagnoses.add(diagnosis.kind());
    return diagnosis;
  }

  @Override
  public void look(ClusterId cluster, Collection<Node> nodes, Duration timeout) {
    looked.add(nodes.stream().map(Node::name).toList());
    onLook.run();
  }

  @Override
  public void streams(ClusterId cluster, NodeId standby, HostPort from) {
    streaming.add(standby + " from " + from);
  }

  @Override
  public void leaveAlone(ClusterId cluster, boolean alone) {
    leftAlone = alone;
  }

  @Override
  public void replaced(ClusterId cluster, Set<NodeId> nodes) {
    replaced = nodes;
  }

  @Override
  public String observer() {
    return "here";
  }

  /** What is done beside something takes time only of whoever awaits it. */
  @Override
  public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
    begun++;
    long since = nanos;
    Map<Node, T> done = new LinkedHashMap<>();
    for (Node node : nodes) {
      try {
        done.put(node, task.with(node));
      } catch (ServerException missing) {
        done.remove(node);
      } catch (InterruptedException impossible) {
        throw new AssertionError(impossible);
      }
    }
    long until = nanos;
    nanos = since;
    return new Pending<>() {
      @Override
      public Map<Node, T> await() {
        nanos = Math.max(nanos, until);
        return done;
      }

      @Override
      public void cancel() {
        cancelled.add(nodes.stream().map(Node::name).toList());
      }
    };
  }

  @Override
  public Status status() {
    return new Status(database, "as the test says");
  }

  @Override
  public void answered() {}

  @Override
  public void silent(String reason) {}

  @Override
  public Instant now() {
    return Instant.EPOCH;
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public void sleep(Duration duration) {
    slept.add(duration);
    nanos += duration.toNanos();
  }
}
