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
    confirmPreview(session);
    return apply(
        session,
        ApiClient.path("clusters", cluster),
        "resume",
        JsonTrees.object(),
        "resume " + cluster);
  }

  /** Asks only on a terminal, so that scripts need no {@code --yes}. */
  private void confirmPreview(ClientSession session) {
    JsonNode preview = session.api().get(ApiClient.path("clusters", cluster, "resume-preview"));
    session.terminal().printError(preview.path("summary").asText());
    if (preview.path("fails_over").asBoolean()
        && !confirmation.dryRun
        && session.terminal().interactive()) {
      confirmation.require(session, "Resume " + cluster + " and fail over?");
    }
  }
}
