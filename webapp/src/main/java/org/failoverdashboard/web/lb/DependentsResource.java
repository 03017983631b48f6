package org.failoverdashboard.web.lb;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.core.api.Dependent;
import org.failoverdashboard.core.api.Dependent.DependentKind;
import org.failoverdashboard.core.api.Dependent.Transport;
import org.failoverdashboard.core.api.TrackedDependent;
import org.failoverdashboard.core.api.TrackedDependent.DependentStatus;
import org.failoverdashboard.failover.api.DependentService;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.operations.ReasonForm;
import org.jspecify.annotations.Nullable;

/** REST resource for the load balancers, applications and consumers that use a cluster. */
@Path("clusters/{name}/dependents")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class DependentsResource {

  @Inject private DependentService dependents;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  /** The REST representation of a {@link TrackedDependent}. */
  public record DependentItem(
      String id,
      DependentKind kind,
      String description,
      String user,
      String database,
      String address,
      Transport transport,
      String slot,
      DependentStatus status,
      Instant since,
      Instant lastSeenAt) {
    static DependentItem of(TrackedDependent entry) {
      Dependent it = entry.dependent();
      return new DependentItem(
          it.id(),
          it.kind(),
          it.describe(),
          it.user(),
          it.database(),
          it.address(),
          it.transport(),
          it.slot(),
          entry.status(),
          entry.since(),
          entry.last().at());
    }
  }

  /** The dependents of one cluster. */
  public record DependentList(List<DependentItem> items) {}

  /** The result of a dismissal. */
  public record DependentDismissed(String id, String description) {}

  @GET
  @Operation(
      summary = "List the load balancers, applications and replication consumers of a cluster",
      description =
          "Sessions are sampled every 30 seconds. Up to 200 dependents of each kind are remembered for 8 days.")
  @APIResponse(responseCode = "200", description = "The dependents, most urgent first")
  public DependentList listDependents(@PathParam("name") String name) {
    return new DependentList(
        dependents.of(inventory.requireCluster(name).id()).entries().stream()
            .map(DependentItem::of)
            .sorted(
                Comparator.comparing(DependentItem::status)
                    .thenComparing(DependentItem::description))
            .toList());
  }

  @POST
  @Path("{id}/dismiss")
  @Consumes(MediaType.APPLICATION_JSON)
  @Operation(
      summary = "Dismiss a retired dependent",
      description =
          "Ends its findings and alerts, and changes no server. It is listed again when it connects.")
  @APIResponse(responseCode = "200", description = "The dependent is dismissed")
  public DependentDismissed dismissDependent(
      @PathParam("name") String name, @PathParam("id") String id, @Nullable ReasonForm form) {
    return dependents
        .dismiss(inventory.requireCluster(name), id, caller.actor(), ReasonForm.given(form))
        .map(it -> new DependentDismissed(id, it.describe()))
        .orElseThrow(() ->
            new NotFoundException(
                "Cluster %s has no dependent with that id. The command 'failover dependents' lists the ids."
                    .formatted(name)));
  }
}
