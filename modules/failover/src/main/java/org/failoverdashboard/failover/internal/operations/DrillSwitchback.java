package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.internal.instances.LeaderLease;
import org.failoverdashboard.failover.internal.repository.AuditedDatabase;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * Requests the switchover back after a drill, once the former primary streams again.
 *
 * <p>Invariants: this happens once, and only shortly after the drill. It is skipped if another
 * operation was requested since, and for region drills, which fail back as a whole.
 */
@SingletonBean
public record DrillSwitchback(
    AuditedDatabase database, DefaultOperationService operations, Leadership leadership) {
  static final String IS_LATEST_SQL =
      """
      not exists (select from operation later
                  where later.cluster_id = drill.cluster_id and later.ordered_at > drill.ordered_at)
      """;

  private static final String DUE_SQL =
      """
      select drill.*, cluster.name as cluster, node.name as former_primary
      from operation drill join failover on failover.id = drill.id
        join cluster on cluster.id = drill.cluster_id
        join node on node.id = failover.old_primary
      where drill.kind = 'DRILL' and drill.parent_id is null and failover.state = 'COMPLETED'
        and failover.rejoined_at > clock_timestamp() - interval '3 min'
        and failover.rejoined_at < failover.ended_at + interval '10 min'
        and node.id::text <> all (?)
        and exists (select from lease
                    where name = ? and token = ? and expires_at > clock_timestamp())
        and not exists (select from failover later
                        where later.cluster_id = drill.cluster_id and later.term > failover.term)
        and
      """
          + IS_LATEST_SQL;

  private record Switchback(
      UUID drill, OperationService.Request request, Actor by, Set<String> responsible) {}

  @Inject
  public DrillSwitchback {}

  /**
   * Submits the switchovers that are due. Called every second, which retries a rejected one.
   *
   * @param preparingNodes the nodes whose logical slots are still being copied
   */
  public void submitDue(Set<NodeId> preparingNodes) {
    if (!leadership.leading()) {
      return;
    }
    String[] skippedNodeIds =
        preparingNodes.stream().map(node -> node.value().toString()).toArray(String[]::new);
    for (Switchback switchback :
        database.list(
            DUE_SQL,
            DrillSwitchback::readSwitchback,
            skippedNodeIds,
            LeaderLease.NAME,
            leadership.token())) {
      OperationParent parent =
          new OperationParent(OperationParent.Type.DRILL, switchback.drill(), 1);
      operations.submitFor(parent, switchback.request(), switchback.by(), switchback.responsible());
    }
  }

  private static Switchback readSwitchback(ResultSet row) throws SQLException {
    return new Switchback(
        row.getObject("id", UUID.class),
        new OperationService.Request(
            row.getString("cluster"),
            Operation.Kind.DRILL,
            row.getString("former_primary"),
            List.of((String[]) row.getArray("lifts").getArray()),
            Submission.reason("back after the drill", row.getString("reason"))),
        new Actor(row.getString("ordered_kind"), row.getString("ordered_by")),
        Set.of((String[]) row.getArray("responsible").getArray()));
  }
}
