package org.failoverdashboard.launcher.add;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;

/** What the program answers, as somebody at a terminal reads and copies it. */
final class AddOutput {
  private static final String SWITCHED_OFF = "automatic-failover-off";
  private static final String LOSS = "loss-not-allowed";
  private static final Set<String> LOST =
      Set.of(Diagnosis.Kind.PRIMARY_DEAD.name(), Diagnosis.Kind.PRIMARY_UNREACHABLE.name());

  private AddOutput() {}

  static String found(JsonNode answer) {
    JsonNode cluster = answer.path("cluster");
    Stream<String> servers =
        cluster
            .path("nodes")
            .valueStream()
            .map(node ->
                "  %-24s %-8s %s:%d  %s"
                    .formatted(
                        node.path("name").asText(),
                        node.path("role").asText(),
                        node.path("host").asText(),
                        node.path("port").asInt(),
                        node.path("region").asText("")));
    Stream<String> notes = answer.path("notes").valueStream().map(note -> "- " + note.asText());
    return Stream.concat(
            Stream.of("Found the cluster " + cluster.path("name").asText() + ":"),
            Stream.concat(servers, notes))
        .collect(Collectors.joining("\n"));
  }

  /** A problem document in sentences. */
  static String refused(JsonNode problem) {
    String errors =
        problem
            .path("errors")
            .valueStream()
            .map(wrong -> wrong.path("field").asText() + " " + wrong.path("reason").asText())
            .map(String::strip)
            .collect(Collectors.joining("\n"));
    return errors.isEmpty() ? problem.path("detail").asText(problem.toString()) : errors;
  }

  static String givenBack(JsonNode answer) {
    String changes =
        answer
            .path("changes")
            .valueStream()
            .map(change -> "- " + change.asText())
            .collect(Collectors.joining("\n"));
    return changes.isEmpty() ? "There was nothing to give back." : changes;
  }

  static String admission(JsonNode admission) {
    return """
    What its servers need, once. As a superuser in psql on the primary:

    %s
    At a shell of every server, as the user postgres; it adds a line to pg_hba.conf for this machine, and reloads
    (host in place of hostssl where a server has no TLS):

      %s\
    """
        .formatted(admission.path("sql").asText().indent(2), admission.path("command").asText());
  }

  /** Its servers are not asked then what a failover would need. */
  static Optional<String> lost(String cluster, JsonNode status) {
    JsonNode diagnosis = status.path("diagnosis");
    return LOST.contains(diagnosis.path("kind").asText())
        ? Optional.of(
            "%s has lost its primary: %s. Its page says what is done about it, and what you can do."
                .formatted(cluster, diagnosis.path("evidence").asText()))
        : Optional.empty();
  }

  /**
   * @param explained what would be done if the primary were lost now
   */
  static String of(String cluster, JsonNode readiness, JsonNode explained, Target target) {
    if (readiness.path("ready").isNull()) {
      return cluster
          + " is watched, and its servers were not asked yet. Run this again in a minute.";
    }
    Stream<String> findings = readiness.path("findings").valueStream().map(AddOutput::finding);
    return Stream.concat(findings, Stream.of(conclusion(cluster, readiness, explained, target)))
        .collect(Collectors.joining("\n\n"));
  }

  /** Its part of what the README shows. */
  static String haproxy(JsonNode cluster) {
    String name = cluster.path("name").asText();
    return cluster
        .path("nodes")
        .valueStream()
        .map(node ->
            "  server %1$s %2$s:%3$d agent-send \"/lb/v1/clusters/%4$s/nodes/%1$s/primary\\n\"\n"
                .formatted(
                    node.path("name").asText(),
                    node.path("host").asText(),
                    node.path("port").asInt(),
                    name))
        .collect(
            Collectors.joining(
                "", "\nHAProxy leads clients to its primary by these lines:\n\n", ""));
  }

  private static String conclusion(
      String cluster, JsonNode readiness, JsonNode explained, Target target) {
    if (readiness.path("ready").asBoolean()) {
      return cluster + whenReady(explained);
    }
    List<String> forbidding =
        readiness
            .path("findings")
            .valueStream()
            .filter(finding -> severity(finding).forbidsFailover())
            .map(finding -> finding.path("check").asText())
            .toList();
    if (forbidding.isEmpty()) {
      return cluster
          + " would be failed over, and no write be confirmed then. See to what holds them up"
          + " above.";
    }
    return forbidding.equals(List.of(SWITCHED_OFF))
        ? cluster
            + " is watched, and could be failed over once automatic failover is switched on:"
            + " ./failover add "
            + target
            + " --automatic on"
        : cluster
            + " is watched, and nobody would be promoted by itself. See to what forbids it above,"
            + " then run this again."
            + (forbidding.contains(LOSS) ? choice(target) : "");
  }

  /** A cool-down or the storm brake is no finding: it passes. */
  private static String whenReady(JsonNode explained) {
    JsonNode decision = explained.path("decision");
    if (!decision.path("outcome").asText().equals(Outcome.REFUSE.name())) {
      return " could be failed over now.";
    }
    long seconds = (explained.path("acts_in_ms").asLong() + 999) / 1000;
    return seconds > 0
        ? " is ready, and could be failed over in %d s: %s."
            .formatted(seconds, decision.path("reason").asText())
        : " is ready, and would not be failed over now: %s."
            .formatted(decision.path("reason").asText());
  }

  private static String choice(Target target) {
    return """
     One choice is yours:
      ./failover add %1$s --lose-nothing on              has commits wait for a standby, on every server
      ./failover add %1$s --max-loss-bytes 16777216      lets up to 16 MiB go, and no commit waits\
    """
        .formatted(target);
  }

  private static Severity severity(JsonNode finding) {
    return Severity.valueOf(finding.path("severity").asText());
  }

  private static String finding(JsonNode finding) {
    String severity = severity(finding).words();
    String statement = finding.path("statement").asText("");
    String node = finding.path("node").asText("");
    String where = node.isEmpty() ? "" : " on " + node;
    String text =
        "* %s: %s\n  %s"
            .formatted(
                severity, finding.path("consequence").asText(), finding.path("remedy").asText());
    return statement.isEmpty()
        ? text
        : text + "\n  In psql" + where + ":\n" + statement.indent(4).stripTrailing();
  }
}
