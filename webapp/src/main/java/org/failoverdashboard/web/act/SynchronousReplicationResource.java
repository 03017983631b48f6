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
import org.failoverdashboard.regions.api.postgres.SynchronousReplicationService;
import org.failoverdashboard.web.access.Caller;

/**
 * REST resource that enables synchronous replication on a cluster, or restores the previous
 * settings.
 */
@Path("/")
@Consumes(MediaType.APPLICATION_JSON)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class SynchronousReplicationResource {
  /** The setting now in effect on all servers. */
  public record Waiting(String synchronousStandbyNames) {}

  /** The restored settings; empty if there were none. */
  public record GivenBack(List<String> changes) {}

  @Inject private SynchronousReplicationService commits;
  @Inject private ReadinessService readying;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  @POST
  @Path("clusters/{name}/lose-nothing")
  @Operation(
      summary = "Enable synchronous replication on every node",
      description =
          "Sets each standby's application_name to its node name and the same"
              + " synchronous_standby_names on every server, primary last. The policy then"
              + " allows no data loss. Refused if a custom list exists or fewer than two"
              + " standbys stream from the primary. Repeat it after adding or deleting nodes.")
  @APIResponse(responseCode = "200", description = "The setting now in effect")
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
                    "", "The readiness checks have not run yet. Try again in a minute."));
    readiness.clusterBlockers(severity -> severity == Severity.FORBIDS_BOTH).stream()
        .findFirst()
        .map(Finding::consequence)
        .or(() ->
            inventory
                .patroni(cluster.id())
                .map(it ->
                    "Patroni manages the settings of this cluster. Enable synchronous mode in Patroni."))
        .ifPresent(reason -> {
          throw new InventoryConflictException("", reason);
        });
    return new Waiting(commits.enable(name, caller.actor()));
  }

  @DELETE
  @Path("clusters/{name}/lose-nothing")
  @Operation(
      summary = "Restore the settings from before synchronous replication was enabled",
      description =
          "Restores synchronous_standby_names and synchronous_commit on every server,"
              + " and max_loss_bytes in the policy. Values changed since then are kept."
              + " Idempotent.")
  @APIResponse(responseCode = "200", description = "One sentence per restored or kept setting")
  @APIResponse(responseCode = "404", ref = "Problem")
  public GivenBack withdraw(@PathParam("name") String name) {
    return new GivenBack(commits.revert(name, caller.actor()));
  }
}
