package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/**
 * Accepts and lists user-requested operations. Any instance stores a request in the control
 * database; the leader instance executes it before it expires.
 */
public interface OperationService {
  /**
   * An unvalidated request.
   *
   * @param cluster the cluster's name
   * @param target the name of a standby or standby cluster; null for the best candidate
   * @param overrides the ids of the guards to override
   * @param reason required
   * @param previewDigest the digest that the preview must still have; null for no precondition
   */
  record Request(
      String cluster,
      Operation.Kind kind,
      @Nullable String target,
      List<String> overrides,
      @Nullable String reason,
      @Nullable String previewDigest) {
    public Request {
      overrides = List.copyOf(overrides);
    }

    /** Creates a request without a precondition. */
    public Request(
        String cluster,
        Operation.Kind kind,
        @Nullable String target,
        List<String> overrides,
        @Nullable String reason) {
      this(cluster, kind, target, overrides, reason, null);
    }
  }

  /** A dry run, with the digest that binds a request to it. */
  record DryRun(Decision decision, String previewDigest) {}

  /** Returns the violation for a target that is not in the cluster. */
  static Violation unknownTarget(Cluster cluster) {
    String nodeNames = String.join(", ", cluster.nodes().stream().map(Node::name).toList());
    return new Violation(
        "target", "is not a node of " + cluster.name() + "; its nodes are: " + nodeNames);
  }

  /**
   * Returns what this instance would decide now as the leader.
   *
   * @throws org.failoverdashboard.common.errors.InvalidInputException with all violations
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the cluster is
   *     unknown
   */
  DryRun preview(Request request, Actor actor);

  /** Returns the decision of the {@link #preview}. */
  default Decision dryRun(Request request, Actor actor) {
    return preview(request, actor).decision();
  }

  /**
   * Stores an operation and returns its id.
   *
   * @param idempotencyKey optional; repeating a request with its key returns the existing id
   * @throws org.failoverdashboard.common.errors.InvalidInputException with all violations
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the cluster is
   *     unknown
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if another
   *     operation is pending or running, or the key was used for another request
   * @throws org.failoverdashboard.common.errors.PreviewOutdatedException if the precondition fails
   * @throws org.failoverdashboard.common.ControlDatabaseException if it cannot be stored
   */
  default UUID submit(Request request, Actor actor, @Nullable String idempotencyKey) {
    return submit(request, actor, Set.of(actor.name()), idempotencyKey);
  }

  /**
   * Stores an operation for which several users are accountable.
   *
   * @param responsibleUsers their names, including the creator of an API key; none of them can
   *     approve it
   */
  UUID submit(
      Request request, Actor actor, Set<String> responsibleUsers, @Nullable String idempotencyKey);

  /** Finds an operation by id. */
  Optional<Operation> operation(UUID id);

  /**
   * The newest first.
   *
   * @param before only older ones than this; null from the newest
   */
  List<Operation> page(@Nullable UUID before, int limit);

  /**
   * The newest of some clusters first.
   *
   * @param clusters their names
   * @param before only older ones than this; null from the newest
   */
  List<Operation> pageOf(Set<String> clusters, @Nullable UUID before, int limit);
}
