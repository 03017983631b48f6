package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.UUID;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.access.api.VisibleClusters;
import org.failoverdashboard.failover.api.Operation;
import org.failoverdashboard.failover.api.OperationService;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.rest.Page;
import org.failoverdashboard.web.rest.PageQuery;
import org.failoverdashboard.web.rest.PathIds;

/**
 * REST resource for reading operations and their results. Its path is the root, so that other
 * resources can add paths below operations.
 */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class OperationsResource {
  @Inject private OperationService operationService;
  @Inject private Caller caller;

  @GET
  @Path("operations")
  @org.eclipse.microprofile.openapi.annotations.Operation(summary = "List operations, newest first")
  @APIResponse(
      responseCode = "200",
      description = "A page of operations with their states and steps")
  public Page<Operation> operations(@BeanParam PageQuery page) {
    VisibleClusters visibleClusters = caller.visible();
    return page.by(
        UUID::fromString,
        (before, limit) ->
            visibleClusters.everything()
                ? operationService.page(before, limit)
                : operationService.pageOf(visibleClusters.clusters(), before, limit),
        Operation::id,
        operation -> operation);
  }

  @GET
  @Path("operations/{id}")
  @org.eclipse.microprofile.openapi.annotations.Operation(
      summary = "Get an operation with its state, steps, requester, reason and decision")
  @APIResponse(responseCode = "200", description = "The operation's current state")
  public Operation operation(@PathParam("id") String id) {
    return operationService
        .operation(PathIds.uuid("id", "an operation's", id))
        .filter(operation -> caller.visible().sees(operation.cluster()))
        .orElseThrow(() -> new NotFoundException("There is no operation " + id + "."));
  }
}
