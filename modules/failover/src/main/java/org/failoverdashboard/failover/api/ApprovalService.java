package org.failoverdashboard.failover.api;

import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.api.Decision;
import org.jspecify.annotations.Nullable;

/**
 * Handles a second user's approval of manual failovers that may lose data. A request is approved or
 * denied once, or it expires.
 */
public interface ApprovalService {
  /** The longest waiting first. */
  List<Operation> waiting();

  /**
   * The current assessment of a request.
   *
   * @param decision what this instance would decide as the leader
   * @param bytesAtRisk null if unknown
   * @param grown whether the possible loss has grown since the request
   * @param yours whether the caller is accountable for the request, and so cannot approve it
   */
  record Assessment(
      Operation operation,
      Decision decision,
      @Nullable Long bytesAtRisk,
      boolean grown,
      boolean yours,
      String previewDigest) {}

  /**
   * Assesses a request for the named user.
   *
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the operation is
   *     unknown
   */
  Assessment assess(UUID operation, String userName);

  /**
   * Approves an operation.
   *
   * @param acceptedLossBytes the bytes at risk shown to the approver; null if unknown
   * @param previewDigest the digest that the preview must still have; null for no precondition
   * @throws org.failoverdashboard.common.errors.InvalidInputException if the reason is missing
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the operation is
   *     unknown
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if the approver
   *     requested it, the loss has grown, it is no longer pending, or another operation is running
   * @throws org.failoverdashboard.common.ControlDatabaseException if it cannot be stored
   */
  void approve(
      UUID operation,
      Actor approver,
      @Nullable Long acceptedLossBytes,
      @Nullable String reason,
      @Nullable String previewDigest);

  /**
   * Denies an operation, or withdraws the caller's own.
   *
   * @throws org.failoverdashboard.common.errors.InvalidInputException if the reason is missing
   * @throws org.failoverdashboard.regions.api.errors.NotInInventoryException if the operation is
   *     unknown
   * @throws org.failoverdashboard.regions.api.errors.InventoryConflictException if it is no longer
   *     pending
   * @throws org.failoverdashboard.common.ControlDatabaseException if it cannot be stored
   */
  void deny(UUID operation, Actor actor, @Nullable String reason);
}
