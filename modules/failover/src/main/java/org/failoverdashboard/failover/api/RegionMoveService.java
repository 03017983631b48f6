package org.failoverdashboard.failover.api;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.DataLoss;
import org.jspecify.annotations.Nullable;

/**
 * Evacuates regions and fails them back. An evacuated region is closed: no node in it is promoted
 * until the failback.
 */
public interface RegionMoveService {
  /**
   * A request to evacuate or fail back.
   *
   * @param region the region code
   * @param failureDomain whether to include all regions of its failure domain
   * @param reason required
   * @param drill whether to fail back automatically afterwards
   * @param overrides the checks that every switchover overrides
   * @param previewDigest the digest that the preview must still have; null for no precondition
   */
  record Request(
      RegionMove.Kind kind,
      String region,
      boolean failureDomain,
      @Nullable String reason,
      boolean drill,
      List<String> overrides,
      @Nullable String previewDigest) {
    public Request(
        RegionMove.Kind kind,
        String region,
        boolean failureDomain,
        @Nullable String reason,
        boolean drill) {
      this(kind, region, failureDomain, reason, drill, List.of(), null);
    }

    public Request(
        RegionMove.Kind kind, String region, boolean failureDomain, @Nullable String reason) {
      this(kind, region, failureDomain, reason, false);
    }

    /** Digests which clusters would move where, and at what risk. Estimates are omitted. */
    public String digest(List<ClusterMovePreview> previews) {
      return PreviewDigest.of(
          List.of(
              kind,
              region,
              failureDomain,
              drill,
              previews.stream()
                  .map(it ->
                      Arrays.asList(
                          it.cluster(),
                          it.from(),
                          it.lost() ? it.target() != null : it.target(),
                          it.lost(),
                          DataLoss.category(it.loss()),
                          it.standbysLeft() == 0,
                          it.writesWait() == null))
                  .toList()));
    }
  }

  /**
   * The predicted result for one cluster.
   *
   * @param from the current primary
   * @param target the new primary; null if blocked
   * @param targetRegion its region; null if blocked
   * @param blockedBy why the cluster cannot move, or null
   * @param standbysLeft the number of other responding nodes outside closed regions
   * @param writesWait a clause on why commits would stall, or null
   * @param lost whether the primary is down and is failed over once the region opens
   * @param loss the expected data loss; null if blocked
   * @param expectedOutageMs the write outage that the switchover plan predicts, or null
   */
  record ClusterMovePreview(
      String cluster,
      String from,
      @Nullable String target,
      @Nullable String targetRegion,
      @Nullable String blockedBy,
      int standbysLeft,
      @Nullable String writesWait,
      boolean lost,
      @Nullable DataLoss loss,
      @Nullable Long expectedOutageMs) {}

  /**
   * Previews a move from this instance's observations.
   *
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the region is
   *     unknown
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if the region is
   *     already in the requested state
   */
  List<ClusterMovePreview> preview(Request request);

  /**
   * Stores a move for the leader instance to execute, and returns its id.
   *
   * @param responsibleUsers the names of all users accountable for the request
   * @param idempotencyKey optional; repeating a request with its key returns the existing id
   * @throws org.failoverdashboard.common.errors.InvalidInputException if the reason is missing
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException as in {@link #preview}
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException likewise, or if the
   *     key was used for another request
   */
  UUID begin(
      Request request, Actor actor, Set<String> responsibleUsers, @Nullable String idempotencyKey);

  /** Finds a move by id. */
  Optional<RegionMove> move(UUID id);

  /** The newest first, a hundred at most. */
  List<RegionMove> moves();

  /** The codes of the regions into which nothing is promoted; answered from memory. */
  Set<String> closed();

  /** Pauses or resumes a move. Running switchovers always finish. */
  void setPaused(UUID id, boolean paused, Actor actor);

  /**
   * Ends a paused move. Waiting clusters stay where they are until a retry.
   *
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if it is not
   *     paused, has ended, or a cluster is moving
   */
  void end(UUID id, Actor actor);

  /** Retries the clusters that did not move. */
  void retry(UUID id, Actor actor);
}
