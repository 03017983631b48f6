package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.setup.StepReporter;

/** Runs work on a cluster's hosts as a job, which records it and excludes other jobs. */
record ClientJobs(ClientSession session, String cluster, String kind, String reason) {
  /** A job notices within 30 s that its client was killed. */
  private static final Duration JOB_TIMEOUT = Duration.ofSeconds(45);

  private static final Duration SIGNAL_GRACE = Duration.ofMinutes(2);

  /** Lets the job of a killed client end, so that its command can be repeated at once. */
  static void awaitAbandonedJob(ClientSession session, String cluster) {
    Predicate<JsonNode> needsClient =
        job -> !job.hasNonNull("ended_at") && Progress.ofJob(job).needsClient();
    if (JobCommand.listJobs(session.api(), cluster).anyMatch(needsClient)) {
      session.printMessage("Waiting for the job of another command to end ...");
      session.await(
          JOB_TIMEOUT, () -> JobCommand.listJobs(session.api(), cluster).noneMatch(needsClient));
    }
  }

  /** Throws if the job could not start now. */
  void check(String change) {
    JsonNode blockers =
        session.api().post(path(), request(change).put("dry_run", true)).path("blockers");
    if (!blockers.isEmpty()) {
      throw ClientException.refused(blockers.get(0).asText() + "\nNothing was changed.");
    }
  }

  void run(String change, Consumer<StepReporter> work) {
    String jobPath = Progress.ofJob(PlannedCommand.submit(session, path(), request(change))).path();
    JsonNode job = await(jobPath, it -> !text(it, "steps/0/state").equals("PENDING"));
    if (!text(job, "steps/0/state").equals("RUNNING")) {
      throw ClientException.failed(
          "The job did not start, and nothing was changed. " + text(job, "detail"));
    }
    try {
      new StepReporter(session, job, job.path("steps").get(0)).run(SIGNAL_GRACE, work);
    } finally {
      await(jobPath, it -> it.hasNonNull("ended_at"));
    }
  }

  /** Cancels the newest job of that kind if it has failed, so that the cluster page drops it. */
  void dismissFailed(String jobKind) {
    JobCommand.listJobs(session.api(), cluster)
        .filter(it -> text(it, "kind").equals(jobKind))
        .findFirst()
        .filter(it -> text(it, "state").equals("FAILED"))
        .ifPresent(job ->
            session
                .api()
                .post(
                    Progress.ofJob(job).path() + "/cancel",
                    JsonTrees.object().put("reason", reason)));
  }

  private JsonNode await(String jobPath, Predicate<JsonNode> condition) {
    session.await(JOB_TIMEOUT, () -> condition.test(session.api().get(jobPath)));
    return session.api().get(jobPath);
  }

  private ObjectNode request(String change) {
    return JsonTrees.object().put("kind", kind).put("change", change).put("reason", reason);
  }

  private String path() {
    return ApiClient.path("clusters", cluster, "jobs");
  }
}
