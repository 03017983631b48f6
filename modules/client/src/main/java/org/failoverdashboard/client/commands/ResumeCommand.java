package org.failoverdashboard.client.commands;

import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "resume", description = "Resume a paused cluster.")
final class ResumeCommand extends ChangeCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Override
  protected ExitStatus run(ClientSession session) {
    return apply(
        session,
        ApiClient.path("clusters", cluster),
        "resume",
        JsonTrees.object(),
        "resume " + cluster);
  }
}
