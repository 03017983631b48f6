package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.describe;
import static org.failoverdashboard.client.commands.Fields.duration;
import static org.failoverdashboard.client.commands.Fields.label;
import static org.failoverdashboard.client.commands.Fields.optionalLine;
import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.core.api.FailoverStep;

/**
 * The state of an operation, a region move or a maintenance job.
 *
 * @param path the resource to poll
 * @param waitArguments the arguments with which the {@code wait} command follows it
 * @param events what has happened so far
 * @param status {@code PENDING} until it ends
 * @param needsUser whether it continues only after a user acts
 * @param needsClient whether the command that started it executes some of its steps
 */
record Progress(
    String path,
    String waitArguments,
    List<String> events,
    String summary,
    ExitStatus status,
    boolean needsUser,
    boolean needsClient) {

  /** A switchover records these in advance, so their presence does not mean that they ran. */
  private static final Set<String> ROLLBACK_STEPS =
      Set.of(FailoverStep.RESTORE.name(), FailoverStep.RELEASE.name());

  static Progress ofOperation(JsonNode operation) {
    String operationId = text(operation, "id");
    String state = text(operation, "state");
    Stream<String> steps =
        operation
            .path("steps")
            .valueStream()
            .filter(
                step -> state.equals("ABANDONED") || !ROLLBACK_STEPS.contains(text(step, "step")))
            .map(step ->
                text(step, "node")
                    + ": "
                    + describe(step, "step", FailoverStep.values(), FailoverStep::description));
    return new Progress(
        ApiClient.path("operations", operationId),
        operationId,
        Stream.concat(steps, Stream.of(text(operation, "progress")).filter(it -> !it.isEmpty()))
            .toList(),
        "Status: "
            + label(operation, "state")
            + optionalLine("Result: ", text(operation, "outcome"))
            + (operation.hasNonNull("outage_ms")
                ? optionalLine("Measured outage: ", duration(operation, "outage_ms"))
                : optionalLine("Expected outage: ", duration(operation, "expected_outage_ms")))
            + (state.equals("AWAITS_APPROVAL")
                ? optionalLine(
                    "A second operator must approve it in the dashboard before ",
                    timestamp(operation, "approval/until"))
                : ""),
        switch (state) {
          case "COMPLETED" -> ExitStatus.OK;
          case "WAITING", "RUNNING", "AWAITS_APPROVAL" -> ExitStatus.PENDING;
          case "REFUSED", "DENIED" -> ExitStatus.REFUSED;
          default -> ExitStatus.FAILED;
        },
        state.equals("AWAITS_APPROVAL"),
        false);
  }

  static Progress ofMove(JsonNode report) {
    JsonNode move = report.path("move");
    String moveId = text(move, "id");
    return new Progress(
        ApiClient.path("moves", moveId),
        moveId,
        move.path("clusters")
            .valueStream()
            .map(item ->
                text(item, "cluster")
                    + ": "
                    + label(item, "state")
                    + (item.hasNonNull("said") ? " (" + text(item, "said") + ")" : ""))
            .toList(),
        "Status: %s, %d of %d clusters moved"
                .formatted(
                    label(move, "state"),
                    report.path("moved").asInt(),
                    move.path("clusters").size())
            + optionalLine("Longest outage: ", duration(report, "longest_ms")),
        switch (text(move, "state")) {
          case "DONE" -> ExitStatus.OK;
          case "MOVING", "HELD" -> ExitStatus.PENDING;
          default -> ExitStatus.FAILED;
        },
        text(move, "state").equals("HELD"),
        false);
  }

  static Progress ofJob(JsonNode job) {
    String jobId = text(job, "id");
    String cluster = text(job, "cluster");
    ExitStatus status =
        switch (text(job, "state")) {
          case "COMPLETED" -> ExitStatus.OK;
          case "RUNNING", "CANCELING" -> ExitStatus.PENDING;
          default -> ExitStatus.FAILED;
        };
    List<String> events = new ArrayList<>();
    JsonNode steps = job.path("steps");
    for (int i = 0; i < steps.size(); i++) {
      JsonNode step = steps.get(i);
      String state = text(step, "state");
      if (!state.equals("PENDING")) {
        events.add(
            "[%d/%d] %s: %s"
                    .formatted(i + 1, steps.size(), label(step, "state"), text(step, "description"))
                + (state.equals("FAILED")
                    ? optionalLine("", text(step, "output").indent(10).stripTrailing())
                    : ""));
      }
    }
    String detail = text(job, "detail");
    boolean repeatsStep =
        steps.valueStream().anyMatch(step -> detail.equals(text(step, "description") + "."));
    // The client that executes a step prints its activity itself.
    boolean fromClient =
        steps
            .valueStream()
            .anyMatch(step ->
                text(step, "action").equals("PATCH") && text(step, "state").equals("RUNNING"));
    if (status == ExitStatus.PENDING && !detail.isEmpty() && !repeatsStep && !fromClient) {
      events.add(detail);
    }
    return new Progress(
        ApiClient.path("clusters", cluster, "jobs", jobId),
        jobId + " --cluster " + cluster,
        events,
        "Status: "
            + label(job, "state")
            + optionalLine("", text(job, "detail"))
            + (text(job, "state").equals("FAILED")
                ? "\nFix the cause and run the command with --resume, or end the job with --cancel."
                : ""),
        status,
        false,
        steps.findValuesAsText("action").stream().anyMatch(it -> it.matches("PATCH|CHANGE_NODES")));
  }
}
