package org.failoverdashboard.web.operations;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.time.Time;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.failover.api.ReadinessService;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;
import org.failoverdashboard.monitoring.api.views.LiveClusterViews;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.errors.NotInInventoryException;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Inventory;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.regions.api.postgres.SynchronousChoice;
import org.failoverdashboard.regions.api.postgres.SynchronousReplicationService;
import org.failoverdashboard.web.access.Caller;
import org.jspecify.annotations.Nullable;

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
  /** How long a request waits for the leader instance to confirm the new list. */
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** The primary's setting, and the policy that maintains it. */
  public record Waiting(String synchronousStandbyNames, String goal, String onNoStandby) {}

  /**
   * What enabling synchronous replication would do.
   *
   * @param standbys the standbys that could confirm a commit
   * @param addedLatencyMs the lowest {@code write_lag} among them; null without recent writes
   */
  public record SynchronousPreview(
      String goal,
      String onNoStandby,
      List<String> standbys,
      @Nullable Double addedLatencyMs,
      String summary,
      String previewDigest) {}

  /** The restored settings; empty if there were none. */
  public record GivenBack(List<String> changes) {}

  @Inject private SynchronousReplicationService replicationService;
  @Inject private ReadinessService readinessService;
  @Inject private Inventory inventory;
  @Inject private Caller caller;

  @Inject private LiveClusterViews views;
  @Inject private Time time;

  @GET
  @Path("clusters/{name}/synchronous-replication")
  @Operation(
      summary = "Preview synchronous replication and its commit latency",
      description =
          "Lists the standbys that could confirm commits, and estimates the latency from the primary's write_lag. Changes nothing.")
  @APIResponse(responseCode = "200", description = "The expected effect")
  @APIResponse(responseCode = "404", ref = "Problem")
  public SynchronousPreview previewSynchronous(
      @PathParam("name") String name,
      @Parameter(description = "node, region or domain; the default is region") @QueryParam("goal")
          @Nullable String goal,
      @Parameter(
              description =
                  "block or continue; the default is continue across exactly two regions, otherwise block")
          @QueryParam("on_no_standby")
          @Nullable String onNoStandby) {
    Cluster desiredCluster = parseChoice(goal, onNoStandby).applyTo(requireCluster(name));
    List<String> standbys = eligibleStandbys(desiredCluster);
    Double latencyMs =
        views.cluster(name).stream()
            .flatMap(view -> view.nodes().stream())
            .filter(node -> standbys.contains(node.name()))
            .flatMap(node -> Stream.ofNullable(node.sender()))
            .flatMap(sender -> Stream.ofNullable(sender.writeLag()))
            .min(Comparator.naturalOrder())
            .map(lag -> lag.toNanos() / 1e6)
            .orElse(null);
    Policy policy = desiredCluster.policy();
    return new SynchronousPreview(
        policy.synchronousGoal().word(),
        policy.onNoStandby().word(),
        standbys,
        latencyMs,
        summary(policy, standbys, latencyMs),
        digest(desiredCluster));
  }

  private static List<String> eligibleStandbys(Cluster cluster) {
    return Optional.ofNullable(cluster.primary())
        .flatMap(cluster::node)
        .map(cluster::eligibleStandbys)
        .orElse(List.of());
  }

  private static String digest(Cluster desiredCluster) {
    Policy policy = desiredCluster.policy();
    return PreviewDigest.of(
        List.of(
            desiredCluster.id(),
            desiredCluster.term(),
            policy.synchronousGoal(),
            policy.onNoStandby(),
            eligibleStandbys(desiredCluster).stream().sorted().toList()));
  }

  private static String summary(Policy policy, List<String> standbys, @Nullable Double latencyMs) {
    if (standbys.isEmpty()) {
      return "The cluster has no standby that could confirm commits.";
    }
    return "With synchronous replication, commits wait for %s. %s If no such standby is available, %s."
        .formatted(
            String.join(" or ", standbys),
            latencyMs == null
                ? "The added latency is unknown, because no recent write was replicated."
                : String.format(
                    Locale.ROOT,
                    "Each takes about %.1f ms longer, plus a disk flush on the standby.",
                    latencyMs),
            policy.continuesWithoutStandby()
                ? "commits continue in the primary's region alone, and an alert fires"
                : "commits block");
  }

  @POST
  @Path("clusters/{name}/synchronous-replication")
  @Operation(
      summary = "Enable synchronous replication on every node",
      description =
          "Sets each standby's application_name to its node name, and a policy that allows no data loss."
              + " Failover Dashboard then maintains synchronous_standby_names on every node."
              + " Refused if a custom list exists. With a single standby, on_no_standby is required."
              + " An explicit goal region or domain needs a second one, and with only two also on_no_standby.")
  @APIResponse(responseCode = "200", description = "The setting now in effect")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Waiting introduce(
      @PathParam("name") String name,
      @Parameter(description = "node, region or domain; the default is region") @QueryParam("goal")
          @Nullable String goal,
      @Parameter(
              description =
                  "block or continue; the default is continue across exactly two regions, otherwise block")
          @QueryParam("on_no_standby")
          @Nullable String onNoStandby,
      @BeanParam PreviewQuery precondition)
      throws InterruptedException {
    PreviewDigest.require(
        precondition.digest,
        digest(parseChoice(goal, onNoStandby).applyTo(requireCluster(name))),
        "Cluster " + name);
    return introduce(name, goal, onNoStandby);
  }

  /** Enables synchronous replication without a precondition. */
  public Waiting introduce(String name, @Nullable String goal, @Nullable String onNoStandby)
      throws InterruptedException {
    Cluster cluster = requireCluster(name);
    SynchronousChoice choice = parseChoice(goal, onNoStandby);
    Readiness readiness =
        readinessService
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
        .or(() ->
            inventory
                .cloudNativePg(cluster.id())
                .map(_ ->
                    "CloudNativePG manages the settings of this cluster. Set spec.postgresql.synchronous there."))
        .ifPresent(reason -> {
          throw new InventoryConflictException("", reason);
        });
    String standbyNames = replicationService.enable(name, choice, caller.actor());
    awaitConfirmation(name, standbyNames);
    Policy policy = requireCluster(name).policy();
    return new Waiting(standbyNames, policy.synchronousGoal().word(), policy.onNoStandby().word());
  }

  /**
   * A lossless failover is possible only after the confirmation. Readiness reports a longer delay.
   */
  private void awaitConfirmation(String name, String names) throws InterruptedException {
    long deadlineNanos = time.nanoTime() + CONFIRMATION_TIMEOUT.toNanos();
    while (time.nanoTime() - deadlineNanos < 0 && !requireCluster(name).paused()) {
      SynchronousQuorum quorum = requireCluster(name).quorum();
      if (quorum != null
          && quorum.settled()
          && SynchronousSetting.of(names).names().containsAll(quorum.standbys())) {
        return;
      }
      time.sleep(POLL_INTERVAL);
    }
  }

  private Cluster requireCluster(String name) {
    return inventory
        .cluster(name)
        .orElseThrow(() -> new NotInInventoryException("There is no cluster " + name + "."));
  }

  private static SynchronousChoice parseChoice(
      @Nullable String goal, @Nullable String onNoStandby) {
    SynchronousChoice choice =
        new SynchronousChoice(SynchronousGoal.of(goal), NoStandbyAction.of(onNoStandby));
    if (goal != null && (choice.goal() == null || choice.goal() == SynchronousGoal.NONE)) {
      throw new InvalidInputException("goal", "must be node, region or domain");
    }
    if (onNoStandby != null && choice.onNoStandby() == null) {
      throw new InvalidInputException("on_no_standby", "must be block or continue");
    }
    return choice;
  }

  @DELETE
  @Path("clusters/{name}/synchronous-replication")
  @Operation(
      summary = "Restore the settings from before synchronous replication was enabled",
      description =
          "Restores synchronous_standby_names and synchronous_commit on every server,"
              + " and max_loss_bytes in the policy. Values changed since then are kept."
              + " Idempotent.")
  @APIResponse(responseCode = "200", description = "One sentence per restored or kept setting")
  @APIResponse(responseCode = "404", ref = "Problem")
  public GivenBack withdraw(@PathParam("name") String name) {
    return new GivenBack(replicationService.revert(name, caller.actor()));
  }
}
