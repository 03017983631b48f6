package org.failoverdashboard.failover.internal.servers;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Stores each node's last known replication slot name in the control database. */
@SingletonBean
public record SlotNameStore(DataSource database) implements ReplicationSlotReconciler.SlotNames {
  private static final String UPSERT_SLOT_NAME_SQL =
      """
      with used as (select id, cluster_id, ?::text as slot_name from node where id = ?),
        remembered as (
          insert into cluster_slot select cluster_id, slot_name from used on conflict do nothing)
      insert into node_slot (node_id, slot_name)
      select id, slot_name from used
      on conflict (node_id) do update set slot_name = excluded.slot_name
      """;

  private static final String ORPHANS_SQL =
      """
      select cluster_id, slot_name from cluster_slot
      except select cluster_id, slot_name from node_slot join node on node.id = node_id
      """;

  @Inject
  public SlotNameStore {}

  @Override
  public Map<NodeId, String> read() throws SQLException {
    Map<NodeId, String> slotNames = new HashMap<>();
    Sql.each(
        database,
        "select node_id, slot_name from node_slot",
        row -> slotNames.put(new NodeId(row.getObject(1, UUID.class)), row.getString(2)));
    return slotNames;
  }

  @Override
  public void save(NodeId node, String slot) throws SQLException {
    Sql.update(database, UPSERT_SLOT_NAME_SQL, slot, node.value());
  }

  @Override
  public Map<ClusterId, Set<String>> readOrphans() throws SQLException {
    Map<ClusterId, Set<String>> orphans = new HashMap<>();
    Sql.each(
        database,
        ORPHANS_SQL,
        row ->
            orphans
                .computeIfAbsent(new ClusterId(row.getObject(1, UUID.class)), _ -> new HashSet<>())
                .add(row.getString(2)));
    return orphans;
  }

  @Override
  public boolean isCurrent(Cluster cluster) throws SQLException {
    String sql = "select from cluster where id = ? and topology_version <= ?";
    return !Sql.list(database, sql, _ -> true, cluster.id().value(), cluster.version()).isEmpty();
  }

  @Override
  public void forgetOrphan(ClusterId cluster, String slot) throws SQLException {
    Sql.update(
        database,
        "delete from cluster_slot where cluster_id = ? and slot_name = ?",
        cluster.value(),
        slot);
  }
}
