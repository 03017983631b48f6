package org.failoverdashboard.failover.internal.moves;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.time.SystemTime;
import org.failoverdashboard.common.time.UuidV7;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.ManagerStatus;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.orders.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.RegionMoveService.ClusterMovePreview;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.PassingTime;
import org.failoverdashboard.failover.internal.observers.JdbcVoteStore;
import org.failoverdashboard.failover.internal.orders.DefaultOperationService;
import org.failoverdashboard.failover.internal.orders.OperationPreview;
import org.failoverdashboard.failover.internal.orders.OperationReader;
import org.failoverdashboard.failover.internal.orders.OperationStore;
import org.failoverdashboard.failover.internal.orders.OperationValidator;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.fixtures.ReadyDatabase;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.Observation;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/** A fixture with observed clusters and the executor that moves them. */
abstract class MovedClusters extends ThreeClusters {
  private static final Duration LONG_WATCHED = Duration.ofMinutes(10);
  private static final long WRITTEN = 1L << 30;
  static final UUID THIRD = new UUID(4, 1);

  private static final Policy AUTOMATIC =
      Policy.FASTEST
          .with(PolicyField.AUTOMATIC_FAILOVER, true)
          .with(PolicyField.MAX_LOSS_BYTES, WRITTEN);

  final Map<ClusterId, UUID> primaries = new HashMap<>();
  final Map<UUID, Long> lags = new HashMap<>();
  final Set<UUID> silent = new HashSet<>();

  final Set<ClusterId> atPatroni = new HashSet<>();

  /** Clusters whose policy allows drills. */
  final Set<ClusterId> practising = new HashSet<>();

  /** Clusters whose old primary does not stream yet. */
  final Set<ClusterId> degraded = new HashSet<>();

  /** All servers of a region stand on one host. */
  boolean sharing;

  /** Where the home of the third cluster stands: ap may fail together with eu. */
  String homeOfThird = "eu";

  /** The first cluster has a third server, in ap. */
  boolean third;

  /** The code of a region that is not in the inventory any more. */
  String deleted = "";

  final PassingTime time = new PassingTime();
  DefaultOperationService operations;
  DefaultRegionMoveService moves;
  RegionMoveExecutor schedule;

  @BeforeEach
  void allDoWell() {
    lags.clear();
    silent.clear();
    degraded.clear();
    atPatroni.clear();
    practising.clear();
    sharing = false;
    homeOfThird = "eu";
    third = false;
    deleted = "";
    time.passed = Duration.ZERO;
    assemble();
    time.passed = LONG_WATCHED;
  }

  @Override
  void primary(int number, UUID node) throws SQLException {
    super.primary(number, node);
    primaries.put(cluster(number), node);
  }

  /**
   * @param turn of the cluster, from 1 on
   */
  Operation.Kind kind(UUID move, int turn) throws SQLException {
    return new OperationReader(audited).operation(operation(move, turn)).orElseThrow().kind();
  }

  UUID operation(UUID move, int turn) throws SQLException {
    return Objects.requireNonNull(move(move).move().clusters().get(turn - 1).operation());
  }

  void empty() throws SQLException {
    UUID id = begin(Kind.EVACUATE);
    for (int number = 1; number <= 3; number++) {
      primary(number, away(number));
    }
    schedule.reconcile();
    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);
  }

  void third() throws SQLException {
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    node(1, THIRD, "ap");
    third = true;
  }

  UUID begin(Kind kind) {
    return moves.begin(request(kind), ANN, Set.of("ann"), null);
  }

  List<ClusterMovePreview> foresee(Kind kind) {
    return moves.preview(request(kind));
  }

  List<ClusterMovePreview> foresee(Kind kind, String region) {
    return moves.preview(request(kind, region));
  }

  static RegionMoveService.Request request(Kind kind) {
    return request(kind, "eu");
  }

  static RegionMoveService.Request request(Kind kind, String region) {
    return new RegionMoveService.Request(kind, region, false, "new racks");
  }

  /**
   * A failover has begun, or a switchover.
   *
   * @param id also of its order, where there is one
   * @param target null where the best standby is still to be found
   */
  void failOver(UUID id, int number, @Nullable UUID target) throws SQLException {
    execute(
        "insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,"
            + " old_position, old_timeline, synchronous_standby_names, target) values ('%s', '%s',"
                .formatted(id, id)
            + " '%s', 2, 'RUNNING', 'a-rule', 'because', '%s', '0/0', 1, '', %s)"
                .formatted(
                    cluster(number).value(),
                    home(number),
                    target == null ? "null" : "'" + target + "'"));
  }

  void completed(UUID failover) throws SQLException {
    execute(
        "update failover set state = 'COMPLETED', ended_at = clock_timestamp() where id = '%s'"
            .formatted(failover));
  }

  /** What was ordered of the cluster has ended, and that node is its primary. */
  void end(int number, String as, UUID primary) throws SQLException {
    execute(
        "update operation set ended_at = clock_timestamp(), ended_as = '%s', outcome = 'because'"
                .formatted(as)
            + " where ended_at is null and cluster_id = '%s'".formatted(cluster(number).value()));
    primary(number, primary);
  }

  final void assemble() {
    UuidV7 ids = new UuidV7(new SystemTime(), new SecureRandom());
    EventEmitter emitter = new EventEmitter(event -> {}, ids, new SystemTime());
    Inventory inventory = new Known();
    FakeLeaderInstance watching = () -> IntStream.rangeClosed(1, 3).mapToObj(this::seen).toList();
    MassFailureDetector massFailures = new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
    SnapshotFactory snapshotFactory =
        new SnapshotFactory(
            watching,
            new ReadyDatabase(),
            watching,
            new JdbcVoteStore(database, "here"),
            new FailoverCircuitBreaker(
                massFailures, inventory::regions, watching, emitter, ANN, time),
            time);
    operations =
        new DefaultOperationService(
            inventory,
            new OperationValidator(Set.of()),
            (_, _, _, _) -> {
              throw new AssertionError("no second person has to agree");
            },
            new OperationStore(audited),
            new OperationReader(audited),
            emitter,
            () -> {});
    ManagerClient manager = new Away();
    OperationPreview preview =
        new OperationPreview(watching, snapshotFactory, PreflightChecks.NONE, manager);
    moves =
        new DefaultRegionMoveService(
            inventory, watching, snapshotFactory, preview, manager, store, emitter);
    schedule =
        new RegionMoveExecutor(
            moves,
            store,
            operations,
            preview,
            inventory,
            watching,
            snapshotFactory,
            PreflightChecks.NONE,
            Set::of,
            watching);
  }

  private ClusterObserved seen(int number) {
    NodeId primary = new NodeId(Objects.requireNonNull(primaries.get(cluster(number))));
    Cluster cluster =
        new Cluster(
            cluster(number),
            "c" + number,
            AUTOMATIC.with(PolicyField.DRILLS_ALLOWED, practising.contains(cluster(number))),
            Stream.of(
                    declared(number == 3 ? homeOfThird : "eu", number, home(number)),
                    declared("us", number, away(number)),
                    declared("ap", number, THIRD))
                .limit(third && number == 1 ? 3 : 2)
                .toList(),
            1,
            primary,
            false,
            1);
    boolean lost = silent.contains(primary.value());
    Diagnosis.Kind kind =
        degraded.contains(cluster.id()) ? Diagnosis.Kind.DEGRADED : Diagnosis.Kind.HEALTHY;
    return FakeLeaderInstance.seen(
        cluster,
        lost ? Diagnosis.Kind.PRIMARY_DEAD : kind,
        node -> seen(node, node.id().equals(primary), lost));
  }

  private Node declared(String region, int number, UUID id) {
    HostPort address = new HostPort(sharing ? region : region + number, 5432);
    return NodeFixtures.node(id, region + number, region, address);
  }

  private NodeObservations seen(Node node, boolean primary, boolean lost) {
    Lsn position = new Lsn(WRITTEN - lags.getOrDefault(node.id().value(), 0L));
    ServerState state =
        FakeLeaderInstance.state(
            !primary,
            1,
            position,
            primary || lost
                ? null
                : new ServerState.Receiver("streaming", "primary", 5432, 1, Duration.ZERO, null),
            false);
    NodeObservations answered =
        NodeObservations.none(node).after(look(node, new ProbeResult.Answered(state)));
    return silent.contains(node.id().value())
        ? answered.after(look(node, new ProbeResult.Failed(FailureKind.REFUSED, "refused")))
        : answered;
  }

  private Observation look(Node node, ProbeResult result) {
    return new Observation(
        node.id(), "here", Instant.EPOCH, time.passed.minusMillis(10).toNanos(), result);
  }

  /** It decides about some clusters, and does not answer. */
  private final class Away implements ManagerClient {
    @Override
    public boolean manages(ClusterId cluster) {
      return atPatroni.contains(cluster);
    }

    @Override
    public ManagerStatus status(Cluster cluster) {
      return ManagerStatus.unresponsive("it is away");
    }

    @Override
    public ManagerResponse changeLeader(
        Cluster cluster, DecisionOutcome wanted, ManagerStatus known, @Nullable Node target) {
      throw new AssertionError("nothing is carried out here");
    }
  }

  private final class Known extends FixedInventory {
    @Override
    public List<Region> regions() {
      return Stream.of(
              new Region("eu", "Eu", 0, 0, "eu", List.of(), 1),
              new Region("ap", "Ap", 0, 0, "eu", List.of(), 1),
              new Region("us", "Us", 0, 0, "us", List.of(), 1))
          .filter(region -> !region.code().equals(deleted))
          .toList();
    }

    @Override
    public List<Cluster> clusters() {
      return IntStream.rangeClosed(1, 3)
          .mapToObj(number -> seen(number).observations().cluster())
          .toList();
    }
  }
}
