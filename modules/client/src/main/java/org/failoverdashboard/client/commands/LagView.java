package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.duration;
import static org.failoverdashboard.client.commands.Fields.size;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.Table;

/** Formats the cause and forecast of a standby's lag. An earlier server reports neither. */
final class LagView {
  private LagView() {}

  /** Returns one line, or nothing if the node has no analysis. */
  static String formatSummary(JsonNode node) {
    JsonNode analysis = node.path("lag_analysis");
    return analysis.isObject()
        ? "%s is %s behind. Cause: %s. %s"
            .formatted(
                text(node, "name"),
                formatLag(node),
                text(analysis, "label"),
                text(analysis, "forecast"))
        : "";
  }

  /** Returns a block of lines, or nothing if the node has no analysis. */
  static String formatDetails(JsonNode node) {
    JsonNode analysis = node.path("lag_analysis");
    if (!analysis.isObject()) {
      return "";
    }
    Table table = new Table("Lag:", text(node, "name") + " is " + formatLag(node) + " behind.");
    table.add("Cause:", text(analysis, "label") + ". " + text(analysis, "summary"));
    if (node.hasNonNull("lag_stages")) {
      table.add(
          "Stages:",
          Stream.of("send", "write", "flush", "replay")
              .map(stage -> stage + " " + size(node.path("lag_stages"), stage + "_bytes"))
              .collect(Collectors.joining(", ")));
    }
    table.add("Forecast:", text(analysis, "forecast"));
    table.add("Remedy:", text(analysis, "remedy"));
    return table.toString();
  }

  /** Returns one further line for each standby whose WAL can be removed. */
  static String formatWalRemoval(JsonNode view) {
    return Fields.formatLines(
        "WAL removal: ", view.path("wal_removal"), item -> text(item, "summary"));
  }

  private static String formatLag(JsonNode node) {
    return duration(node, "lag_ms") + " (" + size(node, "lag_bytes") + ")";
  }
}
