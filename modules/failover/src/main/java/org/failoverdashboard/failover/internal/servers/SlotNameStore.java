package org.failoverdashboard.failover.internal.servers;

import jakarta.inject.Inject;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Stores each node's last known replication slot name in the control database. */
@SingletonBean
public final class SlotNameStore implements ReplicationSlotReconciler.NodeSettingStore {
  private static final String UPSERT_SLOT_NAME_SQL =
      """
      insert into node_slot (node_id, slot_name)
      select id, ? from node where id = ?
      on conflict (node_id) do update set slot_name = excluded.slot_name
      """;

  private final DataSource database;

  @Inject
  public SlotNameStore(DataSource database) {
    this.database = database;
  }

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
}
