package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.ForbiddenException;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.Identity;
import org.failoverdashboard.failover.api.ApprovalService;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.web.access.Authorizer;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.rest.PathIds;
import org.failoverdashboard.web.rest.RequestBodies;
import org.jspecify.annotations.Nullable;

/** REST resource for approving or denying failovers that require a second user. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ApprovalsResource {
  /**
   * The request body of an approval or denial.
   *
   * @param reason required
   * @param bytesAtRisk the data loss that the approver accepts; omitted if unknown. The approval is
   *     refused if more is at risk by now.
   */
  public record ApprovalForm(@Nullable String reason, @Nullable Long bytesAtRisk) {}

  /**
   * The information an approver needs.
   *
   * @param decision the current decision
   * @param bytesAtRisk bytes of WAL known to be missing; null if unknown
   * @param grown whether more is at risk than at the time of the request
   * @param yours whether the caller made the request and can therefore only withdraw it
   */
  public record ApprovalItem(
      org.failoverdashboard.failover.api.Operation operation,
      DecisionItem decision,
      @Nullable Long bytesAtRisk,
      boolean grown,
      boolean yours,
      String previewDigest) {
    static ApprovalItem from(ApprovalService.Assessment now) {
      return new ApprovalItem(
          now.operation(),
          DecisionItem.of(now.decision()),
          now.bytesAtRisk(),
          now.grown(),
          now.yours(),
          now.previewDigest());
    }
  }

  @Inject private ApprovalService approvalService;
  @Inject private OperationService operationService;
  @Inject private Caller caller;
  @Inject private Authorizer authorizer;

  /** Operations awaiting approval. */
  public record Waiting(List<org.failoverdashboard.failover.api.Operation> items) {}

  @GET
  @Path("approvals")
  @Operation(
      summary = "List operations awaiting approval",
      description = "Covers the clusters you can operate, oldest first.")
  @APIResponse(responseCode = "200", description = "The pending operations")
  public Waiting waiting() {
    return new Waiting(
        approvalService.waiting().stream()
            .filter(operation -> caller.operableClusters().sees(operation.cluster()))
            .toList());
  }

  @GET
  @Path("operations/{id}/approval")
  @Operation(
      summary = "Get the current decision and data loss for an operation awaiting approval",
      description = "Review this before approving: the data at risk may have grown.")
  @APIResponse(responseCode = "200", description = "The operation and the current decision")
  public ApprovalItem assess(@PathParam("id") String id) {
    return ApprovalItem.from(
        approvalService.assess(requireOperable(id, "review"), callerIdentity().name()));
  }

  @POST
  @Path("operations/{id}/approve")
  @Operation(
      summary = "Approve another user's failover that may lose data",
      description =
          "The approver must be a user who can operate the cluster, and must not be the"
              + " requester or the creator of the requesting API key. Returns 409 if more"
              + " than bytes_at_risk would now be lost.")
  @APIResponse(responseCode = "204", description = "Approved; the operation starts within a minute")
  @APIResponse(responseCode = "409", ref = "Problem")
  public void approve(
      @PathParam("id") String id,
      @BeanParam PreviewQuery precondition,
      @Nullable ApprovalForm form) {
    UUID operationId = requireOperable(id, "approve");
    if (!callerIdentity().isUser()) {
      throw new ForbiddenException("An API key cannot approve an operation. Sign in as a user.");
    }
    ApprovalForm approval = RequestBodies.require(form, "at least a reason");
    approvalService.approve(
        operationId,
        caller.actor(),
        approval.bytesAtRisk(),
        approval.reason(),
        precondition.digest);
  }

  @POST
  @Path("operations/{id}/deny")
  @Operation(summary = "Deny an operation awaiting approval, or withdraw your own")
  @APIResponse(responseCode = "204", description = "Denied")
  @APIResponse(responseCode = "409", ref = "Problem")
  public void deny(@PathParam("id") String id, @Nullable ApprovalForm form) {
    approvalService.deny(
        requireOperable(id, "deny"),
        caller.actor(),
        RequestBodies.require(form, "at least a reason").reason());
  }

  /** Checks that the caller may operate the operation's cluster, which the URL does not name. */
  private UUID requireOperable(String id, String verb) {
    UUID operationId = PathIds.uuid("id", "an operation's", id);
    String cluster =
        operationService
            .operation(operationId)
            .map(org.failoverdashboard.failover.api.Operation::cluster)
            .filter(caller.visible()::sees)
            .orElseThrow(() -> new NotFoundException("There is no operation " + id + "."));
    if (!caller.operableClusters().sees(cluster)) {
      String action = verb + " an operation on " + cluster;
      authorizer.recordDenial(
          caller.actor(), action, cluster, callerIdentity().name() + " may not " + action);
      throw new ForbiddenException("Your roles do not allow this on " + cluster + ".");
    }
    return operationId;
  }

  private Identity callerIdentity() {
    return caller.identity().orElseThrow();
  }
}
