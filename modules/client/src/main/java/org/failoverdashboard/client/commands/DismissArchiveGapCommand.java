package org.failoverdashboard.client.commands;

import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "dismiss-gap", description = "Dismiss a possible gap in the WAL archive.")
final class DismissArchiveGapCommand extends ChangeCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Override
  protected ExitStatus run(ClientSession session) {
    return apply(
        session,
        ApiClient.path("clusters", cluster),
        "archive-gap/dismiss",
        JsonTrees.object(),
        "dismiss the archive gap of " + cluster);
  }
}
