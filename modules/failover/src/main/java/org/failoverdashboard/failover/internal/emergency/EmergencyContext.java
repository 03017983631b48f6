package org.failoverdashboard.failover.internal.emergency;

import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.plan.HookRunner;
import org.failoverdashboard.core.plan.NodeOperations;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.internal.servers.NodeOperationsFactory;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/** The dependencies of an emergency failover. */
@SingletonBean
record EmergencyContext(
    EmergencyJournal journal,
    Inventory inventory,
    ControlDatabase database,
    Leadership leadership,
    MonitoringService monitoring,
    SnapshotFactory snapshots,
    FailoverRepository repository,
    NodeOperationsFactory nodeOperations,
    ParallelExecutor executor,
    HookRunner hooks,
    HookSettings commands,
    EventEmitter emitter,
    Time time) {
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  @Inject
  EmergencyContext {}

  boolean isDatabaseAvailable() {
    return database.status().state() == ControlDatabase.State.READY || leadership.reachesDatabase();
  }

  NodeOperations servers(ClusterId cluster) {
    return nodeOperations.forCluster(cluster);
  }

  DecisionSnapshot snapshot(ClusterId cluster) {
    return snapshots.localSnapshot(monitoring.cluster(cluster).orElseThrow());
  }

  /** Probes all nodes first. */
  DecisionSnapshot freshSnapshot(Cluster cluster) throws InterruptedException {
    monitoring.probeNow(cluster.id(), cluster.nodes(), PROBE_TIMEOUT);
    return snapshot(cluster.id());
  }

  /** Probes the responding nodes first. Waiting for the others again would extend the outage. */
  DecisionSnapshot refreshedSnapshot(ClusterId cluster) throws InterruptedException {
    List<Node> responding =
        snapshot(cluster).observations().nodes().stream()
            .filter(it -> it.current().isPresent())
            .map(NodeObservations::node)
            .toList();
    monitoring.probeNow(cluster, responding, PROBE_TIMEOUT);
    return snapshot(cluster);
  }
}
