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
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.RegionMove.Kind;
import org.failoverdashboard.failover.api.RegionMove.Progress;
import org.failoverdashboard.failover.api.RegionMoveService;
import org.failoverdashboard.failover.api.RegionMoveService.ClusterMovePreview;
import org.failoverdashboard.failover.internal.FakeLeaderInstance;
import org.failoverdashboard.failover.internal.PassingTime;
import org.failoverdashboard.failover.internal.operations.DefaultOperationService;
import org.failoverdashboard.failover.internal.operations.OperationPreview;
import org.failoverdashboard.failover.internal.operations.OperationReader;
import org.failoverdashboard.failover.internal.operations.OperationStore;
import org.failoverdashboard.failover.internal.operations.OperationValidator;
import org.failoverdashboard.fixtures.FixedInventory;
import org.failoverdashboard.fixtures.NodeFixtures;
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
  private static final Duration OBSERVATION_PERIOD = Duration.ofMinutes(10);
  private static final long WAL_POSITION = 1L << 30;
  static final UUID THIRD_NODE_ID = new UUID(4, 1);

  private static final Policy AUTOMATIC_POLICY =
      Policy.FASTEST
          .with(PolicyField.AUTOMATIC_FAILOVER, true)
          .with(PolicyField.MAX_LOSS_BYTES, WAL_POSITION);

  final Map<ClusterId, UUID> primaries = new HashMap<>();
  final Map<UUID, Long> lags = new HashMap<>();
  final Set<UUID> unresponsiveNodes = new HashSet<>();

  final Set<ClusterId> patroniClusters = new HashSet<>();

  /** Clusters whose policy allows drills. */
  final Set<ClusterId> drillClusters = new HashSet<>();

  /** Clusters whose old primary does not stream yet. */
  final Set<ClusterId> degradedClusters = new HashSet<>();

  /** All servers of a region stand on one host. */
  boolean sharedHosts;

  /** Where the home of the third cluster stands: ap may fail together with eu. */
  String thirdClusterRegion = "eu";

  /** The first cluster has a third server, in ap. */
  boolean hasThirdNode;

  /** The code of a region that is not in the inventory any more. */
  String deletedRegion = "";

  final PassingTime time = new PassingTime();
  DefaultOperationService operations;
  DefaultRegionMoveService moves;
  RegionMoveExecutor executor;
  Duration evacuateAfter = Duration.ZERO;

  @BeforeEach
  void resetToHealthy() {
    lags.clear();
    unresponsiveNodes.clear();
    degradedClusters.clear();
    patroniClusters.clear();
    drillClusters.clear();
    sharedHosts = false;
    thirdClusterRegion = "eu";
    hasThirdNode = false;
    deletedRegion = "";
    time.elapsed = Duration.ZERO;
    createServices();
    time.elapsed = OBSERVATION_PERIOD;
  }

  @Override
  void primary(int number, UUID node) throws SQLException {
    super.primary(number, node);
    primaries.put(clusterId(number), node);
  }

  /**
   * @param position of the cluster, from 1 on
   */
  Operation.Kind operationKind(UUID moveId, int position) throws SQLException {
    return new OperationReader(audited)
        .operation(operationId(moveId, position))
        .orElseThrow()
        .kind();
  }

  UUID operationId(UUID moveId, int position) throws SQLException {
    return Objects.requireNonNull(move(moveId).move().clusters().get(position - 1).operation());
  }

  void evacuateAll() throws SQLException {
    UUID id = startMove(Kind.EVACUATE);
    for (int number = 1; number <= 3; number++) {
      primary(number, remoteNodeId(number));
    }
    executor.reconcile();
    assertThat(move(id).move().state()).isEqualTo(Progress.DONE);
  }

  void addThirdNode() throws SQLException {
    execute("insert into region values ('ap', 'Ap', 0, 0, 'eu', 0)");
    insertNode(1, THIRD_NODE_ID, "ap");
    hasThirdNode = true;
  }

  UUID startMove(Kind kind) {
    return moves.begin(request(kind), ANN, Set.of("ann"), null);
  }

  List<ClusterMovePreview> preview(Kind kind) {
    return moves.preview(request(kind));
  }

  List<ClusterMovePreview> preview(Kind kind, String region) {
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
  void startFailover(UUID id, int number, @Nullable UUID target) throws SQLException {
    execute(
        "insert into failover (id, incident_id, cluster_id, term, state, rule, reason, old_primary,"
            + " old_position, old_timeline, synchronous_standby_names, target) values ('%s', '%s',"
                .formatted(id, id)
            + " '%s', 2, 'RUNNING', 'a-rule', 'because', '%s', '0/0', 1, '', %s)"
                .formatted(
                    clusterId(number).value(),
                    homeNodeId(number),
                    target == null ? "null" : "'" + target + "'"));
  }

  void completeFailover(UUID failoverId) throws SQLException {
    execute(
        "update failover set state = 'COMPLETED', ended_at = clock_timestamp() where id = '%s'"
            .formatted(failoverId));
  }

  /** What was ordered of the cluster has ended, and that node is its primary. */
  void endOperation(int number, String endState, UUID primary) throws SQLException {
    execute(
        "update operation set ended_at = clock_timestamp(), ended_as = '%s', outcome = 'because'"
                .formatted(endState)
            + " where ended_at is null and cluster_id = '%s'".formatted(clusterId(number).value()));
    primary(number, primary);
  }

  final void createServices() {
    UuidV7 ids = new UuidV7(new SystemTime(), new SecureRandom());
    EventEmitter emitter = new EventEmitter(event -> {}, ids, new SystemTime());
    Inventory inventory = new Known();
    FakeLeaderInstance monitoring =
        () -> IntStream.rangeClosed(1, 3).mapToObj(this::observe).toList();
    SnapshotFactory snapshotFactory =
        monitoring.snapshotFactory(database, monitoring, inventory::regions, emitter, time);
    operations =
        new DefaultOperationService(
            inventory,
            new OperationValidator(Set.of()),
            (_, _, _, _) -> {
              throw new AssertionError("no approval is required");
            },
            new OperationStore(audited),
            new OperationReader(audited),
            emitter,
            () -> {});
    ManagerClient manager = patroniClusters::contains;
    OperationPreview preview =
        new OperationPreview(monitoring, snapshotFactory, PreflightChecks.NONE, manager);
    moves =
        new DefaultRegionMoveService(
            inventory, monitoring, snapshotFactory, preview, manager, store, emitter);
    executor =
        new RegionMoveExecutor(
            moves,
            store,
            operations,
            preview,
            inventory,
            monitoring,
            snapshotFactory,
            PreflightChecks.NONE,
            Set::of,
            new AutomaticEvacuation(
                preview,
                operations.reader(),
                store,
                new AutomaticMoveStore(audited, emitter),
                time),
            monitoring);
  }

  private ClusterObserved observe(int number) {
    NodeId primary = new NodeId(Objects.requireNonNull(primaries.get(clusterId(number))));
    Cluster cluster =
        new Cluster(
            clusterId(number),
            "c" + number,
            AUTOMATIC_POLICY
                .with(PolicyField.DRILLS_ALLOWED, drillClusters.contains(clusterId(number)))
                .with(PolicyField.EVACUATE_AFTER_MS, evacuateAfter.toMillis()),
            Stream.of(
                    inventoryNode(
                        number == 3 ? thirdClusterRegion : "eu", number, homeNodeId(number)),
                    inventoryNode("us", number, remoteNodeId(number)),
                    inventoryNode("ap", number, THIRD_NODE_ID))
                .limit(hasThirdNode && number == 1 ? 3 : 2)
                .toList(),
            1,
            primary,
            false,
            1);
    boolean primaryLost = unresponsiveNodes.contains(primary.value());
    Diagnosis.Kind kind =
        degradedClusters.contains(cluster.id()) ? Diagnosis.Kind.DEGRADED : Diagnosis.Kind.HEALTHY;
    return FakeLeaderInstance.observedCluster(
        cluster,
        primaryLost ? Diagnosis.Kind.PRIMARY_DEAD : kind,
        node -> observe(node, node.id().equals(primary), primaryLost));
  }

  private Node inventoryNode(String region, int number, UUID id) {
    HostPort address = new HostPort(sharedHosts ? region : region + number, 5432);
    return NodeFixtures.node(id, region + number, region, address);
  }

  private NodeObservations observe(Node node, boolean primary, boolean primaryLost) {
    Lsn position = new Lsn(WAL_POSITION - lags.getOrDefault(node.id().value(), 0L));
    ServerState state =
        FakeLeaderInstance.state(
            !primary,
            1,
            position,
            primary || primaryLost
                ? null
                : new ServerState.Receiver("streaming", "primary", 5432, 1, Duration.ZERO, null),
            false);
    NodeObservations observations =
        NodeObservations.none(node).after(observation(node, new ProbeResult.Answered(state)));
    return unresponsiveNodes.contains(node.id().value())
        ? observations.after(
            observation(node, new ProbeResult.Failed(FailureKind.REFUSED, "refused")))
        : observations;
  }

  private Observation observation(Node node, ProbeResult result) {
    return new Observation(
        node.id(), "here", Instant.EPOCH, time.elapsed.minusMillis(10).toNanos(), result);
  }

  private final class Known extends FixedInventory {
    @Override
    public List<Region> regions() {
      return Stream.of(
              new Region("eu", "Eu", 0, 0, "eu", List.of(), 1),
              new Region("ap", "Ap", 0, 0, "eu", List.of(), 1),
              new Region("us", "Us", 0, 0, "us", List.of(), 1))
          .filter(region -> !region.code().equals(deletedRegion))
          .toList();
    }

    @Override
    public List<Cluster> clusters() {
      return IntStream.rangeClosed(1, 3)
          .mapToObj(number -> observe(number).observations().cluster())
          .toList();
    }
  }
}
