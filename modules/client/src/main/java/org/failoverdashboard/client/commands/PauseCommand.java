package org.failoverdashboard.client.commands;

import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "pause",
    description = "Pause all actions on a cluster, including failover. Monitoring continues.")
final class PauseCommand extends ChangeCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Resume automatically, such as 2h or 2030-01-31T22:00Z.")
  @Nullable String until;

  @Override
  protected ExitStatus run(ClientSession session) {
    String endTime = TimeArguments.parseUntil(until, session.time().now());
    return apply(
        session,
        ApiClient.path("clusters", cluster),
        "pause",
        JsonTrees.object().put("until", endTime),
        "pause " + cluster + " until " + (endTime == null ? "it is resumed" : endTime));
  }
}
