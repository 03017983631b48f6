package org.failoverdashboard.web.act;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.core.api.Veto;
import org.failoverdashboard.failover.api.Explanation;
import org.failoverdashboard.failover.api.Explanations;
import org.failoverdashboard.failover.api.Observers;
import org.failoverdashboard.history.api.incidents.Incident;
import org.failoverdashboard.history.api.incidents.Incidents;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.web.access.Caller;
import org.failoverdashboard.web.access.SeenRegions;
import org.jspecify.annotations.Nullable;

/** What would be done, asked before it happens. */
@Path("/")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Act")
@ApplicationScoped
public class ExplainResource {
  /**
   * What would be done about a cluster, as REST tells it.
   *
   * @param losesPrimary the primary is among what would be lost
   * @param whyFirst why the first candidate goes before the next one, a sentence; null where there
   *     is no other
   * @param actsInMs after how many ms it would be failed over though it is refused now; null where
   *     only a person ends that, or nothing forbids it
   * @param writesWait why no write would be confirmed then for want of standbys, a clause; null
   *     where enough are left, or nobody leads
   */
  public record ExplanationItem(
      String cluster,
      boolean losesPrimary,
      DecisionItem decision,
      @Nullable String whyFirst,
      @Nullable Long actsInMs,
      @Nullable String writesWait,
      Estimate estimate) {

    static ExplanationItem of(Explanation explanation, Estimate estimate) {
      return new ExplanationItem(
          explanation.cluster().name(),
          explanation.losesPrimary(),
          DecisionItem.of(explanation.decision()),
          explanation.decision().whyFirst(explanation.cluster().policy()),
          explanation.actsIn() == null ? null : explanation.actsIn().toMillis(),
          explanation.writesWait(),
          estimate);
    }
  }

  /**
   * What would be done if a whole region were lost now.
   *
   * @param clusters every cluster with a node there, by name
   * @param program what of this program would be lost with it
   */
  public record RegionExplanation(
      String region, List<ExplanationItem> clusters, PartsThere program) {}

  private static final int INCIDENTS = 200;

  /** Each is a question about the whole fleet. */
  private static final int REGIONS = 100;

  @Inject private Explanations explanations;
  @Inject private Inventory inventory;
  @Inject private Incidents incidents;
  @Inject private Caller caller;
  @Inject private SeenRegions seen;
  @Inject private Observers observers;

  @Inject
  @ConfigProperty(name = "failover.db.region")
  private Optional<String> controlRegion;

  @Inject
  @ConfigProperty(name = "failover.redis.region")
  private Optional<String> redisRegion;

  @GET
  @Path("clusters/{name}/explain")
  @Operation(
      summary = "What would be done if the primary were lost now",
      description =
          "The decision with its rule, the candidates in their order, votes, vetoes, bytes at risk"
              + " and an estimated duration. It is the observer's who is asked: only the one that"
              + " leads would act.")
  @APIResponse(responseCode = "200", description = "The decision and all that leads to it")
  public ExplanationItem cluster(@PathParam("name") String name) {
    return inventory
        .cluster(name)
        .flatMap(cluster -> explanations.primaryLost(cluster.id()))
        .map(explanation -> item(explanation, incidents.recent(INCIDENTS)))
        .orElseThrow(() -> new NotFoundException("No cluster called " + name + " is watched."));
  }

  @GET
  @Path("regions/{code}/explain")
  @Operation(
      summary = "What would be done if every node of a region were lost now",
      description =
          "Standbys that stand there are no candidates and no witnesses either. It also tells which"
              + " parts of this program would be lost with it.")
  @APIResponse(
      responseCode = "200",
      description = "The decision about each cluster with a node there")
  public RegionExplanation region(@PathParam("code") String code) {
    if (!seen.sees(code)
        || inventory.regions().stream().noneMatch(region -> region.code().equals(code))) {
      throw new NotFoundException("There is no region " + code + ".");
    }
    List<Incident> known = incidents.recent(INCIDENTS);
    return new RegionExplanation(
        code,
        explanations.regionLost(code).stream()
            .filter(explanation -> caller.visible().sees(explanation.cluster().name()))
            .map(explanation -> item(explanation, known))
            .sorted(Comparator.comparing(ExplanationItem::cluster))
            .toList(),
        PartsThere.of(code, observers.all(), controlRegion, redisRegion));
  }

  /**
   * What the loss of a region would mean.
   *
   * @param losing how many clusters would lose their primary
   * @param replaced how many of these would get another one by themselves, or by whoever manages
   *     them, and go on taking writes
   * @param needSomebody the others, by name, and those whose primary stays and would confirm no
   *     write for want of standbys
   */
  public record RegionLoss(String region, long losing, long replaced, List<String> needSomebody) {
    public RegionLoss {
      needSomebody = List.copyOf(needSomebody);
    }

    static RegionLoss of(String region, List<Explanation> touched) {
      List<Explanation> losing = touched.stream().filter(Explanation::losesPrimary).toList();
      return new RegionLoss(
          region,
          losing.size(),
          losing.stream().filter(explanation -> !isStuck(explanation)).count(),
          touched.stream()
              .filter(ExplainResource::isStuck)
              .map(explanation -> explanation.cluster().name())
              .sorted()
              .toList());
    }
  }

  private static boolean isStuck(Explanation explanation) {
    boolean led = !explanation.losesPrimary() || explanation.failsOver() || isManaged(explanation);
    return !led || explanation.writesWait() != null;
  }

  /** Patroni, repmgrd and the like replace a lost primary, unless Patroni is paused or silent. */
  private static boolean isManaged(Explanation explanation) {
    List<String> guards = explanation.decision().vetoes().stream().map(Veto::guard).toList();
    return (guards.contains("managed-elsewhere") || guards.contains("patroni"))
        && guards.stream().noneMatch(guard -> guard.startsWith("patroni-"));
  }

  /** Regions whose loss would mean something. */
  public record RegionLosses(List<RegionLoss> items) {
    public RegionLosses {
      items = List.copyOf(items);
    }
  }

  @GET
  @Path("readiness/regions")
  @Operation(
      summary = "What the loss of each region would mean now",
      description =
          "Of the hundred regions with the most primaries; those whose loss would need somebody for"
              + " the most clusters first. Where only standbys stand that is so when commits wait"
              + " for them.")
  @APIResponse(
      responseCode = "200",
      description = "A row a region in which a primary stands, or whose loss would need somebody")
  public RegionLosses regions() {
    Map<String, Long> primaries =
        inventory.clusters().stream()
            .filter(cluster -> caller.visible().sees(cluster.name()))
            .flatMap(cluster ->
                cluster.nodes().stream()
                    .map(node -> Map.entry(node.region(), node.id().equals(cluster.primary()))))
            .collect(groupingBy(Map.Entry::getKey, summingLong(at -> at.getValue() ? 1 : 0)));
    return new RegionLosses(
        primaries.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(REGIONS)
            .map(Map.Entry::getKey)
            .map(region -> RegionLoss.of(region, touched(region)))
            .filter(loss -> loss.losing() > 0 || !loss.needSomebody().isEmpty())
            .sorted(
                Comparator.comparingInt((RegionLoss loss) -> -loss.needSomebody().size())
                    .thenComparing(RegionLoss::region))
            .toList());
  }

  private List<Explanation> touched(String region) {
    return explanations.regionLost(region).stream()
        .filter(explanation -> caller.visible().sees(explanation.cluster().name()))
        .toList();
  }

  private static ExplanationItem item(Explanation explanation, List<Incident> known) {
    String cluster = explanation.cluster().name();
    List<Incident> alike = known.stream().filter(it -> !MovePreview.isPlanned(it)).toList();
    return ExplanationItem.of(explanation, Estimate.of(cluster, explanation.failsOver(), alike));
  }
}
