package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.jspecify.annotations.Nullable;

/**
 * Accepts rolling restarts and standby rebuilds on any instance; the leader instance executes them.
 * The methods throw {@code NotInInventoryException} for an unknown name or id, and {@code
 * InventoryConflictException} for a blocked request.
 */
public interface MaintenanceJobService {
  /**
   * A request. Its component names are stored.
   *
   * @param node the node to rebuild, or the switchover target of a restart; null for the best
   *     target
   * @param switchBack whether to make the original primary the primary again
   * @param pendingOnly whether to skip nodes without a pending restart
   * @param inPlace whether to restart the primary without a switchover
   * @param overrides passed to each switchover
   * @param rewind whether a rebuild copies the node only if it cannot be rewound
   */
  record JobRequest(
      JobKind kind,
      String reason,
      @Nullable String node,
      boolean switchBack,
      boolean pendingOnly,
      boolean inPlace,
      List<String> overrides,
      boolean rewind) {
    public JobRequest {
      reason = ReasonValidator.required(reason);
      overrides = List.copyOf(overrides);
      if (inPlace && (switchBack || node != null || !overrides.isEmpty())) {
        throw new InvalidInputException(
            "in_place",
            "performs no switchover, so it cannot be combined with target, switch_back or override");
      }
    }

    public static JobRequest rebuild(String node, String reason) {
      return new JobRequest(JobKind.REBUILD, reason, node, false, false, false, List.of(), false);
    }

    public static JobRequest rewind(String node, String reason) {
      return new JobRequest(JobKind.REBUILD, reason, node, false, false, false, List.of(), true);
    }
  }

  MaintenancePlan plan(String cluster, JobRequest request);

  /**
   * Starts a job. Repeating a request with its idempotency key returns the existing job.
   *
   * @param previewDigest the digest that the plan must still have; null for no precondition
   */
  MaintenanceJob start(
      String cluster,
      JobRequest request,
      Actor actor,
      @Nullable String idempotencyKey,
      @Nullable String previewDigest);

  /** Cancels a running or failed job. A running restart command or switchover finishes first. */
  MaintenanceJob cancel(String cluster, UUID id, Actor actor, @Nullable String reason);

  /** Continues a failed job. Completed steps are not repeated. */
  MaintenanceJob resume(String cluster, UUID id, Actor actor, @Nullable String reason);

  /** Asks the leader instance to repeat a failed rejoin without waiting for its backoff. */
  void retryRejoin(String cluster, String node, Actor actor, @Nullable String reason);

  MaintenanceJob job(String cluster, UUID id);

  /** Returns the cluster's 20 newest jobs, newest first. */
  List<MaintenanceJob> jobs(String cluster);

  /** Queries the nodes. The result can be a few seconds old. */
  List<NodeVersion> versions(String cluster);
}
