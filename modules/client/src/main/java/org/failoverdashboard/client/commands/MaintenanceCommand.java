package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.OnOff;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "maintenance",
    description = {
      "Start or end the maintenance of a node.",
      "A node in maintenance is monitored, but not promoted, failed over or changed."
    })
final class MaintenanceCommand extends ChangeCommand {
  @Parameters(index = "0", paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Parameters(index = "1", paramLabel = "NODE", description = "The node's name.")
  String node = "";

  @Parameters(index = "2", paramLabel = "on|off", description = "Start or end the maintenance.")
  OnOff state = OnOff.ON;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "End it automatically, such as 2h or 2030-01-31T22:00Z.")
  @Nullable String until;

  @Override
  protected ExitStatus run(ClientSession session) {
    boolean enabled = state == OnOff.ON;
    if (!enabled && until != null) {
      throw ClientException.usage("--until cannot be combined with off.");
    }
    String endTime = TimeArguments.parseUntil(until, session.time().now());
    String resource = ApiClient.path("clusters", cluster, "nodes", node);
    String action = "maintenance";
    if (!enabled) {
      JsonNode preview =
          confirmFailover(
              session,
              resource + "/maintenance-preview?on=false",
              "End the maintenance of " + node + " and fail over?");
      action = confirmation.bind(session, action, preview);
    }
    return apply(
        session,
        resource,
        action,
        JsonTrees.object().put("on", enabled).put("until", endTime),
        enabled
            ? "put " + node + " in maintenance" + (endTime == null ? "" : " until " + endTime)
            : "end the maintenance of " + node);
  }
}
