package org.failoverdashboard.failover.internal.operations;

import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.SingletonBean;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.common.text.ReasonValidator;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.domain.ApprovalRule;
import org.failoverdashboard.core.supervise.incidents.EventEmitter;
import org.failoverdashboard.failover.api.ApprovalService;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.failover.internal.operations.ApprovalStore.Asked;
import org.failoverdashboard.failover.internal.operations.OperationStore.Risk;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.jspecify.annotations.Nullable;

/**
 * Validates and stores a second user's approval or denial of an operation.
 *
 * <p>Invariant: users cannot approve their own request, or a greater loss than they were shown.
 */
@SingletonBean
public record DefaultApprovalService(
    OperationService operationService,
    OperationReader reader,
    ApprovalStore store,
    EventEmitter emitter,
    DefaultOperationService.Dispatcher dispatcher)
    implements ApprovalService {

  @Inject
  public DefaultApprovalService {}

  @Override
  public List<Operation> waiting() {
    return reader.awaitingApproval();
  }

  @Override
  public Assessment assess(UUID id, String userName) {
    Operation operation = requireOperation(id);
    return assessRequest(operation, requireApprovalRequest(id), userName);
  }

  private Assessment assessRequest(Operation operation, Asked asked, String userName) {
    OperationService.DryRun dryRun = reevaluateDecision(operation);
    Decision decision = dryRun.decision();
    Long now = Risk.fromDecision(decision).bytes();
    Operation.Approval approval = operation.approval();
    Long reportedBytes = approval == null ? null : approval.bytesAtRisk();
    return new Assessment(
        operation,
        decision,
        now,
        isGreaterLoss(now, reportedBytes),
        asked.responsible().contains(userName),
        dryRun.previewDigest());
  }

  /** An unknown loss counts as greater than any known loss. */
  private static boolean isGreaterLoss(@Nullable Long now, @Nullable Long reportedBytes) {
    return reportedBytes != null && (now == null || now > reportedBytes);
  }

  private OperationService.DryRun reevaluateDecision(Operation operation) {
    OperationService.Request request =
        new OperationService.Request(
            operation.cluster(),
            operation.kind(),
            operation.target(),
            operation.overrides(),
            operation.reason());
    return operationService.preview(request, operation.requestedBy());
  }

  @Override
  public void approve(
      UUID id,
      Actor approver,
      @Nullable Long acceptedBytes,
      @Nullable String rawReason,
      @Nullable String previewDigest) {
    String reason = ReasonValidator.required(rawReason);
    Operation operation = requireOperation(id);
    Asked asked = requireApprovalRequest(id);
    Assessment now = assessRequest(operation, asked, approver.name());
    if (now.yours()) {
      throw new InventoryConflictException(
          "", "You are responsible for this request, so another user must approve it.");
    }
    PreviewDigest.require(previewDigest, now.previewDigest(), "Cluster " + operation.cluster());
    Risk risk = Risk.fromDecision(now.decision());
    if (isGreaterLoss(risk.bytes(), acceptedBytes)) {
      throw new InventoryConflictException(
          "bytes_at_risk",
          "The possible data loss has grown since you reviewed it: "
              + risk.sentence()
              + ". Review the request again.");
    }
    DomainEvent event =
        emitter.event(
            operation.cluster(),
            "operation.approved",
            approver,
            reason,
            Map.of(
                "operation", id.toString(),
                "bytes_at_risk", risk.bytes() == null ? "unknown" : risk.bytes(),
                "loss", risk.sentence()));
    store.approve(id, asked.cluster(), approver.name(), reason, risk, event);
    dispatcher.dispatchNow();
  }

  @Override
  public void deny(UUID id, Actor actor, @Nullable String rawReason) {
    String reason = ReasonValidator.required(rawReason);
    Operation operation = requireOperation(id);
    requireApprovalRequest(id);
    DomainEvent event =
        emitter.event(
            operation.cluster(),
            "operation.denied",
            actor,
            reason,
            Map.of("operation", id.toString()));
    store.deny(id, actor.name(), reason, event);
  }

  /** Expires overdue requests. Called every second. */
  public void expire() {
    store.expire(this::expiryEvent);
  }

  private DomainEvent expiryEvent(ApprovalStore.Expired expired) {
    return emitter.event(
        expired.cluster(),
        "operation.expired",
        Actor.rule(ApprovalRule.RULE),
        "the request was not approved in time; nothing was changed",
        Map.of("operation", expired.id().toString()));
  }

  private Operation requireOperation(UUID id) {
    return reader.operation(id).orElseThrow(() -> approvalNotFound(id));
  }

  private Asked requireApprovalRequest(UUID id) {
    return store.findRequest(id).orElseThrow(() -> approvalNotFound(id));
  }

  private static NotInInventoryException approvalNotFound(UUID id) {
    return new NotInInventoryException("No operation " + id + " awaits approval.");
  }
}
