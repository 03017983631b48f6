package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.failoverdashboard.failover.internal.repository.PendingOperationStore;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.failover.internal.servers.SlotNameStore;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.edits.ClusterActivity;
import org.failoverdashboard.regions.api.edits.RunningOperation;
import org.failoverdashboard.regions.api.edits.RunningOperation.Type;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.ServerIdentity;

/**
 * Reports a cluster's running work to inventory edits, and keeps operations from starting during an
 * edit.
 */
@SingletonBean
public record DefaultClusterActivity(
    MonitoringService monitoring,
    PreflightChecks readiness,
    RejoinCommand rejoin,
    SnapshotFactory snapshots,
    SlotNameStore slots)
    implements ClusterActivity {
  private static final String ROLE_CHANGES_SQL =
      """
      select case when target is null then 'The failover ' else 'The switchover ' end || id
      from failover where cluster_id = ? and state = 'RUNNING'
      union all
      select 'The ' || case kind when 'ADOPT' then 'adoption' when 'COMMIT_ALONE' then 'operation'
                         else lower(kind) end || ' ' || id
      from operation
      where id in (%s) or (successor = ? and ended_at is null and %s > clock_timestamp())
      """
          .formatted(Admission.BUSY_SQL, PendingOperationStore.DEADLINE_SQL);

  private static final String JOBS_SQL =
      "select request ->> 'kind', id from maintenance_job where cluster_id = ? and ended_at is null";

  @Inject
  public DefaultClusterActivity {}

  @Override
  public List<RunningOperation> operations(Connection control, ClusterId cluster, Actor editor)
      throws SQLException {
    UUID id = cluster.value();
    Optional<ClusterObservations> observed =
        monitoring.cluster(cluster).map(ClusterObserved::observations);
    List<RunningOperation> operations = new ArrayList<>();
    if (observed.filter(DefaultClusterActivity::isAbandoned).isEmpty()) {
      Sql.each(
          control,
          ROLE_CHANGES_SQL,
          row -> operations.add(new RunningOperation(Type.ROLE_CHANGE, row.getString(1), Set.of())),
          id,
          id,
          id);
    }
    if (!editor.equals(MaintenanceJob.ACTOR)) {
      Set<String> held =
          observed.stream()
              .flatMap(it -> it.cluster().nodes().stream())
              .filter(MaintenanceJob::holds)
              .map(Node::name)
              .collect(Collectors.toSet());
      Sql.each(
          control,
          JOBS_SQL,
          row ->
              operations.add(
                  new RunningOperation(
                      Type.JOB,
                      "The " + JobKind.valueOf(row.getString(1)).label() + " " + row.getString(2),
                      held)),
          id);
    }
    observed.ifPresent(it -> operations.addAll(rejoins(it)));
    return operations;
  }

  /** A failover whose servers are all gone never ends, and must not keep its cluster forever. */
  private static boolean isAbandoned(ClusterObservations observed) {
    return observed.cluster().paused()
        && observed.nodes().stream().allMatch(it -> it.failure().isPresent());
  }

  /**
   * Only the leader instance knows its running commands, so a rejoin that is due counts too. After
   * a failed attempt, it is due only once the node responds.
   */
  private boolean isRejoining(ClusterObservations observed, NodeObservations node) {
    return snapshots.rejoining().contains(node.node().id())
        || (observed.replaced().contains(node.node().id())
            && (node.current().isPresent() || observed.rejoinFailure(node.node()).isEmpty()));
  }

  private List<RunningOperation> rejoins(ClusterObservations observed) {
    if (observed.cluster().paused()
        || !isOurs(observed.cluster().id())
        || observed.primary().filter(NodeObservations::acceptsWrites).isEmpty()) {
      return List.of();
    }
    return observed.others().stream()
        .filter(it -> !it.node().maintenance() && rejoin.isAvailable(it.node()))
        .filter(it -> isRejoining(observed, it))
        .map(it -> it.node().name())
        .map(name -> new RunningOperation(Type.REJOIN, "The rejoin of " + name, Set.of(name)))
        .toList();
  }

  /** The admission lock holds back requests. The row lock and its new value hold back claims. */
  @Override
  public void excludeOperations(Connection control, ClusterId cluster) throws SQLException {
    Admission.lock(control, cluster);
    Sql.update(
        control, "update cluster set topology_version = version + 1 where id = ?", cluster.value());
  }

  @Override
  public boolean isOurs(ClusterId cluster) {
    return readiness.cached(cluster).isOurs();
  }

  @Override
  public Map<NodeId, ServerIdentity> respondingServers() {
    Map<NodeId, ServerIdentity> servers = new HashMap<>();
    for (ClusterObserved cluster : monitoring.all()) {
      for (NodeObservations node : cluster.observations().nodes()) {
        node.current().ifPresent(state -> servers.put(node.node().id(), state.identity()));
      }
    }
    return servers;
  }

  @Override
  public Map<NodeId, String> slotNames() {
    return SqlErrors.unchecked(slots::read);
  }
}
