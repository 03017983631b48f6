package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Collectors;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.Table;
import org.failoverdashboard.client.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "status",
    description = {
      "Show the health of Failover Dashboard and its dependencies.",
      "Needs no API key. Without a terminal, the default output is JSON."
    })
final class StatusCommand extends ViewCommand {
  @Option(names = "--check", description = "Exit with 3 unless the status is UP.")
  boolean check;

  /** Existing scripts parse this output. */
  @Override
  protected boolean defaultsToJson(Terminal terminal) {
    return !terminal.interactive();
  }

  @Override
  JsonNode fetch(ApiClient api) {
    return api.health();
  }

  @Override
  String render(JsonNode view) {
    Table table = new Table("CHECK", "STATUS", "DETAILS");
    for (JsonNode check : view.path("checks")) {
      table.add(
          text(check, "name"),
          text(check, "status"),
          check
              .path("data")
              .propertyStream()
              .map(entry -> entry.getKey() + ": " + entry.getValue().asText())
              .collect(Collectors.joining(", ")));
    }
    return "Failover Dashboard is " + text(view, "status") + ".\n\n" + table;
  }

  @Override
  ExitStatus status(JsonNode view) {
    return check && !text(view, "status").equals("UP") ? ExitStatus.REFUSED : ExitStatus.OK;
  }
}
