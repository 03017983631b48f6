package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.formatLines;
import static org.failoverdashboard.client.commands.Fields.size;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "list",
    description = "List the clusters with their primary, lag and failover readiness.")
final class ListCommand extends ViewCommand {
  @Parameters(paramLabel = "CLUSTER", description = "List only these clusters.")
  List<String> names = new ArrayList<>();

  @Option(names = "--tag", paramLabel = "TAG", description = "List only clusters with this tag.")
  @Nullable String tag;

  @Override
  JsonNode fetch(ApiClient api) {
    JsonNode status = api.get("/status");
    Map<String, JsonNode> verdicts = new HashMap<>();
    api.get("/readiness").path("items").forEach(item -> verdicts.put(text(item, "cluster"), item));
    for (String clusterName : names) {
      if (!verdicts.containsKey(clusterName)) {
        throw ClientException.failed("There is no cluster called " + clusterName + ".");
      }
    }
    ObjectNode view = JsonTrees.object();
    ArrayNode clusters = view.putArray("clusters");
    for (JsonNode cluster : status.path("clusters")) {
      if (isSelected(cluster)) {
        clusters.add(
            ReadinessCommand.withVerdict(
                (ObjectNode) cluster,
                verdicts.getOrDefault(text(cluster, "name"), JsonTrees.object())));
      }
    }
    return view.set("degraded", status.get("degraded"));
  }

  private boolean isSelected(JsonNode cluster) {
    return (names.isEmpty() || names.contains(text(cluster, "name")))
        && (tag == null
            || cluster
                .path("tags")
                .valueStream()
                .anyMatch(tagValue -> tagValue.asText().equals(tag)));
  }

  @Override
  String render(JsonNode view) {
    Table table =
        new Table("CLUSTER", "SERVICE", "PRIMARY", "REGION", "STREAMING", "MAX LAG", "PROTECTION");
    for (JsonNode cluster : view.path("clusters")) {
      String primary = text(cluster, "primary");
      String region = "";
      List<JsonNode> standbys = new ArrayList<>();
      for (JsonNode node : cluster.path("nodes")) {
        if (text(node, "name").equals(primary)) {
          region = text(node, "region");
        } else {
          standbys.add(node);
        }
      }
      long streamingCount =
          standbys.stream()
              .filter(node -> Set.of("STREAMING", "LAGGING").contains(text(node, "state")))
              .count();
      String maxLag =
          standbys.stream()
              .max(Comparator.comparingLong(node -> node.path("lag_bytes").asLong(-1)))
              .map(node -> size(node, "lag_bytes"))
              .orElse("");
      table.add(
          text(cluster, "name"),
          Fields.service(cluster),
          primary,
          region,
          streamingCount + "/" + standbys.size(),
          maxLag,
          ReadinessCommand.protection(cluster)
              + (cluster.path("paused").asBoolean() ? " (paused)" : ""));
    }
    StringBuilder output = new StringBuilder(table.orElse("No clusters found."));
    for (JsonNode cluster : view.path("clusters")) {
      output.append(
          formatLines(text(cluster, "name") + ": ", cluster.path("nodes"), LagView::formatSummary));
    }
    view.path("clusters")
        .valueStream()
        .map(Fields::degradation)
        .distinct()
        .forEach(it -> output.append(Fields.optionalLine("Warning: ", it)));
    return output + formatLines("Warning: ", view.path("degraded"), part -> text(part, "reason"));
  }
}
