package org.failoverdashboard.failover.api;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.failover.api.MaintenanceJob.JobKind;
import org.jspecify.annotations.Nullable;

/**
 * Accepts maintenance jobs on any instance; the leader instance executes them. The methods throw
 * {@code NotInInventoryException} for an unknown name or id, and {@code InventoryConflictException}
 * for a blocked request.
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
   * @param patch whether the command line client updates or reboots each host before its restart
   * @param restoreTo the target of a restore
   * @param change what the command line client is about to change, for display
   */
  record JobRequest(
      JobKind kind,
      String reason,
      @Nullable String node,
      boolean switchBack,
      boolean pendingOnly,
      boolean inPlace,
      List<String> overrides,
      boolean rewind,
      boolean patch,
      @Nullable Instant restoreTo,
      @Nullable String change) {
    public JobRequest {
      reason = ReasonValidator.required(reason);
      overrides = List.copyOf(overrides);
      if (inPlace && (switchBack || node != null || !overrides.isEmpty())) {
        throw new InvalidInputException(
            "in_place",
            "performs no switchover, so it cannot be combined with target, switch_back or override");
      }
      if (patch && (inPlace || pendingOnly)) {
        throw new InvalidInputException(
            "patch", "applies to every host, and cannot be combined with in_place or pending_only");
      }
    }

    public static JobRequest restart(
        String reason,
        @Nullable String target,
        boolean switchBack,
        boolean pendingOnly,
        boolean inPlace,
        List<String> overrides,
        boolean patch) {
      return new JobRequest(
          JobKind.RESTART,
          reason,
          target,
          switchBack,
          pendingOnly,
          inPlace,
          overrides,
          false,
          patch,
          null,
          null);
    }

    public static JobRequest rebuild(String node, String reason) {
      return of(JobKind.REBUILD, reason, node, false, null, null);
    }

    public static JobRequest rewind(String node, String reason) {
      return of(JobKind.REBUILD, reason, node, true, null, null);
    }

    /** PostgreSQL stores commit times in microseconds. */
    public static JobRequest restore(String node, Instant target, String reason) {
      return of(JobKind.RESTORE, reason, node, false, target.truncatedTo(ChronoUnit.MICROS), null);
    }

    public static JobRequest acceptRestore(String reason) {
      return of(JobKind.ACCEPT_RESTORE, reason, null, false, null, null);
    }

    public static JobRequest runByClient(JobKind kind, String change, String reason) {
      if (!kind.isRunByClient()) {
        throw new InvalidInputException("kind", "must be CONFIGURE or ROTATE_PASSWORDS");
      }
      ReasonValidator.violation(change)
          .ifPresent(violation -> {
            throw new InvalidInputException("change", violation.reason());
          });
      return of(kind, reason, null, false, null, change);
    }

    private static JobRequest of(
        JobKind kind,
        String reason,
        @Nullable String node,
        boolean rewind,
        @Nullable Instant restoreTo,
        @Nullable String change) {
      return new JobRequest(
          kind, reason, node, false, false, false, List.of(), rewind, false, restoreTo, change);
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

  /** Records the state of the step that the command line client is executing. */
  MaintenanceJob report(String cluster, UUID id, ClientReport report);

  /** Asks the leader instance to repeat a failed rejoin without waiting for its backoff. */
  void retryRejoin(String cluster, String node, Actor actor, @Nullable String reason);

  MaintenanceJob job(String cluster, UUID id);

  /** Returns the cluster's 20 newest jobs, newest first. */
  List<MaintenanceJob> jobs(String cluster);

  /** Queries the nodes. The result can be a few seconds old. */
  List<NodeVersion> versions(String cluster);
}
