package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.duration;
import static org.failoverdashboard.client.commands.Fields.formatLines;
import static org.failoverdashboard.client.commands.Fields.list;
import static org.failoverdashboard.client.commands.Fields.loss;
import static org.failoverdashboard.client.commands.Fields.optionalLine;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import org.failoverdashboard.client.Table;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.readiness.SwitchoverChecks;

/**
 * The server's dry run of an operation.
 *
 * @param allowed whether the operation can start
 */
record Plan(String description, boolean allowed) {

  /**
   * @param expected the outcome that lets the operation start
   */
  static Plan ofDecision(JsonNode decision, DecisionOutcome expected) {
    boolean allowed =
        text(decision, "outcome").equals(expected.name()) && decision.path("obstacles").isEmpty();
    StringBuilder output = new StringBuilder();
    Table candidateTable = new Table("CANDIDATE", "REGION", "TL", "LSN", "SYNC", "BLOCKED BY");
    for (JsonNode node : decision.path("candidates")) {
      candidateTable.add(
          text(node, "node"),
          text(node, "region"),
          text(node, "timeline"),
          text(node, "position"),
          node.path("synchronous").asBoolean() ? "yes" : "no",
          text(node, "blocked_by"));
    }
    output.append(candidateTable.orElse("")).append('\n');
    if (decision.path("obstacles").isEmpty()) {
      output.append(optionalLine(allowed ? "Plan: " : "Blocked: ", text(decision, "reason")));
    }
    if (allowed) {
      output.append(optionalLine("New primary: ", text(decision, "would_promote")));
    }
    output.append(optionalLine("Expected outage: ", duration(decision, "expected_outage_ms")));
    output.append(optionalLine("Data loss: ", text(decision, "loss")));
    output.append(
        formatLines("Overridden: ", decision.path("lifted"), veto -> text(veto, "reason")));
    for (JsonNode obstacle : decision.path("obstacles")) {
      output
          .append(optionalLine("Blocked: ", text(obstacle, "reason")))
          .append(optionalLine("  Fix: ", text(obstacle, "remedy")))
          .append(optionalLine("  To proceed anyway: ", overrideOption(text(obstacle, "lift"))))
          .append(optionalLine("  Risk: ", text(obstacle, "risk")));
    }
    return new Plan(output.toString().strip(), allowed);
  }

  private static String overrideOption(String id) {
    if (id.equals(SwitchoverChecks.LOGICAL_SLOT_LOSS.id())) {
      return SwitchoverOverrides.SLOT_LOSS_OPTION;
    }
    return id.isEmpty() ? "" : "--override " + id;
  }

  /**
   * A move can always start: it closes or opens the region, and a blocked cluster may become
   * movable.
   */
  static Plan ofMove(JsonNode preview) {
    Table table = new Table("CLUSTER", "FROM", "TO", "REGION", "OUTAGE", "DATA LOSS", "BLOCKED BY");
    for (JsonNode clusterPreview : preview.path("clusters")) {
      table.add(
          text(clusterPreview, "cluster"),
          text(clusterPreview, "from"),
          text(clusterPreview, "target"),
          text(clusterPreview, "target_region"),
          duration(clusterPreview, "estimate/duration_ms"),
          loss(clusterPreview, "bytes_at_risk"),
          text(clusterPreview, "blocked_by"));
    }
    return new Plan(
        table.orElse("No primary needs to move.")
            + optionalLine(
                "Warning: no standby remains outside the closed regions for ",
                list(preview, "without_standby"))
            + optionalLine(
                "Warning: turning the region off would block commits in ",
                list(preview, "writes_wait")),
        true);
  }

  static Plan ofJob(JsonNode preview) {
    StringBuilder output = new StringBuilder();
    int stepNumber = 1;
    for (JsonNode step : preview.path("steps")) {
      output.append(optionalLine(stepNumber++ + ". ", text(step, "description")));
    }
    output.append(formatLines("Warning: ", preview.path("warnings"), JsonNode::asText));
    output.append(formatLines("Blocked: ", preview.path("blockers"), JsonNode::asText));
    return new Plan(output.toString().strip(), preview.path("blockers").isEmpty());
  }
}
