package org.failoverdashboard.core.supervise;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.function.Consumer;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.plan.NodeOperationException;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.SlotHandover;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.RejoinCandidate;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.jspecify.annotations.Nullable;

/** An in-memory environment for a supervisor, with a manual clock and scripted observations. */
public final class SupervisorFixture
    implements MonitoringService, ParallelExecutor, ControlDatabase, Time {
  /** Tests have a supervisor consider by themselves. */
  public static final ClusterSupervisor.WakeSignal NO_OP_SIGNAL =
      new ClusterSupervisor.WakeSignal() {
        @Override
        public void signal() {}

        @Override
        public void await() {
          throw new UnsupportedOperationException("nothing would signal the wait");
        }
      };

  public final FakeFailoverRepository repository = new FakeFailoverRepository();
  public final FakeServers servers = new FakeServers();
  public final List<DomainEvent> events = new ArrayList<>();
  public final List<String> errors = new ArrayList<>();
  public TestCluster testCluster;
  public Optional<RejoinAction> rejoinAction = Optional.empty();

  /** Beside the one that is supervised. */
  public final Map<ClusterId, TestCluster> otherClusters = new HashMap<>();

  public final List<List<String>> probes = new ArrayList<>();
  final List<String> registeredUpstreams = new ArrayList<>();
  boolean externallyManaged;
  public Set<NodeId> replacedNodes = Set.of();
  final List<Duration> sleeps = new ArrayList<>();
  Runnable onProbe = () -> {};
  public final List<ClusterObserved> fleet = new ArrayList<>();
  public List<Region> regions = List.of();
  public boolean unobserved;

  /** How often the whole fleet was asked for. */
  public int fleetReads;

  /** How often something was begun with several servers at once. */
  int startedTasks;

  /** The servers of whatever was begun and then called off. */
  final List<List<String>> canceledTasks = new ArrayList<>();

  /** Everything that was made of any observations. */
  final Set<Kind> diagnoses = EnumSet.noneOf(Kind.class);

  /** Whatever was observed, this is made of it; null for what it means. */
  public @Nullable Kind forcedDiagnosis;

  public State database = State.READY;
  private final EventEmitter emitter =
      new EventEmitter(events::add, () -> new UUID(1, nextId()), this);
  public long nanos = TestCluster.NOW;
  private long ids;

  public SupervisorFixture(TestCluster testCluster) {
    this.testCluster = testCluster;
  }

  private long nextId() {
    return ++ids;
  }

  public EventEmitter emitter() {
    return emitter;
  }

  public FailoverCircuitBreaker breaker() {
    MassFailureDetector massFailures = new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
    return new FailoverCircuitBreaker(
        massFailures, () -> regions, repository, emitter, Actor.instance("here"), this);
  }

  /** Returns the factory of an instance that started a minute ago. */
  public SnapshotFactory snapshotFactory() {
    SnapshotFactory snapshotFactory =
        new SnapshotFactory(this, this, repository, repository, breaker(), this);
    advance(Duration.ofMinutes(1));
    return snapshotFactory;
  }

  public ClusterSupervisor supervisor() {
    return supervisor(snapshotFactory());
  }

  ClusterSupervisor supervisor(SnapshotFactory snapshotFactory) {
    return supervisor(supervisorContext(), snapshotFactory, PreflightChecks.NONE);
  }

  public ClusterSupervisor supervisor(PreflightChecks preflightChecks) {
    return supervisor(supervisorContext(), snapshotFactory(), preflightChecks);
  }

  public ClusterSupervisor supervisor(SupervisorContext supervisorContext) {
    return supervisor(supervisorContext, snapshotFactory(), PreflightChecks.NONE);
  }

  private ClusterSupervisor supervisor(
      SupervisorContext supervisorContext,
      SnapshotFactory snapshotFactory,
      PreflightChecks preflightChecks) {
    return new ClusterSupervisor(
        testCluster.cluster().id(),
        supervisorContext,
        snapshotFactory,
        preflightChecks,
        ClusterSupervisor.DecisionListener.NONE,
        NO_OP_SIGNAL);
  }

  public void advance(Duration time) {
    nanos += time.toNanos();
  }

  public SupervisorContext supervisorContext() {
    return supervisorContext(this, this, ManagerClient.NONE);
  }

  /** Returns a rejoin action that is known to save the diverged WAL. */
  public static RejoinAction savingWal(RejoinAction action) {
    return new RejoinAction() {
      @Override
      public void begin(Request request, Consumer<Result> onCompletion) {
        action.begin(request, onCompletion);
      }

      @Override
      public boolean savesDivergedWal(Node node) {
        return true;
      }
    };
  }

  public SupervisorContext supervisorContext(
      ParallelExecutor executor, Time time, ManagerClient managers) {
    return new SupervisorContext(
        this,
        repository,
        repository,
        servers,
        executor,
        emitter,
        time,
        StepTimeouts.DEFAULT,
        managers,
        Poolers.NONE,
        HookRunner.NONE,
        SlotHandover.Factory.NONE,
        rejoinAction,
        (action, error) -> errors.add(action + ": " + error.getMessage()));
  }

  public FailoverClaim claim() {
    return new FailoverClaim(
        new UUID(0, 7), new UUID(0, 8), 8, testCluster.topology(), repository.ownToken);
  }

  public FailoverClaim switchoverClaim(String target) {
    FailoverClaim it = claim();
    return new FailoverClaim(it.id(), it.incident(), 8, it.topology(), it.token(), id(target));
  }

  /** Records that a failover has detached both standbys from alpha. */
  public void recordProgress(@Nullable String promoting, boolean fencing, boolean heldBack) {
    var upstreams = Map.of(id("beta"), "host=alpha", id("gamma"), "host=alpha");
    NodeId node = promoting == null ? null : id(promoting);
    repository.progress = new FailoverProgress(node, fencing, upstreams, heldBack);
  }

  public void recordProgress(@Nullable String promoting, boolean fencing) {
    recordProgress(promoting, fencing, false);
  }

  /** Resumes the failover with a new supervisor, and evaluates once. */
  public NextEvaluation resume(FailoverClaim claim) throws InterruptedException {
    ClusterSupervisor supervisor = supervisor();
    supervisor.resume(claim);
    return supervisor.evaluate();
  }

  /** Returns a new supervisor after its first evaluation. */
  public ClusterSupervisor evaluatedSupervisor() throws InterruptedException {
    ClusterSupervisor supervisor = supervisor();
    supervisor.evaluate();
    return supervisor;
  }

  public long primaryFailedNanos() {
    return observed().observations().primary().orElseThrow().unusableSince().orElseThrow();
  }

  public NodeId id(String node) {
    return testCluster.node(node).id();
  }

  /** Returns an operation that the administrator requested without overriding any guard. */
  public PendingOperation operation(PendingOperation.Kind kind, String target, String reason) {
    return new PendingOperation(
        new UUID(0, 7),
        testCluster.cluster().id(),
        kind,
        testCluster.node(target).id(),
        Set.of(),
        Actor.user("admin"),
        reason);
  }

  /** The records have that node as left over by the failover of the term that is seen. */
  public void addRejoinCandidate(
      UUID incident, NodeId node, boolean passedOver, boolean commitsWaiting) {
    Cluster cluster = testCluster.cluster();
    NodeId primary = requireNonNull(cluster.primary());
    repository.rejoinCandidates.add(
        new RejoinCandidate(
            new UUID(0, 7),
            incident,
            cluster.id(),
            cluster.term(),
            primary,
            node,
            passedOver,
            commitsWaiting,
            false,
            false));
  }

  public RejoinCoordinator rejoinCoordinator(
      SnapshotFactory snapshots, PreflightChecks checks, Optional<RejoinAction> action, int limit) {
    return new RejoinCoordinator(
        repository, this, repository, snapshots, checks, action, limit, emitter, this);
  }

  /** Returns the only event of that type. */
  public DomainEvent singleEvent(String type) {
    assertThat(eventTypes()).containsOnlyOnce(type);
    return events.get(eventTypes().indexOf(type));
  }

  public List<String> eventTypes() {
    return events.stream().map(DomainEvent::type).toList();
  }

  @Override
  public List<ClusterObserved> all() {
    fleetReads++;
    return fleet.isEmpty() ? cluster(testCluster.cluster().id()).stream().toList() : fleet;
  }

  @Override
  public Optional<ClusterObserved> cluster(ClusterId id) {
    return unobserved
        ? Optional.empty()
        : Optional.of(observed(otherClusters.getOrDefault(id, testCluster)));
  }

  public ClusterObserved observed() {
    return observed(testCluster);
  }

  private ClusterObserved observed(TestCluster cluster) {
    ClusterObservations observations = cluster.observations();
    return new ClusterObserved(observations, diagnosisOf(observations));
  }

  /** What was seen never grows old here. */
  @Override
  public Diagnosis diagnosisOf(ClusterObservations observations) {
    Diagnosis diagnosis =
        forcedDiagnosis == null
            ? ClusterDiagnoser.diagnose(observations, TestCluster.NOW)
            : new Diagnosis(forcedDiagnosis, observations.cluster().primary(), "as the test says");
    diagnoses.add(diagnosis.kind());
    return diagnosis;
  }

  @Override
  public void probeNow(ClusterId cluster, Collection<Node> nodes, Duration timeout) {
    probes.add(nodes.stream().map(Node::name).toList());
    onProbe.run();
  }

  @Override
  public void recordStreaming(ClusterId cluster, NodeId standby, HostPort from) {
    registeredUpstreams.add(standby + " from " + from);
  }

  @Override
  public void setExternallyManaged(ClusterId cluster, boolean external) {
    externallyManaged = external;
  }

  @Override
  public void setFormerPrimaries(ClusterId cluster, Set<NodeId> nodes) {
    replacedNodes = nodes;
  }

  @Override
  public String instanceName() {
    return "here";
  }

  /** A background task advances the clock only when it is awaited. */
  @Override
  public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
    startedTasks++;
    long startNanos = nanos;
    Map<Node, T> results = new LinkedHashMap<>();
    for (Node node : nodes) {
      try {
        results.put(node, task.with(node));
      } catch (NodeOperationException failure) {
        results.remove(node);
      } catch (InterruptedException unexpected) {
        throw new AssertionError(unexpected);
      }
    }
    long endNanos = nanos;
    nanos = startNanos;
    return new Pending<>() {
      @Override
      public Map<Node, T> await() {
        nanos = Math.max(nanos, endNanos);
        return results;
      }

      @Override
      public void cancel() {
        canceledTasks.add(nodes.stream().map(Node::name).toList());
      }
    };
  }

  @Override
  public Status status() {
    return new Status(database, "as the test says");
  }

  @Override
  public void reportAvailable() {}

  @Override
  public void reportUnavailable(String reason) {}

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
    sleeps.add(duration);
    nanos += duration.toNanos();
  }
}
