package org.failoverdashboard.failover.internal;

import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.secrets.SecretCipher;
import org.failoverdashboard.common.settings.Setting;
import org.failoverdashboard.common.time.IdGenerator;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.ClusterDependents;
import org.failoverdashboard.core.api.ManualFailoverRequest;
import org.failoverdashboard.core.domain.MassFailureDetector;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.FailoverCircuitBreaker;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.PendingWorkDispatcher;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.failover.api.LoadBalancerPolls;
import org.failoverdashboard.failover.api.ReadinessChanged;
import org.failoverdashboard.failover.internal.archive.ArchiveGapStore;
import org.failoverdashboard.failover.internal.clients.ClientRouter;
import org.failoverdashboard.failover.internal.clients.DependentStore;
import org.failoverdashboard.failover.internal.hooks.ConfiguredHooks;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.hosts.HostScript;
import org.failoverdashboard.failover.internal.instances.JdbcVoteStore;
import org.failoverdashboard.failover.internal.instances.LeaderElection;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.instances.ReservedConnections;
import org.failoverdashboard.failover.internal.instances.StatementBatcher;
import org.failoverdashboard.failover.internal.losttransactions.LostTransactionStore;
import org.failoverdashboard.failover.internal.operations.OperationValidator;
import org.failoverdashboard.failover.internal.readiness.DeploymentInspector;
import org.failoverdashboard.failover.internal.readiness.OwnershipMarkerWriter;
import org.failoverdashboard.failover.internal.readiness.OwnershipStore;
import org.failoverdashboard.failover.internal.readiness.ReadinessInputs;
import org.failoverdashboard.failover.internal.readiness.ReadinessMonitor;
import org.failoverdashboard.failover.internal.readiness.SafeguardStore;
import org.failoverdashboard.failover.internal.repository.JdbcFailoverRepository;
import org.failoverdashboard.failover.internal.servers.JdbcReplicationSlots;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.failover.internal.servers.ReplicationSlotReconciler;
import org.failoverdashboard.failover.internal.servers.SlotNameStore;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sharing.GroupMonitor;
import org.failoverdashboard.monitoring.api.sharing.PeerViews;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Produces the beans that cannot have an injected constructor: the core's classes, which do not
 * depend on CDI, and classes that take functions.
 */
@Dependent
final class FailoverBeans {
  private FailoverBeans() {}

  @Produces
  @Singleton
  static EventEmitter emitter(Consumer<DomainEvent> listeners, IdGenerator ids, Time time) {
    return new EventEmitter(listeners, ids, time);
  }

  @Produces
  @Singleton
  static LoadBalancerPolls loadBalancerPolls(
      Inventory inventory, DependentStore dependents, Time time) {
    return new LoadBalancerPolls(
        name ->
            inventory
                .cluster(name)
                .map(it -> dependents.of(it.id()))
                .orElse(ClusterDependents.NONE),
        time);
  }

  /** The lease belongs to this run, so a restarted instance is a new holder. */
  @Produces
  @Singleton
  static LeaderLease lease(
      ReservedConnections connections, MonitoringService monitoring, IdGenerator ids, Time time) {
    return new LeaderLease(connections.pool(), monitoring.instanceName() + "/" + ids.next(), time);
  }

  @Produces
  @Singleton
  static LeaderElection election(
      LeaderLease lease,
      Inventory inventory,
      SnapshotFactory snapshots,
      PeerViews peers,
      MonitoringService monitoring) {
    return new LeaderElection(
        lease,
        inventory,
        () ->
            snapshots.isAlone()
                || monitoring.all().stream()
                    .flatMap(observed -> observed.observations().nodes().stream())
                    .anyMatch(node -> node.current().isPresent()),
        () -> LeaderElection.isLockedOut(monitoring.all(), peers));
  }

  @Produces
  @Singleton
  static JdbcFailoverRepository repository(
      DataSource database,
      LeaderLease lease,
      SecretCipher cipher,
      Inventory inventory,
      @Setting.Value(Setting.INSTANCE) String instance,
      EventEmitter emitter,
      StatementBatcher batcher) {
    return new JdbcFailoverRepository(
        database,
        lease.holder(),
        cipher,
        inventory,
        instance,
        cluster -> reportRestoredTerm(cluster, Actor.instance(instance), emitter),
        batcher);
  }

  private static void reportRestoredTerm(Cluster cluster, Actor instance, EventEmitter emitter) {
    String primary =
        Optional.ofNullable(cluster.primary())
            .flatMap(cluster::node)
            .map(Node::name)
            .orElse("no node");
    emitter.write(
        cluster.name(),
        "cluster.primary_adopted",
        instance,
        null,
        "the control database lost the record that %s was published as the primary in term %d. The record was restored. Check that the control database uses synchronous replication"
            .formatted(primary, cluster.term()),
        Map.of("rule", "term-lost", "term", cluster.term(), "node", primary));
  }

  @Produces
  @Singleton
  static FailoverCircuitBreaker circuitBreaker(
      Inventory inventory,
      Leadership leadership,
      EventEmitter emitter,
      @Setting.Value(Setting.INSTANCE) String instance,
      Time time) {
    MassFailureDetector detector = new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);
    return new FailoverCircuitBreaker(
        detector, inventory::regions, leadership, emitter, Actor.instance(instance), time);
  }

  @Produces
  @Singleton
  static SnapshotFactory snapshots(
      MonitoringService monitoring,
      ControlDatabase database,
      Leadership leadership,
      JdbcVoteStore votes,
      FailoverCircuitBreaker breaker,
      ConfiguredHooks hooks,
      @Setting.Value(Setting.DB_REGION) Optional<String> controlRegion,
      GroupMonitor group,
      Time time) {
    SnapshotFactory snapshots =
        new SnapshotFactory(monitoring, database, leadership, votes, breaker, time);
    snapshots.useHookStatus(hooks::status);
    snapshots.locateControlDatabase(controlRegion.orElse(null), group);
    return snapshots;
  }

  @Produces
  @Singleton
  static PendingWorkDispatcher pendingWork(
      FailoverRepository repository, Leadership leadership, SnapshotFactory snapshots) {
    return new PendingWorkDispatcher(repository, leadership, snapshots);
  }

  @Produces
  @Singleton
  static RejoinCommand rejoinCommand(
      @Setting.Value(Setting.REJOIN_COMMAND) Optional<String> template,
      @Setting.Value(Setting.REJOIN_LIMIT) Duration timeout,
      HostScript script,
      LostTransactionStore lostTransactions,
      Time time) {
    return new RejoinCommand(template.orElse(""), script, timeout, lostTransactions::save, time);
  }

  @Produces
  @Singleton
  static RejoinCoordinator rejoinCoordinator(
      FailoverRepository repository,
      MonitoringService monitoring,
      Leadership leadership,
      SnapshotFactory snapshots,
      PreflightChecks readiness,
      RejoinCommand command,
      @Setting.Value(Setting.REJOIN_PARALLEL) int maxParallel,
      EventEmitter emitter,
      ThreadFactory threads,
      Time time) {
    return new RejoinCoordinator(
        repository,
        monitoring,
        leadership,
        snapshots,
        readiness,
        Optional.of(command.in(threads)),
        maxParallel,
        emitter,
        time);
  }

  /** The providers break cycles: client routing and slot maintenance also depend on readiness. */
  @Produces
  @Singleton
  static ReadinessMonitor readiness(
      NodeConnections connections,
      MonitoringService monitoring,
      LiveClusterViews views,
      SnapshotFactory snapshots,
      DeploymentInspector deployment,
      HostMonitor hosts,
      OwnershipStore ownership,
      ManagerClient managers,
      OwnershipMarkerWriter markers,
      ArchiveGapStore archiveGaps,
      Provider<SafeguardStore> safeguards,
      DependentStore dependents,
      LoadBalancerPolls polls,
      Provider<ClientRouter> clients,
      Provider<ReplicationSlotReconciler> slots,
      Leadership leadership,
      EventEmitter emitter,
      Event<ReadinessChanged> changes,
      ThreadFactory threads,
      Time time) {
    Function<Cluster, ReadinessInputs> inputs =
        cluster ->
            new ReadinessInputs(
                Stream.concat(
                        clients.get().problems(cluster.id()).stream(),
                        polls.problems(cluster).stream())
                    .toList(),
                archiveGaps.gaps(cluster.id()),
                archiveGaps.unarchivedSegments(cluster.id()),
                dependents.of(cluster.id()),
                safeguards.get().expected(cluster.id()),
                views.cluster(cluster.name()).map(ClusterView::nodes).orElse(List.of()),
                slots.get().slotNames());
    ReadinessMonitor readiness =
        new ReadinessMonitor(
            connections,
            monitoring,
            snapshots::ifPrimaryLost,
            () -> deployment.facts(snapshots.layout()),
            inputs,
            hosts,
            ownership::of,
            managers,
            markers::reconcile,
            leadership,
            emitter,
            changes::fire,
            threads,
            time);
    snapshots.useReadiness(readiness::cached);
    return readiness;
  }

  /** Maintenance statements wait for their timeout, even if the probes have lost the node. */
  @Produces
  @Singleton
  static NodeSql nodeSql(NodeConnections connections) {
    return new NodeSql(connections, _ -> false);
  }

  @Produces
  @Singleton
  static ReplicationSlotReconciler slotReconciler(
      NodeSql sql,
      SlotNameStore names,
      JdbcFailoverRepository repository,
      MonitoringService monitoring,
      Leadership leadership,
      ParallelExecutor executor,
      PreflightChecks readiness,
      EventEmitter emitter) {
    return new ReplicationSlotReconciler(
        new JdbcReplicationSlots(sql),
        names,
        repository.upstreams(),
        monitoring,
        leadership,
        executor,
        readiness,
        emitter);
  }

  @Produces
  @Singleton
  static OperationValidator operationValidator() {
    return new OperationValidator(ManualFailoverRequest.OVERRIDABLE_GUARDS);
  }
}
