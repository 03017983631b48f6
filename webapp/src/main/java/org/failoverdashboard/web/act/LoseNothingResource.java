package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.postgres.SynchronousCommits;
import org.failoverdashboard.web.access.Caller;

/** Has commits wait for a standby, on clusters on which this program acts. */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class LoseNothingResource {
  /** What all servers have now. */
  public record Waiting(String synchronousStandbyNames) {}

  /** Empty where there was nothing to give back. */
  public record GivenBack(List<String> changes) {}

  @Inject private SynchronousCommits commits;
  @Inject private ReadinessService readying;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  @POST
  @Path("clusters/{name}/lose-nothing")
  @Operation(
      summary = "Have commits wait for a standby, whichever server is the primary",
      description =
          "Gives each standby its node's name as application_name, and every server the same"
              + " synchronous_standby_names, the primary last; no failover may lose anything then."
              + " Refused where somebody chose another one"
              + " already, and where fewer than two standbys stream from the primary. Done again it"
              + " brings the list in line with the nodes of today.")
  @APIResponse(responseCode = "200", description = "What the servers have now")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Waiting introduce(@PathParam("name") String name) throws InterruptedException {
    Cluster cluster =
        inventory
            .cluster(name)
            .orElseThrow(() -> new NotInInventoryException("There is no cluster " + name + "."));
    Readiness readiness =
        readying
            .now(cluster.id())
            .orElseThrow(() ->
                new InventoryConflictException(
                    "", "Its servers were not asked yet. Try again in a minute."));
    readiness.forbidding(severity -> severity == Severity.FORBIDS_BOTH).stream()
        .findFirst()
        .map(Finding::consequence)
        .or(() -> inventory.patroni(cluster.id()).map(it -> "Patroni keeps its settings."))
        .ifPresent(reason -> {
          throw new InventoryConflictException("", reason);
        });
    return new Waiting(commits.introduce(name, caller.actor()));
  }

  @DELETE
  @Path("clusters/{name}/lose-nothing")
  @Operation(
      summary = "Give back what was there before commits waited for a standby",
      description =
          "Gives synchronous_standby_names and synchronous_commit on every server, and the policy's"
              + " max_loss_bytes, the values that they had before that order. What somebody changed"
              + " since stays. Without such an order, or done again, it changes nothing.")
  @APIResponse(
      responseCode = "200",
      description = "What was changed, and what stays, a sentence each")
  @APIResponse(responseCode = "404", ref = "Problem")
  public GivenBack withdraw(@PathParam("name") String name) {
    return new GivenBack(commits.withdraw(name, caller.actor()));
  }
}
