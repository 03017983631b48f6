package org.failoverdashboard.regions.api.edits;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.postgres.ServerIdentity;

/** What inventory edits need to know from the failover module, which implements this. */
public interface ClusterActivity {
  /** Returns the pending and running operations, except those of the editor itself. */
  List<RunningOperation> operations(Connection control, ClusterId cluster, Actor editor)
      throws SQLException;

  /**
   * Keeps operations from starting until the transaction ends, and afterward from starting with the
   * cluster's present nodes.
   */
  void excludeOperations(Connection control, ClusterId cluster) throws SQLException;

  /** Whether the cluster is known to be managed by this installation. */
  boolean isOurs(ClusterId cluster);

  /** Returns the servers that respond to monitoring. */
  Map<NodeId, ServerIdentity> respondingServers();

  /** Returns each node's last known {@code primary_slot_name}. */
  Map<NodeId, String> slotNames();
}
