package org.failoverdashboard.access.internal;

import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.access.api.RoleGrant;
import org.failoverdashboard.access.domain.GrantRemoval;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.regions.api.edits.InventoryEditor.ClustersDeleted;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.Inventory.InventoryChanged;

/** Ends permissions with their cluster, so that a new cluster of the same name inherits none. */
@ApplicationScoped
public class ClusterPermissionRemover {
  @Inject private UserStore users;
  @Inject private ApiKeyStore keys;
  @Inject private AccessEventRecorder events;
  @Inject private AccountCache accountCache;
  @Inject private ControlDatabase database;

  private volatile Set<ClusterId> knownClusters = Set.of();

  /** Locks all rows before it records an event, as every other change of users and keys does. */
  void onClustersDeleted(@Observes ClustersDeleted deleted) {
    List<GrantRemoval> fromUsers = users.removeGrantsOn(deleted.names());
    List<GrantRemoval> fromKeys = keys.removeGrantsOn(deleted.names());
    for (GrantRemoval removal : fromUsers) {
      recordEvents("access.person.permission-removed", "person", "User", removal, deleted.actor());
    }
    for (GrantRemoval removal : fromKeys) {
      recordEvents("access.key.permission-removed", "key", "API key", removal, deleted.actor());
    }
  }

  private void recordEvents(
      String type, String holderField, String holderLabel, GrantRemoval removal, Actor actor) {
    for (RoleGrant grant : removal.removed()) {
      events.record(
          type,
          actor,
          "%s %s lost the permission %s, because its cluster was deleted"
              .formatted(holderLabel, removal.holder(), grant.format()),
          Map.of(
              holderField,
              removal.holder(),
              "grant",
              grant.format(),
              "object",
              String.valueOf(grant.cluster())));
    }
  }

  /**
   * Reloads the permissions when this instance learns of a deleted or new cluster. Other changes
   * must not wait for the database, because a failover publishes them.
   */
  void onInventoryChanged(@Observes @Priority(0) InventoryChanged changed, Inventory inventory) {
    Set<ClusterId> clusters =
        inventory.clusters().stream().map(Cluster::id).collect(Collectors.toSet());
    if (!clusters.equals(knownClusters)) {
      knownClusters = clusters;
      if (database.migrated()) {
        accountCache.refresh();
      }
    }
  }
}
