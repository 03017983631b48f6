package org.failoverdashboard.web.act;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

/** Whether the program could act now, as it tries all the time. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ReadinessResource {
  @Inject private ReadinessService readying;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  /**
   * Of one cluster.
   *
   * @param ready a lost primary would be replaced by itself now; null until its servers were asked
   * @param needsSomebody somebody has to see to a finding before the program could do all that it
   *     may have to
   * @param watchedOnly nothing may be changed on its servers: it is shown, and never acted on
   * @param findings the worst first
   */
  public record ReadinessItem(
      String cluster,
      @Nullable Boolean ready,
      boolean needsSomebody,
      boolean watchedOnly,
      @Nullable Instant askedAt,
      List<Finding> findings) {
    static ReadinessItem of(Cluster cluster, @Nullable Readiness known) {
      return known == null
          ? new ReadinessItem(cluster.name(), null, false, false, null, List.of())
          : new ReadinessItem(
              cluster.name(),
              known.ready(),
              known.needsSomebody(),
              known.watchedOnly(),
              known.askedAt(),
              known.findings());
    }
  }

  /**
   * Of all clusters.
   *
   * @param sentence the figures in words
   * @param items those with the most urgent finding first
   */
  public record FleetReadiness(
      String sentence, int clusters, long ready, long needSomebody, List<ReadinessItem> items) {
    static FleetReadiness of(List<ReadinessItem> items) {
      long ready = items.stream().filter(item -> Boolean.TRUE.equals(item.ready())).count();
      long needSomebody = items.stream().filter(ReadinessItem::needsSomebody).count();
      String sentence =
          "%d of %d clusters could be failed over now; %d need%s you"
              .formatted(ready, items.size(), needSomebody, needSomebody == 1 ? "s" : "");
      return new FleetReadiness(sentence, items.size(), ready, needSomebody, items);
    }
  }

  @GET
  @Path("clusters/{name}/readiness")
  @Operation(
      summary = "Whether a failover and a switchover would work now, and what stands in their way",
      description =
          "Found by signing in to every server afresh, about every half minute and with now=true at"
              + " once, without changing anything. Each finding says what would happen, what to do, and the statement to run on"
              + " which node. The checks are listed in docs/readiness.md.")
  @APIResponse(responseCode = "200", description = "What was found, the worst first")
  public ReadinessItem cluster(
      @PathParam("name") String name, @QueryParam("now") @DefaultValue("false") boolean now)
      throws InterruptedException {
    Cluster cluster =
        inventory
            .cluster(name)
            .orElseThrow(() -> new NotFoundException("No cluster is called " + name + "."));
    return now ? ReadinessItem.of(cluster, readying.now(cluster.id()).orElse(null)) : item(cluster);
  }

  @GET
  @Path("readiness")
  @Operation(
      summary = "How many clusters could be failed over now, and which need somebody",
      description = "The same of every cluster, with its findings.")
  @APIResponse(responseCode = "200", description = "The figures, and each cluster")
  public FleetReadiness fleet() {
    return FleetReadiness.of(
        inventory.clusters().stream()
            .filter(cluster -> caller.visible().sees(cluster.name()))
            .map(this::item)
            .sorted(
                Comparator.comparing(ReadinessResource::urgency)
                    .thenComparing(ReadinessItem::cluster))
            .toList());
  }

  private ReadinessItem item(Cluster cluster) {
    return ReadinessItem.of(cluster, readying.of(cluster.id()).orElse(null));
  }

  private static int urgency(ReadinessItem item) {
    return item.findings().isEmpty()
        ? Finding.Severity.values().length
        : item.findings().getFirst().severity().ordinal();
  }
}
