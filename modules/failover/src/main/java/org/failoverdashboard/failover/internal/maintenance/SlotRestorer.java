package org.failoverdashboard.failover.internal.maintenance;

import jakarta.inject.Inject;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.postgres.AlterSystem;
import org.failoverdashboard.common.postgres.Sql;
import org.failoverdashboard.common.postgres.SqlErrors;
import org.failoverdashboard.failover.internal.servers.NodeSql;
import org.failoverdashboard.failover.internal.servers.SlotNameStore;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Gives a rebuilt standby its replication slot back. The setting is lost with its data directory.
 */
@SingletonBean
public record SlotRestorer(NodeConnections connections, SlotNameStore names) {
  @Inject
  public SlotRestorer {}

  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

  /** Changes nothing if the slot no longer exists, because a user may have dropped it. */
  void restore(Node standby, Node primary) {
    String slotName = SqlErrors.unchecked(names::read).get(standby.id());
    if (slotName == null) {
      return;
    }
    try {
      if (isSlotUnused(slotName, primary)) {
        connections.withNewConnection(
            standby, QUERY_TIMEOUT, session -> setSlotNameIfEmpty(session, slotName));
      }
    } catch (SQLException error) {
      throw new JobRun.StepException(
          "The copy is complete, but %s does not use its slot %s: %s. Set primary_slot_name there, and cancel the job."
              .formatted(standby.name(), slotName, Sql.errorSummary(error)));
    }
  }

  private boolean isSlotUnused(String slot, Node primary) throws SQLException {
    return connections.with(
        primary,
        QUERY_TIMEOUT,
        session ->
            Sql.one(
                session,
                "select exists (select from pg_replication_slots where slot_name = ? and slot_type = 'physical' and not active)",
                row -> row.getBoolean(1),
                slot));
  }

  private static boolean setSlotNameIfEmpty(Connection session, String slot) throws SQLException {
    boolean slotNameEmpty = NodeSql.text(session, "show primary_slot_name").isEmpty();
    if (slotNameEmpty) {
      AlterSystem.writeAndReload(session, "primary_slot_name", slot);
    }
    return slotNameEmpty;
  }
}
