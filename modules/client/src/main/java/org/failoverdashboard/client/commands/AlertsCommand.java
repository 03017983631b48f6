package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.label;
import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "alerts",
    description = "List or acknowledge alerts.",
    subcommands = AlertsCommand.Acknowledge.class)
final class AlertsCommand extends ViewCommand {
  @Option(names = "--all", description = "Include recently resolved alerts.")
  boolean all;

  @Override
  JsonNode fetch(ApiClient api) {
    ObjectNode alertsResponse = (ObjectNode) api.get("/alerts");
    return all ? alertsResponse : alertsResponse.without("ended");
  }

  @Override
  String render(JsonNode view) {
    Table table = new Table("ID", "OPENED", "SEVERITY", "STATE", "CLUSTER", "SUMMARY");
    view.path("open")
        .forEach(alert ->
            addRow(table, alert, alert.hasNonNull("acknowledged") ? "acknowledged" : "open"));
    view.path("ended")
        .forEach(alert ->
            addRow(
                table,
                alert,
                alert.at("/outcome/recovered").asBoolean(true) ? "resolved" : "closed"));
    return table.orElse("No open alerts.");
  }

  private static void addRow(Table table, JsonNode alert, String state) {
    table.add(
        text(alert, "id"),
        timestamp(alert, "opened_at"),
        label(alert, "severity"),
        state,
        text(alert, "cluster"),
        text(alert, "description"));
  }

  @Command(name = "acknowledge", description = "Acknowledge an open alert.")
  static final class Acknowledge extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The alert's ID.")
    String id = "";

    @Option(
        names = {"-r", "--reason"},
        paramLabel = "TEXT",
        required = true,
        description = "A note for other operators. Required.")
    String reason = "";

    @Override
    protected ExitStatus run(ClientSession session) {
      JsonNode alert =
          session
              .api()
              .post(
                  ApiClient.path("alerts", id, "acknowledge"),
                  JsonTrees.object().put("reason", reason));
      session.printResult(alert, "Acknowledged: " + text(alert, "summary"));
      return ExitStatus.OK;
    }
  }
}
