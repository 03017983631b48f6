package org.failoverdashboard.failover.internal.maintenance;

import jakarta.inject.Inject;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.supervise.FailoverRepository;
import org.failoverdashboard.core.supervise.Poolers;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.fleet.Leadership;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.MaintenanceJob;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.failoverdashboard.failover.internal.archive.ArchiveGapStore;
import org.failoverdashboard.failover.internal.hosts.HostMonitor;
import org.failoverdashboard.failover.internal.hosts.HostScript;
import org.failoverdashboard.failover.internal.operations.DefaultOperationService;
import org.failoverdashboard.failover.internal.servers.NodeOperationsFactory;
import org.failoverdashboard.failover.internal.servers.RejoinCommand;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.MonitoringService;
import org.failoverdashboard.regions.api.edits.InventoryEdit;
import org.failoverdashboard.regions.api.edits.InventoryEditor;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.hooks.HookSettings;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.Suspension;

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
    NodeOperationsFactory servers,
    FailoverRepository records,
    ArchiveGapStore archiveGaps,
    Leadership leadership,
    EventEmitter emitter,
    Time time) {
  @Inject
  public JobContext {}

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

  /** Puts a node in maintenance, because its data no longer matches the primary's. */
  void holdUntilRebuilt(String cluster, Node node, String cause) {
    if (!node.maintenance()) {
      edit(
          new InventoryEdit.Maintenance(
              cluster, node.name(), true, cause + ", so this node needs a rebuild"),
          Suspension.AWAITING_REBUILD_ACTOR);
    }
  }

  static boolean awaitsRebuild(Node node) {
    return node.isHeldBy(Suspension.AWAITING_REBUILD_ACTOR);
  }

  static boolean holdsRestore(Node node) {
    return node.isHeldBy(Suspension.RESTORE_ACTOR);
  }

  /** Whether its maintenance outlasts the job that started it, and ends with a rebuild. */
  static boolean isHeld(Node node) {
    return awaitsRebuild(node) || holdsRestore(node);
  }

  void releaseHeldNode(String cluster, Node node, String reason) {
    if (isHeld(node)) {
      edit(
          new InventoryEdit.Maintenance(cluster, node.name(), false, reason), MaintenanceJob.ACTOR);
    }
  }

  DomainEvent createEvent(
      String cluster, String type, UUID job, JobKind kind, Actor actor, String reason) {
    return emitter.event(
        cluster, type, actor, reason, Map.of("job", job.toString(), "kind", kind.name()));
  }
}
