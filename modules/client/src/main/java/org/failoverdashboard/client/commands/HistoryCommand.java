package org.failoverdashboard.client.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.failoverdashboard.client.commands.Fields.duration;
import static org.failoverdashboard.client.commands.Fields.label;
import static org.failoverdashboard.client.commands.Fields.loss;
import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "history",
    description = "List failovers, switchovers and other incidents, newest first.")
final class HistoryCommand extends ViewCommand {
  private static final int PAGE_SIZE = 200;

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
    if (limit < 1) {
      throw ClientException.usage("--limit must be at least 1.");
    }
    ObjectNode view = JsonTrees.object();
    ArrayNode items = view.putArray("items");
    String cursor = "";
    do {
      JsonNode page =
          api.get(
              "/incidents?limit="
                  + PAGE_SIZE
                  + (cursor.isEmpty() ? "" : "&cursor=" + URLEncoder.encode(cursor, UTF_8)));
      page.path("items")
          .valueStream()
          .filter(item -> cluster == null || cluster.equals(text(item, "cluster")))
          .limit(limit - items.size())
          .forEach(items::add);
      cursor = text(page, "next_cursor");
    } while (items.size() < limit && !cursor.isEmpty());
    if (items.isEmpty() && cluster != null) {
      // Fails for a misspelled name.
      api.get(ApiClient.path("clusters", cluster));
    }
    return view;
  }

  @Override
  String render(JsonNode view) {
    Table table =
        new Table("STARTED", "CLUSTER", "KIND", "STATE", "FROM", "TO", "OUTAGE", "DATA LOSS", "ID");
    for (JsonNode item : view.path("items")) {
      table.add(
          timestamp(item, "started_at"),
          text(item, "cluster"),
          label(item, "kind"),
          label(item, "state"),
          text(item, "old_primary"),
          text(item, "new_primary"),
          duration(item, "rto_ms"),
          loss(item, "rpo_bytes"),
          text(item, "id"));
    }
    return table.orElse("No incidents.");
  }
}
