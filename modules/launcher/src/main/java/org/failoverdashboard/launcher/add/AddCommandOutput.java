package org.failoverdashboard.launcher.add;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Condition;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.readiness.PromotionChecks;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;

/** Formats API responses as terminal output for {@code ./failover add}. */
final class AddCommandOutput {

  private static final Set<String> PRIMARY_FAILURE_KINDS =
      Set.of(Diagnosis.Kind.PRIMARY_DEAD.name(), Diagnosis.Kind.PRIMARY_UNREACHABLE.name());

  private AddCommandOutput() {}

  static String describeDiscovery(JsonNode response) {
    JsonNode cluster = response.path("cluster");
    StringJoiner lines = new StringJoiner("\n");
    lines.add("Found the cluster " + cluster.path("name").asText() + ":");
    for (JsonNode node : cluster.path("nodes")) {
      lines.add(
          "  %-24s %-8s %s  %s"
              .formatted(
                  node.path("name").asText(),
                  node.path("role").asText(),
                  formatAddress(node),
                  node.path("region").asText("")));
    }
    response.path("notes").forEach(note -> lines.add("- " + note.asText()));
    return lines.toString();
  }

  private static String formatAddress(JsonNode node) {
    return "%s:%d".formatted(node.path("host").asText(), node.path("port").asInt());
  }

  static String restoredSettings(JsonNode response) {
    StringJoiner lines = new StringJoiner("\n").setEmptyValue("There were no settings to restore.");
    response.path("changes").forEach(change -> lines.add("- " + change.asText()));
    return lines.toString();
  }

  static String setupInstructions(JsonNode setup) {
    return """
    One-time server setup. On a managed service, only create a login role and grant it pg_monitor.
    Otherwise run this in psql on the primary, as a superuser:

    %s
    Run this in a shell on every server, as the user postgres. It adds this machine to
    pg_hba.conf and reloads. Use host instead of hostssl on a server without TLS:

      %s\
    """
        .formatted(setup.path("sql").asText().indent(2), setup.path("command").asText());
  }

  /** Reports a failed primary, in which case readiness is not checked. */
  static Optional<String> describePrimaryFailure(String cluster, JsonNode status) {
    JsonNode diagnosis = status.path("diagnosis");
    return PRIMARY_FAILURE_KINDS.contains(diagnosis.path("kind").asText())
        ? Optional.of(
            "%s has lost its primary: %s. See the cluster page for the failover status and your options."
                .formatted(cluster, diagnosis.path("evidence").asText()))
        : Optional.empty();
  }

  /**
   * @param explanation the decision that a primary failure would cause now
   */
  static String describeReadiness(
      String cluster, JsonNode readiness, JsonNode explanation, ServerArgument serverArgument) {
    if (readiness.path("ready").isNull()) {
      return cluster
          + " is monitored, but its readiness has not been checked yet. Run this again in"
          + " a minute.";
    }
    StringJoiner paragraphs = new StringJoiner("\n\n");
    readiness.path("findings").forEach(finding -> paragraphs.add(formatFinding(finding)));
    for (JsonNode check : readiness.path("unverified")) {
      paragraphs.add(
          "* not verified: %s\n  %s"
              .formatted(check.path("consequence").asText(), check.path("remedy").asText()));
    }
    return paragraphs.add(conclusion(cluster, readiness, explanation, serverArgument)).toString();
  }

  /** Returns the server lines of the HAProxy section among the cluster's connection settings. */
  static String haproxyLines(JsonNode clients) {
    return "\nUse these HAProxy lines to route clients to the primary:\n\n"
        + clients.path("settings").findValuesAsText("text").stream()
            .flatMap(String::lines)
            .filter(line -> line.startsWith("  server "))
            .map(line -> line + "\n")
            .collect(Collectors.joining())
        + "\n'failover haproxy' prints a complete configuration.\n";
  }

  private static String conclusion(
      String cluster, JsonNode readiness, JsonNode explanation, ServerArgument serverArgument) {
    if (readiness.path("ready").asBoolean()) {
      return cluster + describeReadyState(explanation);
    }
    // A newer instance can report a check that this command does not know.
    List<Optional<Condition>> blockingChecks =
        readiness
            .path("findings")
            .valueStream()
            .filter(finding -> severity(finding).forbidsFailover())
            .map(finding -> ReadinessTable.find(finding.path("check").asText()))
            .toList();
    // The verdict can be newer than the findings.
    if (blockingChecks.isEmpty()) {
      return cluster + " is not ready for failover: " + readiness.at("/verdict/reason").asText();
    }
    return blockingChecks.equals(List.of(Optional.of(PromotionChecks.AUTOMATIC_FAILOVER_OFF)))
        ? cluster
            + " is monitored. To enable automatic failover, run: ./failover add "
            + serverArgument
            + " --automatic on"
        : cluster
            + " is monitored, but would not fail over automatically. Fix the blocking"
            + " problems listed above, then run this again."
            + (blockingChecks.contains(Optional.of(PromotionChecks.LOSS_NOT_ALLOWED))
                ? dataLossPolicyPrompt(serverArgument)
                : "");
  }

  /**
   * Reports temporary blocks, such as a cooldown or the circuit breaker, which are not findings.
   */
  private static String describeReadyState(JsonNode explanation) {
    JsonNode decision = explanation.path("decision");
    if (!decision.path("outcome").asText().equals(DecisionOutcome.REFUSE.name())) {
      return " could be failed over now.";
    }
    long secondsUntilAction = (explanation.path("acts_in_ms").asLong() + 999) / 1000;
    return secondsUntilAction > 0
        ? " is ready, but failover is delayed for %d s: %s."
            .formatted(secondsUntilAction, decision.path("reason").asText())
        : " is ready, but failover is currently blocked: %s."
            .formatted(decision.path("reason").asText());
  }

  private static String dataLossPolicyPrompt(ServerArgument serverArgument) {
    return """
     Choose a data loss policy:
      ./failover add %1$s --lose-nothing on              enables synchronous replication on every server
      ./failover add %1$s --max-loss-bytes 16777216      allows a loss of up to 16 MiB; commits do not wait\
    """
        .formatted(serverArgument);
  }

  private static Severity severity(JsonNode finding) {
    return Severity.valueOf(finding.path("severity").asText());
  }

  private static String formatFinding(JsonNode finding) {
    String severity = severity(finding).words();
    String statement = finding.path("statement").asText("");
    String node = finding.path("node").asText("");
    String location = node.isEmpty() ? "" : " on " + node;
    String text =
        "* %s: %s\n  %s"
            .formatted(
                severity, finding.path("consequence").asText(), finding.path("remedy").asText());
    return statement.isEmpty()
        ? text
        : text + "\n  In psql" + location + ":\n" + statement.indent(4).stripTrailing();
  }
}
