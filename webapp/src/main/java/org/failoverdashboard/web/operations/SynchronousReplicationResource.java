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
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.failoverdashboard.common.PreviewDigest;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.postgres.GatedList;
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

  private static final String LIMIT_DESCRIPTION =
      "The limit of the goal bounded, at least 65536; the default is the policy's, or else 16 MiB";

  /** The primary's setting, and the policy that maintains it. */
  public record Waiting(
      String synchronousStandbyNames, String goal, String onNoStandby, long maxLossBytes) {}

  /**
   * What enabling synchronous replication would do.
   *
   * @param standbys the standbys that meet the goal
   * @param addedLatencyMs the lowest {@code write_lag} among them, or among the local standbys if a
   *     gate confirms for them; null without recent writes
   */
  public record SynchronousPreview(
      String goal,
      String onNoStandby,
      long maxLossBytes,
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
      @Parameter(description = "node, region, domain or bounded; the default is region")
          @QueryParam("goal")
          @Nullable String goal,
      @Parameter(
              description =
                  "block or continue; the default is continue across exactly two regions, otherwise block")
          @QueryParam("on_no_standby")
          @Nullable String onNoStandby,
      @Parameter(description = LIMIT_DESCRIPTION) @QueryParam("max_loss_bytes")
          @Nullable String maxLossBytes) {
    return preview(name, parseChoice(goal, onNoStandby, maxLossBytes));
  }

  /** Returns what {@link #introduce(String, SynchronousChoice)} would do. */
  public SynchronousPreview preview(String name, SynchronousChoice choice) {
    Cluster desiredCluster = choice.applyTo(requireCluster(name));
    SynchronousOutlook outlook = SynchronousOutlook.of(desiredCluster);
    List<String> awaitedStandbys = outlook.awaitedStandbys();
    Double latencyMs =
        views.cluster(name).stream()
            .flatMap(view -> view.nodes().stream())
            .filter(node -> awaitedStandbys.contains(node.name()))
            .flatMap(node -> Stream.ofNullable(node.sender()))
            .flatMap(sender -> Stream.ofNullable(sender.writeLag()))
            .min(Comparator.naturalOrder())
            .map(lag -> lag.toNanos() / 1e6)
            .orElse(null);
    Policy policy = desiredCluster.policy();
    return new SynchronousPreview(
        policy.synchronousGoal().word(),
        policy.onNoStandby().word(),
        policy.maxLossBytes(),
        outlook.standbys(),
        latencyMs,
        outlook.summary(latencyMs),
        digest(desiredCluster));
  }

  /** Whether the goal {@code bounded} would have a standby in another failure domain. */
  public boolean canLimitLoss(String name) {
    return SynchronousOutlook.spansFailureDomains(requireCluster(name));
  }

  private static String digest(Cluster desiredCluster) {
    Policy policy = desiredCluster.policy();
    return PreviewDigest.of(
        List.of(
            desiredCluster.id(),
            desiredCluster.term(),
            policy.synchronousGoal(),
            policy.onNoStandby(),
            policy.maxLossBytes(),
            SynchronousOutlook.of(desiredCluster).standbys()));
  }

  @POST
  @Path("clusters/{name}/synchronous-replication")
  @Operation(
      summary = "Enable synchronous replication on every node",
      description =
          "Sets each standby's application_name to its node name, and a policy that allows no data loss, or at most max_loss_bytes with the goal bounded."
              + " Failover Dashboard then maintains synchronous_standby_names on every node."
              + " Refused if a custom list exists. With a single standby, on_no_standby is required."
              + " An explicit goal region, domain or bounded needs a second region or failure domain, and with only two also on_no_standby.")
  @APIResponse(responseCode = "200", description = "The setting now in effect")
  @APIResponse(responseCode = "409", ref = "Problem")
  public Waiting introduce(
      @PathParam("name") String name,
      @Parameter(description = "node, region, domain or bounded; the default is region")
          @QueryParam("goal")
          @Nullable String goal,
      @Parameter(
              description =
                  "block or continue; the default is continue across exactly two regions, otherwise block")
          @QueryParam("on_no_standby")
          @Nullable String onNoStandby,
      @Parameter(description = LIMIT_DESCRIPTION) @QueryParam("max_loss_bytes")
          @Nullable String maxLossBytes,
      @BeanParam PreviewQuery precondition)
      throws InterruptedException {
    SynchronousChoice choice = parseChoice(goal, onNoStandby, maxLossBytes);
    PreviewDigest.require(
        precondition.digest, digest(choice.applyTo(requireCluster(name))), "Cluster " + name);
    return introduce(name, choice);
  }

  /** Enables synchronous replication without a precondition. */
  public Waiting introduce(String name, SynchronousChoice choice) throws InterruptedException {
    Cluster cluster = requireCluster(name);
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
    String confirmedNames = awaitConfirmation(name, standbyNames);
    Policy policy = requireCluster(name).policy();
    return new Waiting(
        confirmedNames,
        policy.synchronousGoal().word(),
        policy.onNoStandby().word(),
        policy.maxLossBytes());
  }

  /**
   * A lossless failover is possible only after the confirmation. Readiness reports a longer delay.
   *
   * @return the list, with its gate if the leader instance has added one
   */
  private String awaitConfirmation(String name, String names) throws InterruptedException {
    long deadlineNanos = time.nanoTime() + CONFIRMATION_TIMEOUT.toNanos();
    while (time.nanoTime() - deadlineNanos < 0 && !requireCluster(name).paused()) {
      Cluster cluster = requireCluster(name);
      SynchronousQuorum quorum = cluster.quorum();
      if (quorum != null && quorum.settled()) {
        if (SynchronousOutlook.of(cluster).gated()) {
          Optional<GatedList> gatedList =
              GatedList.of(quorum.standbys())
                  .filter(it -> it.limitBytes() == cluster.policy().maxLossBytes());
          if (gatedList.isPresent()) {
            return gatedList.get().setting();
          }
        } else if (SynchronousSetting.of(names).names().containsAll(quorum.standbys())) {
          return names;
        }
      }
      time.sleep(POLL_INTERVAL);
    }
    return names;
  }

  private Cluster requireCluster(String name) {
    return inventory
        .cluster(name)
        .orElseThrow(() -> new NotInInventoryException("There is no cluster " + name + "."));
  }

  /** Parses the query parameters, or the form fields of the same names. */
  public static SynchronousChoice parseChoice(
      @Nullable String goal, @Nullable String onNoStandby, @Nullable String maxLossBytes) {
    if (maxLossBytes != null && !maxLossBytes.matches("\\d{1,18}")) {
      throw new InvalidInputException(
          "max_loss_bytes", "must be a number of bytes, such as 16777216");
    }
    SynchronousChoice choice =
        new SynchronousChoice(
            SynchronousGoal.of(goal),
            NoStandbyAction.of(onNoStandby),
            maxLossBytes == null ? null : Long.valueOf(maxLossBytes));
    if (goal != null && (choice.goal() == null || choice.goal() == SynchronousGoal.NONE)) {
      throw new InvalidInputException("goal", "must be node, region, domain or bounded");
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
