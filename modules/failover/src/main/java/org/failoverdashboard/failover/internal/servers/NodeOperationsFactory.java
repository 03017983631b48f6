package org.failoverdashboard.failover.internal.servers;

import jakarta.inject.Inject;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.supervise.ObservedNodeState;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.sql.NodeConnections;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/** Creates the operations on one cluster's nodes. */
@SingletonBean
public record NodeOperationsFactory(
    NodeConnections connections,
    MonitoringService monitoring,
    WalSenderBlocker walSenderBlocker,
    Time time) {
  @Inject
  public NodeOperationsFactory {}

  public NodeOperations forCluster(ClusterId cluster) {
    return new JdbcNodeOperations(
        connections, new ObservedNodeState(monitoring, cluster), walSenderBlocker, time);
  }
}
