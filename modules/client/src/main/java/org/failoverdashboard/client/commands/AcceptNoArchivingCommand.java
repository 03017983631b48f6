package org.failoverdashboard.client.commands;

import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "accept-no-archiving",
    description = "Accept that a cluster no longer archives WAL.")
final class AcceptNoArchivingCommand extends ChangeCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Override
  protected ExitStatus run(ClientSession session) {
    return apply(
        session,
        ApiClient.path("clusters", cluster),
        "accept-no-archiving",
        JsonTrees.object(),
        "accept that " + cluster + " no longer archives WAL");
  }
}
