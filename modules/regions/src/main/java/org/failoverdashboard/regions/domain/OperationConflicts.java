package org.failoverdashboard.regions.domain;

import java.util.Collections;
import java.util.List;
import org.failoverdashboard.regions.api.edits.RunningOperation;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;

/**
 * Refuses the edits that a running operation depends on. Pauses and maintenance can always begin.
 */
public final class OperationConflicts {
  private OperationConflicts() {}

  /** Whether any operation could conflict with the change. */
  public static boolean arePossible(ClusterChange change) {
    return change.changesTopology() || !endedMaintenance(change).isEmpty();
  }

  /**
   * @throws InventoryConflictException naming the operation
   */
  public static void refuse(ClusterChange change, List<RunningOperation> operations) {
    for (RunningOperation operation : operations) {
      if (conflicts(change, operation)) {
        throw new InventoryConflictException(
            "",
            "%s is in progress in %s, and depends on what this edit changes. %s"
                .formatted(operation.name(), change.name(), remedy(change, operation)));
      }
    }
  }

  private static boolean conflicts(ClusterChange change, RunningOperation operation) {
    return switch (operation.type()) {
      case ROLE_CHANGE -> change.changesTopology();
      case JOB ->
          change.changesManager()
              || !change.alteredNodes().isEmpty()
              || change.changesCommitRule()
              || !Collections.disjoint(operation.nodes(), endedMaintenance(change));
      case REJOIN ->
          change.changesManager()
              || !Collections.disjoint(operation.nodes(), change.alteredNodes());
    };
  }

  private static String remedy(ClusterChange change, RunningOperation operation) {
    return switch (operation.type()) {
      case ROLE_CHANGE ->
          "Repeat the edit when it has ended."
              + (change.after() == null
                  ? " If all servers are gone, pause the cluster and then delete it."
                  : "");
      case JOB -> "Repeat the edit when the job has ended, or cancel the job.";
      case REJOIN -> "Repeat the edit when that node streams, or put it in maintenance first.";
    };
  }

  private static List<String> endedMaintenance(ClusterChange change) {
    return change.nodesWhere((old, now) -> old.maintenance() && !now.maintenance());
  }
}
