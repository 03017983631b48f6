package org.failoverdashboard.client.commands;

import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "rejoin", description = "Retry a node's failed rejoin now.")
final class RetryRejoinCommand extends ChangeCommand {
  @Parameters(index = "0", paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Parameters(index = "1", paramLabel = "NODE", description = "The node's name.")
  String node = "";

  @Override
  protected ExitStatus run(ClientSession session) {
    return apply(
        session,
        ApiClient.path("clusters", cluster, "nodes", node),
        "rejoin",
        JsonTrees.object(),
        "request a retry of the rejoin of " + node);
  }
}
