package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.function.Function;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.setup.SetupPlan;

/** Runs the jobs and the drill of {@code failover setup}, which the user has already confirmed. */
record SetupJobs(ClientSession session) implements SetupPlan.Jobs {
  private static final String AUDIT_REASON = "failover setup";

  @Override
  public void rebuild(String cluster, String node) {
    runJob(
        cluster,
        "REBUILD",
        ApiClient.path("clusters", cluster, "nodes", node, "rebuild"),
        JsonTrees.object());
  }

  /** Restarts in place, because the clients may not follow a switchover yet. */
  @Override
  public void restart(String cluster) {
    runJob(
        cluster,
        "RESTART",
        ApiClient.path("clusters", cluster, "restart"),
        JsonTrees.object().put("in_place", true).put("pending_only", true));
  }

  /** Follows the job of an interrupted setup instead of starting a second one. */
  private void runJob(String cluster, String kind, String path, ObjectNode request) {
    JsonNode job =
        JobCommand.listJobs(session.api(), cluster)
            .filter(it ->
                text(it, "state").equals("RUNNING")
                    && text(it, "kind").equals(kind)
                    && text(it, "reason").equals(AUDIT_REASON))
            .findFirst()
            .orElseGet(
                () -> PlannedCommand.submit(session, path, request.put("reason", AUDIT_REASON)));
    followProgress(job, Progress::ofJob);
  }

  void drill(String cluster) {
    String clusterPath = ApiClient.path("clusters", cluster);
    String primary = text(session.api().get(clusterPath + "/status"), "primary");
    session.api().update(clusterPath + "/policy", JsonTrees.object().put("drills_allowed", true));
    followProgress(
        PlannedCommand.submit(
                session, clusterPath + "/drill", JsonTrees.object().put("reason", AUDIT_REASON))
            .path("operation"),
        Progress::ofOperation);
    session.printMessage("Waiting for " + primary + " to rejoin, and for the switchback ...");
    if (!session.await(
        Duration.ofMinutes(11),
        () -> {
          JsonNode status = session.api().get(clusterPath + "/status");
          return text(status, "primary").equals(primary)
              && text(status, "diagnosis/kind").equals("HEALTHY");
        })) {
      throw ClientException.failed(
          "The drill did not return to %s. Run '%s show %s' for the cause."
              .formatted(primary, Cli.name(), cluster));
    }
  }

  private void followProgress(JsonNode startResponse, Function<JsonNode, Progress> reader) {
    ExitStatus status =
        new ProgressFollower().follow(session, startResponse, reader, Progress::needsUser);
    if (status != ExitStatus.OK) {
      throw new ClientException(status, "The step did not complete.");
    }
  }
}
