package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.describe;
import static org.failoverdashboard.client.commands.Fields.label;
import static org.failoverdashboard.client.commands.Fields.line;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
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
    // Fresh checks connect to every node, which is too costly for each refresh.
    return api.get(
        cluster == null
            ? "/readiness"
            : ApiClient.path("clusters", cluster, "readiness") + "?now=" + !watch);
  }

  private List<JsonNode> clusters(JsonNode view) {
    return cluster == null ? view.path("items").valueStream().toList() : List.of(view);
  }

  @Override
  String render(JsonNode view) {
    Table table = new Table("CLUSTER", "FAILOVER", "FINDINGS", "REASON");
    for (JsonNode item : clusters(view)) {
      table.add(
          text(item, "cluster"),
          label(item, "verdict/state"),
          Integer.toString(item.path("findings").size()),
          text(item, "verdict/reason"));
    }
    StringBuilder output = new StringBuilder(table.orElse("No clusters found."));
    for (JsonNode finding : view.path("findings")) {
      output
          .append(
              "\n\n%s%s (%s)"
                  .formatted(
                      text(finding, "check"),
                      finding.hasNonNull("node") ? " on " + text(finding, "node") : "",
                      describe(
                          finding, "severity", Finding.Severity.values(), Finding.Severity::words)))
          .append(line("  ", text(finding, "consequence")))
          .append(line("  Fix: ", text(finding, "remedy")))
          .append(line("", text(finding, "statement").indent(4).stripTrailing()));
    }
    return output.toString();
  }

  @Override
  ExitStatus status(JsonNode view) {
    return clusters(view).stream()
            .allMatch(item -> Set.of("READY", "MONITOR_ONLY").contains(text(item, "verdict/state")))
        ? ExitStatus.OK
        : ExitStatus.REFUSED;
  }
}
