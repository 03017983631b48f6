package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.core.api.DecisionOutcome;
import picocli.CommandLine.Parameters;

/** A planned command that changes a cluster's primary or its settings. */
abstract class OperationCommand extends PlannedCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  private final String action;
  private final DecisionOutcome expected;

  OperationCommand(String action, DecisionOutcome expected) {
    this.action = action;
    this.expected = expected;
  }

  @Override
  final String path() {
    return ApiClient.path("clusters", cluster, action);
  }

  @Override
  final Plan plan(JsonNode preview) {
    return Plan.ofDecision(preview, expected);
  }

  @Override
  ExitStatus start(ClientSession session, ObjectNode request, JsonNode preview) {

    return follower.followNew(
        session,
        submit(session, path(), request, preview).path("operation"),
        Progress::ofOperation);
  }
}
