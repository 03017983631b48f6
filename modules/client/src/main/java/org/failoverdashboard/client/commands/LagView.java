package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.duration;
import static org.failoverdashboard.client.commands.Fields.size;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.Table;

/** Formats the cause and forecast of a standby's lag. */
final class LagView {
  private LagView() {}

  /** Returns one line, or nothing if the node has no analysis. */
  static String formatSummary(JsonNode node) {
    JsonNode lagAnalysis = node.path("lag_analysis");
    return lagAnalysis.isObject()
        ? "%s is %s behind. Cause: %s. %s"
            .formatted(
                text(node, "name"),
                formatLag(node),
                text(lagAnalysis, "label"),
                text(lagAnalysis, "forecast"))
        : "";
  }

  /** Returns a block of lines, or nothing if the node has no analysis. */
  static String formatDetails(JsonNode node) {
    JsonNode lagAnalysis = node.path("lag_analysis");
    if (!lagAnalysis.isObject()) {
      return "";
    }
    Table table = new Table("Lag:", text(node, "name") + " is " + formatLag(node) + " behind.");
    table.add("Cause:", text(lagAnalysis, "label") + ". " + text(lagAnalysis, "summary"));
    if (node.hasNonNull("lag_stages")) {
      table.add(
          "Stages:",
          Stream.of("send", "write", "flush", "replay")
              .map(stage -> stage + " " + size(node.path("lag_stages"), stage + "_bytes"))
              .collect(Collectors.joining(", ")));
    }
    table.add("Forecast:", text(lagAnalysis, "forecast"));
    table.add("Remedy:", text(lagAnalysis, "remedy"));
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
