package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.formatLines;
import static org.failoverdashboard.client.commands.Fields.label;
import static org.failoverdashboard.client.commands.Fields.optionalLine;
import static org.failoverdashboard.client.commands.Fields.size;
import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ApiException;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "show",
    description = "Show a cluster's nodes, lag causes, running job, versions and pending restarts.")
final class ShowCommand extends ViewCommand {
  @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
  String cluster = "";

  @Override
  JsonNode fetch(ApiClient api) {
    String clusterPath = ApiClient.path("clusters", cluster);
    ObjectNode view = (ObjectNode) api.get(clusterPath + "/status");
    ArrayNode warnings = view.putArray("warnings");
    Function<String, JsonNode> details =
        resource -> {
          try {
            return api.get(resource);
          } catch (ApiException e) {
            // The nodes must remain visible during an outage of the control database.
            warnings.add("Cannot read " + resource + ": " + e.getMessage());
            return JsonTrees.object();
          }
        };
    JsonNode readiness = details.apply(clusterPath + "/readiness");
    ReadinessCommand.withVerdict(view, readiness).set("wal_removal", readiness.get("wal_removal"));
    addToNodes(view, details.apply(clusterPath).path("nodes"), "name", List.of("host", "port"));
    addToNodes(
        view,
        details.apply(clusterPath + "/versions").path("items"),
        "node",
        List.of("version", "pending_restart"));
    view.set("job", currentJob(details.apply(clusterPath + "/jobs").path("items")));
    return view.set(
        "scheduled_switchover",
        SwitchoverCommand.findScheduled(details.apply("/scheduled-switchovers"), cluster)
            .orElse(null));
  }

  /** Returns the running job, or else the newest one if it failed. */
  private static @Nullable JsonNode currentJob(JsonNode jobs) {
    return jobs.valueStream()
        .filter(job -> Set.of("RUNNING", "CANCELING").contains(text(job, "state")))
        .findFirst()
        .orElse(text(jobs, "0/state").equals("FAILED") ? jobs.get(0) : null);
  }

  private static void addGate(Table summary, JsonNode gate) {
    summary.add(
        "Lease gate:",
        switch (text(gate, "state")) {
          case "CONFIRMING" -> "confirms commits";
          case "AT_LIMIT" -> "at its limit, so commits wait for a distant standby";
          case "ABSENT" ->
              "absent, so commits wait for a distant standby: "
                  + gate.path("reason").asText("see failover readiness and the instance's log");
          default -> label(gate, "state");
        });
    summary.add(
        "Exposure:",
        (gate.hasNonNull("exposure_bytes") ? size(gate, "exposure_bytes") : "unknown")
            + (gate.hasNonNull("exposure_ms")
                ? " (" + Fields.duration(gate, "exposure_ms") + ")"
                : "")
            + ", limit "
            + size(gate, "limit_bytes"));
    summary.add(
        "Gate wait:",
        (gate.hasNonNull("commit_wait_ms")
                ? Math.round(gate.path("commit_wait_ms").asDouble() * 10) / 10.0
                    + " ms per commit, "
                : "")
            + "commits slowed for "
            + Fields.duration(gate, "slowed_ms")
            + " in total");
  }

  private static void addJob(Table summary, JsonNode job) {
    JsonNode steps = job.path("steps");
    summary.add(
        "Job:",
        "%s %s, %d of %d steps completed: %s"
            .formatted(
                label(job, "kind"),
                label(job, "state"),
                steps.valueStream().filter(step -> text(step, "state").equals("COMPLETED")).count(),
                steps.size(),
                text(job, "detail")));
    JsonNode copy = job.path("copy");
    if (copy.isObject()) {
      summary.add(
          "Copied:",
          size(copy, "bytes_done")
              + (copy.hasNonNull("bytes_total") ? " of " + size(copy, "bytes_total") : ""));
    }
    summary.add("Details:", Cli.name() + " wait " + Progress.ofJob(job).waitArguments());
  }

  private static void addToNodes(
      JsonNode view, JsonNode details, String nameField, List<String> fields) {
    for (JsonNode node : view.path("nodes")) {
      for (JsonNode detail : details) {
        if (text(detail, nameField).equals(text(node, "name"))) {
          fields.forEach(field -> ((ObjectNode) node).set(field, detail.get(field)));
        }
      }
    }
  }

  @Override
  String render(JsonNode view) {
    Table nodeTable =
        new Table("NODE", "ADDRESS", "REGION", "STATE", "SYNC", "TL", "LSN", "LAG", "VERSION");
    StringBuilder notes = new StringBuilder();
    for (JsonNode node : view.path("nodes")) {
      String nodeName = text(node, "name");
      nodeTable.add(
          nodeName,
          node.has("host") ? text(node, "host") + ":" + node.path("port").asInt(5432) : "",
          text(node, "region"),
          label(node, "state"),
          text(node, "sync_state"),
          text(node, "timeline"),
          text(node, "position"),
          size(node, "lag_bytes"),
          text(node, "version"));
      if (!Set.of("PRIMARY", "STREAMING").contains(text(node, "state"))) {
        notes.append(optionalLine(nodeName + ": ", text(node, "detail")));
      }
      notes.append(
          optionalLine(
              nodeName + " has a pending restart for ",
              String.join(", ", node.path("pending_restart").findValuesAsText("name"))));
      notes.append(optionalLine(nodeName + " has a simulated fault: ", text(node, "simulated")));
    }
    notes.append(
        optionalLine(
            "A switchover is scheduled for ", timestamp(view, "scheduled_switchover/begins_at")));
    notes.append(optionalLine("  Blocked: ", text(view, "scheduled_switchover/obstacle")));
    notes.append(formatLines("Warning: ", view.path("warnings"), JsonNode::asText));
    Table summary =
        new Table(
            "Cluster:",
            cluster
                + " (term "
                + text(view, "term")
                + (view.path("paused").asBoolean() ? ", paused)" : ")"));
    summary.add("Service:", Fields.service(view) + ": " + text(view, "diagnosis/evidence"));
    if (view.hasNonNull("degradation")) {
      summary.add("Network:", Fields.degradation(view));
    }
    summary.add(
        "Protection:",
        view.hasNonNull("verdict")
            ? ReadinessCommand.protection(view) + ": " + text(view, "verdict/reason")
            : "");
    if (view.hasNonNull("gate")) {
      addGate(summary, view.path("gate"));
    }
    if (view.hasNonNull("job")) {
      addJob(summary, view.path("job"));
    }
    return summary
        + "\n\n"
        + nodeTable
        + optionalLine("", notes.toString())
        + formatLines("\n", view.path("nodes"), LagView::formatDetails)
        + optionalLine("", LagView.formatWalRemoval(view));
  }
}
