package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.describe;
import static org.failoverdashboard.client.commands.Fields.label;
import static org.failoverdashboard.client.commands.Fields.optionalLine;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.Table;
import org.failoverdashboard.core.api.Finding;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "readiness",
    description = {
      "Check whether clusters would survive the loss of their primary.",
      "Exits with 3 unless each cluster is ready or only monitored."
    })
final class ReadinessCommand extends ViewCommand {
  @Parameters(
      paramLabel = "CLUSTER",
      arity = "0..1",
      description = "Check this cluster now, and show its findings and fixes.")
  @Nullable String cluster;

  @Override
  JsonNode fetch(ApiClient api) {
    if (cluster == null) {
      return api.get("/readiness");
    }
    // Fresh checks connect to every node, which is too costly for each refresh.
    return watch
        ? api.get(ApiClient.path("clusters", cluster, "readiness"))
        : api.checkReadiness(cluster);
  }

  private List<JsonNode> selectedClusters(JsonNode view) {
    return cluster == null ? view.path("items").valueStream().toList() : List.of(view);
  }

  @Override
  String render(JsonNode view) {
    return cluster == null ? formatSummary(selectedClusters(view)) : describeCluster(view);
  }

  private static String formatSummary(List<JsonNode> clusters) {
    Table table = new Table("CLUSTER", "PROTECTION", "FINDINGS", "REASON");
    for (JsonNode readiness : clusters) {
      table.add(
          text(readiness, "cluster"),
          protection(readiness),
          Integer.toString(readiness.path("findings").size()),
          text(readiness, "verdict/reason"));
    }
    return table.orElse("No clusters found.");
  }

  /** Adds the verdict, and the fields that qualify it, to another view of the cluster. */
  static ObjectNode withVerdict(ObjectNode view, JsonNode readiness) {
    List.of("verdict", "needs_somebody", "unverified")
        .forEach(field -> view.set(field, readiness.get(field)));
    return view;
  }

  /** Names the verdict in the words of the pages. */
  static String protection(JsonNode item) {
    return switch (text(item, "verdict/state")) {
      case "READY" -> "ready for failover" + qualifier(item);
      case "NOT_READY" -> "not ready for failover";
      case "MONITOR_ONLY" -> "monitored only";
      case "UNCONFIRMED" -> "primary failure not confirmed";
      case "WAITING" -> "waiting for the primary to return";
      case "IN_PROGRESS" -> "role change in progress";
      default -> label(item, "verdict/state");
    };
  }

  private static String qualifier(JsonNode item) {
    if (item.path("needs_somebody").asBoolean()) {
      return ", with warnings";
    }
    return item.path("unverified").isEmpty() ? "" : ", not fully verified";
  }

  private static String formatPromotion(JsonNode item) {
    if (!item.path("verified").asBoolean()) {
      return "not verified";
    }
    if (!item.hasNonNull("promotion")) {
      return "not needed";
    }
    return text(item, "promotion").equals("ATTEMPTED")
        ? "attempted, may fail"
        : label(item, "promotion");
  }

  private static String formatCoverage(JsonNode view) {
    if (view.path("coverage").isEmpty()) {
      return "";
    }
    Table table = new Table("FAILURE", "PROMOTION", "CAN BE LOST", "OUTAGE", "LAST PROVED");
    StringBuilder details = new StringBuilder();
    for (JsonNode scenario : view.path("coverage")) {
      table.add(
          text(scenario, "failure"),
          formatPromotion(scenario),
          text(scenario, "data_loss"),
          text(scenario, "outage"),
          Fields.timestamp(scenario, "last_proved_at"));
      details.append(
          optionalLine("  " + text(scenario, "failure") + ": ", text(scenario, "recovery") + "."));
    }
    return "\n\n"
        + table
        + details
        + optionalLine("Last drill or switchover: ", Fields.timestamp(view, "last_drill_at"));
  }

  static String describeCluster(JsonNode view) {
    StringBuilder output = new StringBuilder(formatSummary(List.of(view)) + formatCoverage(view));
    output.append(optionalLine("", LagView.formatWalRemoval(view)));
    output.append(
        optionalLine(
            "",
            Fields.formatLines(
                "Retained WAL: ", view.path("wal_coverage"), it -> text(it, "summary"))));
    for (JsonNode finding : view.path("findings")) {
      String node = finding.hasNonNull("node") ? " on " + text(finding, "node") : "";
      String severity =
          describe(finding, "severity", Finding.Severity.values(), Finding.Severity::words);
      output.append(formatCheck(finding, node + " (" + severity + ")"));
    }
    view.path("unverified").forEach(check -> output.append(formatCheck(check, " (not verified)")));
    return output + formatSettings(view.path("settings"));
  }

  private static String formatSettings(JsonNode comparison) {
    if (!comparison.isObject()) {
      return "";
    }
    Table table = new Table("SETTING", "STANDBY", "VALUE", "ON THE PRIMARY", "IF PROMOTED");
    for (JsonNode it : comparison.path("differences")) {
      table.add(
          text(it, "name"),
          text(it, "node"),
          text(it, "value"),
          text(it, "primary_value"),
          text(it, "effect"));
    }
    return "\n\nSettings of %s, compared with %s:\n%s"
        .formatted(
            Fields.list(comparison, "compared"),
            text(comparison, "primary"),
            table.orElse("No differences."));
  }

  private static String formatCheck(JsonNode check, String qualifier) {
    return "\n\n"
        + text(check, "check")
        + qualifier
        + optionalLine("  ", text(check, "consequence"))
        + optionalLine("  Fix: ", text(check, "remedy"))
        + optionalLine("", text(check, "statement").indent(4).stripTrailing());
  }

  @Override
  ExitStatus status(JsonNode view) {
    return selectedClusters(view).stream()
            .allMatch(item -> Set.of("READY", "MONITOR_ONLY").contains(text(item, "verdict/state")))
        ? ExitStatus.OK
        : ExitStatus.REFUSED;
  }
}
