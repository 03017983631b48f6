package org.failoverdashboard.failover.internal.maintenance;

import jakarta.inject.Inject;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.Poolers;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.hosts.HostScript;
import org.failoverdashboard.failover.internal.operations.DefaultOperationService;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;

/** The dependencies of maintenance jobs. */
@SingletonBean
public record JobContext(
    JobStore store,
    NodeInspector inspector,
    SlotRestorer slots,
    Inventory inventory,
    InventoryEditor editor,
    MonitoringService monitoring,
    SnapshotFactory snapshots,
    PreflightChecks readiness,
    DefaultOperationService operations,
    Poolers poolers,
    HookSettings commands,
    RejoinCommand rejoin,
    HostScript hostScript,
    HostMonitor hosts,
    Leadership leadership,
    EventEmitter emitter,
    Time time) {
  @Inject
  public JobContext {}

  private static final Actor AWAITING_REBUILD_ACTOR = Actor.rule("awaiting-rebuild");

  ClusterObserved observe(ClusterId cluster) {
    return monitoring
        .cluster(cluster)
        .orElseThrow(() ->
            new InventoryConflictException(
                "", "The cluster is not monitored yet. Try again in a few seconds."));
  }

  void edit(InventoryEdit edit, Actor actor) {
    editor.edit(edit, InventoryEditor.Options.WRITE, actor);
  }

  /** Ends the maintenance that a job started. A user's maintenance stays. */
  void releaseNodes(Cluster cluster) {
    cluster.nodes().stream()
        .filter(MaintenanceJob::holds)
        .forEach(node ->
            edit(
                new InventoryEdit.Maintenance(
                    cluster.name(), node.name(), false, "the job has released " + node.name()),
                MaintenanceJob.ACTOR));
  }

  /**
   * Accepts the data of an upgraded or restored primary, by putting its standbys in maintenance.
   */
  void holdUntilRebuilt(ClusterObservations observations, Actor actor) {
    for (NodeObservations standby : observations.others()) {
      if (!standby.node().maintenance()) {
        edit(
            new InventoryEdit.Maintenance(
                observations.cluster().name(),
                standby.node().name(),
                true,
                actor.name() + " kept the data of the primary, so this node needs a rebuild"),
            AWAITING_REBUILD_ACTOR);
      }
    }
  }

  static boolean awaitsRebuild(Node node) {
    return node.maintainedBy() != null && node.maintainedBy().by().equals(AWAITING_REBUILD_ACTOR);
  }

  void releaseRebuiltNode(String cluster, Node node) {
    if (awaitsRebuild(node)) {
      edit(
          new InventoryEdit.Maintenance(cluster, node.name(), false, node.name() + " was rebuilt"),
          AWAITING_REBUILD_ACTOR);
    }
  }

  DomainEvent createEvent(
      String cluster, String type, UUID job, JobKind kind, Actor actor, String reason) {
    return emitter.event(
        cluster, type, actor, reason, Map.of("job", job.toString(), "kind", kind.name()));
  }
}
