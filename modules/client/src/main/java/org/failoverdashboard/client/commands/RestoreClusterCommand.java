package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "restore-cluster",
    description = {
      "Restore a standby to a point in time, inspect it, and make it the primary.",
      "The primary keeps serving until --accept. --cancel rebuilds the standby instead."
    })
final class RestoreClusterCommand extends JobCommand {
  private static final Duration CANCEL_TIMEOUT = Duration.ofMinutes(1);

  @Option(names = "--on", paramLabel = "NODE", description = "The standby to restore.")
  @Nullable String node;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "Keep the commits before this time, such as '2030-01-31 09:30+01'.")
  @Nullable String to;

  @Option(
      names = "--accept",
      description = "Make the restored node the primary, and rebuild the others.")
  boolean accept;

  @Override
  protected ExitStatus run(ClientSession session) {
    if ((node == null) != (to == null)
        || Stream.of(to != null, accept, resume, cancel).filter(it -> it).count() != 1) {
      throw ClientException.usage(
          "Give --on NODE with --to TIME, or one of --accept, --cancel and --resume.");
    }
    if (cancel) {
      return discard(session);
    }
    ExitStatus status = super.run(session);
    if (status == ExitStatus.OK && !confirmation.dryRun && !follower.noWait) {
      printNextSteps(
          session,
          listJobs(session.api(), cluster).filter(this::matches).findFirst().orElseThrow());
    }
    return status;
  }

  private void printNextSteps(ClientSession session, JsonNode job) {
    if (text(job, "kind").equals("ACCEPT_RESTORE")) {
      for (JsonNode step : job.path("steps")) {
        text(step, "output")
            .lines()
            .filter(it -> it.startsWith("rejoin: the previous data is in "))
            .forEach(
                it -> session.printMessage(text(step, "node") + it.substring("rejoin".length())));
      }
      session.printMessage(
          "Take a new full backup now. Delete the previous data when you no longer need it.");
      return;
    }
    JsonNode restored =
        session.api().get(ApiClient.path("clusters", cluster, "nodes", text(job, "steps/0/node")));
    session.printMessage(
        """
        %s
        Inspect it, read-only, at %s:%s. Then run one of:
          failover restore-cluster %4$s --accept
          failover restore-cluster %4$s --on %5$s --to ANOTHER_TIME
          failover restore-cluster %4$s --cancel\
        """
            .formatted(
                text(job, "steps/0/output").replaceFirst("(?s).*rejoin: ", ""),
                text(restored, "host"),
                text(restored, "port"),
                cluster,
                text(restored, "name")));
  }

  /** Stops the job, and rebuilds the standby if the restore has changed it. */
  private ExitStatus discard(ClientSession session) {
    Optional<JsonNode> job = listJobs(session.api(), cluster).filter(this::matches).findFirst();
    findRestoredStandby(session);
    if (confirmation.dryRun) {
      session.printResult(
          job.orElse(JsonTrees.object()),
          "Would cancel the restore, and rebuild its standby if that was changed.");
      return ExitStatus.OK;
    }
    ObjectNode request = JsonTrees.object().put("reason", requireReason(session));
    confirmation.require(session, "Discard the restore of " + cluster + "?");
    job.filter(it -> text(it, "state").matches("RUNNING|FAILED"))
        .map(it -> Progress.ofJob(it).path())
        .ifPresent(path -> {
          session.api().post(path + "/cancel", request);
          session.await(CANCEL_TIMEOUT, () -> session.api().get(path).hasNonNull("ended_at"));
        });
    String name = findRestoredStandby(session).orElse(null);
    if (name == null) {
      session.printResult(
          job.orElse(JsonTrees.object()), "No node holds a restore. Nothing was rebuilt.");
      return ExitStatus.OK;
    }
    return follower.followNew(
        session,
        submit(session, ApiClient.path("clusters", cluster, "nodes", name, "rebuild"), request),
        Progress::ofJob);
  }

  /** Throws if it is too late to discard the restore. */
  private Optional<String> findRestoredStandby(ClientSession session) {
    Optional<String> restored =
        session
            .api()
            .get("/status")
            .path("hands_off")
            .valueStream()
            .filter(it ->
                text(it, "cluster").equals(cluster)
                    && text(it, "by/name").equals(Suspension.RESTORE_ACTOR.name()))
            .map(it -> text(it, "node"))
            .findFirst();
    String primary =
        text(session.api().get(ApiClient.path("clusters", cluster, "status")), "primary");
    if (restored.filter(primary::equals).isPresent()
        || listJobs(session.api(), cluster)
            .filter(this::matches)
            .limit(1)
            .anyMatch(job ->
                text(job, "kind").equals("ACCEPT_RESTORE")
                    && text(job, "steps/0/state").equals("COMPLETED"))) {
      throw ClientException.refused(
          "The restore has been accepted. If nodes still need a rebuild, repeat --accept. They keep their previous data.");
    }
    return restored;
  }

  @Override
  String path() {
    return accept
        ? ApiClient.path("clusters", cluster, "accept-restore")
        : ApiClient.path("clusters", cluster, "nodes", Objects.requireNonNull(node), "restore");
  }

  @Override
  ObjectNode request() {
    return to == null
        ? super.request()
        : super.request().put("to", TimeArguments.parseTime("--to", to).toString());
  }

  @Override
  String question() {
    return accept
        ? "Replace the data of " + cluster + " with the restored data?"
        : "Replace the data of " + node + "?";
  }

  @Override
  boolean matches(JsonNode job) {
    return text(job, "kind").matches("RESTORE|ACCEPT_RESTORE");
  }
}
