package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "events", description = "List the event log, newest first.")
final class EventsCommand extends ViewCommand {
  @Parameters(
      paramLabel = "CLUSTER",
      arity = "0..1",
      description = "List only this cluster's events.")
  @Nullable String cluster;

  @Option(
      names = "--incident",
      paramLabel = "ID",
      description = "List only the events of this incident or operation.")
  String correlation = "";

  @Option(
      names = "--type",
      paramLabel = "PREFIX",
      description = "List only these types, such as node or node.rejoin_failed.")
  String type = "";

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "The number of events. Default: 20.")
  int limit = 20;

  @Override
  JsonNode fetch(ApiClient api) {
    String eventsPath =
        PagedList.withParameter("/events", "stream", cluster == null ? "" : "cluster:" + cluster);
    return PagedList.read(
        api,
        PagedList.withParameter(eventsPath, "correlation", correlation),
        limit,
        event -> text(event, "type").startsWith(type));
  }

  @Override
  String render(JsonNode view) {
    Table table = new Table("TIME", "STREAM", "TYPE", "ACTOR", "MESSAGE");
    for (JsonNode event : view.path("items")) {
      table.add(
          timestamp(event, "at"),
          text(event, "stream"),
          text(event, "type"),
          text(event, "actor/name"),
          text(event, "reason"));
    }
    return table.orElse("No events.");
  }
}
