package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.duration;
import static org.failoverdashboard.client.commands.Fields.label;
import static org.failoverdashboard.client.commands.Fields.loss;
import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "history",
    description = "List failovers, switchovers and other incidents, newest first.")
final class HistoryCommand extends ViewCommand {
  @Parameters(
      paramLabel = "CLUSTER",
      arity = "0..1",
      description = "List only this cluster's incidents.")
  @Nullable String cluster;

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "The number of incidents. Default: 20.")
  int limit = 20;

  @Override
  JsonNode fetch(ApiClient api) {
    JsonNode incidentPage =
        PagedList.read(
            api,
            "/incidents",
            limit,
            item -> cluster == null || cluster.equals(text(item, "cluster")));
    if (incidentPage.path("items").isEmpty() && cluster != null) {
      // Fails for a misspelled name.
      api.get(ApiClient.path("clusters", cluster));
    }
    return incidentPage;
  }

  @Override
  String render(JsonNode view) {
    Table table =
        new Table("STARTED", "CLUSTER", "KIND", "STATE", "FROM", "TO", "OUTAGE", "DATA LOSS", "ID");
    for (JsonNode incident : view.path("items")) {
      table.add(
          timestamp(incident, "started_at"),
          text(incident, "cluster"),
          label(incident, "kind"),
          Fields.incidentState(incident),
          text(incident, "old_primary"),
          text(incident, "new_primary"),
          duration(
              incident, incident.hasNonNull("client_outage_ms") ? "client_outage_ms" : "rto_ms"),
          loss(incident, "rpo_bytes"),
          text(incident, "id"));
    }
    return table.orElse("No incidents.");
  }
}
