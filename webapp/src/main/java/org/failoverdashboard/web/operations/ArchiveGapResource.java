package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.core.api.ActionPreview;
import org.failoverdashboard.failover.api.ArchiveGapService;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** REST resource for dismissing a possible gap in the WAL archive. */
@Path("clusters/{name}/archive-gap")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ArchiveGapResource {
  @Inject private ArchiveGapService gaps;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  /** The result of a dismissal. */
  public record ArchiveGapDismissed(String cluster) {}

  @GET
  @Path("dismiss-preview")
  @Operation(summary = "List the gaps in the WAL archive that a dismissal would end")
  @APIResponse(responseCode = "200", description = "The effect of a dismissal now")
  public ActionPreview previewArchiveGapDismissal(@PathParam("name") String name) {
    return gaps.previewDismissal(inventory.requireCluster(name));
  }

  @POST
  @Path("dismiss")
  @Operation(
      summary = "Dismiss a cluster's possible gaps in the WAL archive",
      description =
          "Ends their readiness findings and their alert, and does not change the archive. Check the archive or take a new full backup first.")
  @APIResponse(responseCode = "200", description = "The gaps are dismissed")
  @APIResponse(responseCode = "409", ref = "Problem")
  public ArchiveGapDismissed dismissArchiveGap(
      @PathParam("name") String name,
      @BeanParam PreviewQuery precondition,
      @Nullable ReasonForm form) {
    gaps.dismiss(
        inventory.requireCluster(name),
        caller.actor(),
        ReasonForm.given(form),
        precondition.digest);
    return new ArchiveGapDismissed(name);
  }
}
