package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.formatLines;
import static org.failoverdashboard.client.commands.Fields.loss;
import static org.failoverdashboard.client.commands.Fields.optionalLine;
import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.StringJoiner;
import org.failoverdashboard.client.Table;

/** Formats an incident and its lost-transactions reports. */
final class LostTransactionsView {
  private LostTransactionsView() {}

  /**
   * @param limit the number of transactions to list for each report
   */
  static String render(JsonNode view, int limit) {
    JsonNode incident = view.path("incident");
    Table summaryTable = new Table("Incident:", text(incident, "id"));
    summaryTable.add("Cluster:", text(incident, "cluster"));
    summaryTable.add("Kind:", Fields.incidentKind(incident));
    summaryTable.add("Started:", timestamp(incident, "started_at"));
    summaryTable.add("State:", Fields.incidentState(incident));
    summaryTable.add("Data loss:", loss(incident, "rpo_bytes"));
    if (incident.hasNonNull("loss_review")) {
      summaryTable.add(
          "Reviewed:",
          "%s by %s: %s"
              .formatted(
                  timestamp(incident, "loss_review/at"),
                  text(incident, "loss_review/by/name"),
                  text(incident, "loss_review/note")));
    }
    StringJoiner reports =
        new StringJoiner("\n\n")
            .setEmptyValue(
                "No report is available. It is created when rejoin.sh finds diverged WAL on the former primary.");
    view.path("items").forEach(report -> reports.add(renderReport(report, limit)));
    return summaryTable + "\n\n" + reports;
  }

  private static String renderReport(JsonNode report, int limit) {
    Table tables = new Table("TABLE", "INSERTS", "UPDATES", "DELETES", "SAVED ROWS", "ID");
    for (JsonNode table : report.path("tables")) {
      tables.add(
          text(table, "table"),
          text(table, "inserts"),
          text(table, "updates"),
          text(table, "deletes"),
          text(table, "rows"),
          text(table, "id"));
    }
    Table transactionTable = new Table("COMMITTED", "XID", "TABLES");
    report
        .path("transactions")
        .valueStream()
        .limit(limit)
        .forEach(item ->
            transactionTable.add(
                timestamp(item, "committed_at"),
                text(item, "xid"),
                String.join(", ", item.findValuesAsText("table"))));
    return "%s on %s after %s."
            .formatted(text(report, "summary"), text(report, "node"), text(report, "diverged_at"))
        + optionalLine("Saved on its host in ", text(report, "saved/directory"))
        + optionalLine("\n", tables.orElse(""))
        + optionalLine("\n", transactionTable.orElse(""))
        + (report.path("transactions").size() > limit ? "\nRaise --limit to list more." : "")
        + optionalLine("", formatLines("Note: ", report.path("limitations"), JsonNode::asText));
  }
}
