package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "resume",
    description = "Resume a paused cluster, and show any failover that this starts.")
final class ResumeCommand extends ChangeCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Override
  protected ExitStatus run(ClientSession session) {
    JsonNode preview =
        confirmFailover(
            session,
            ApiClient.path("clusters", cluster, "resume-preview"),
            "Resume " + cluster + " and fail over?");
    return apply(
        session,
        ApiClient.path("clusters", cluster),
        confirmation.bind(session, "resume", preview),
        JsonTrees.object(),
        "resume " + cluster);
  }
}
