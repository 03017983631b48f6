package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Optional;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "switchover",
    description = "Replace a healthy primary with a standby, without data loss.")
final class SwitchoverCommand extends OperationCommand {

  @Option(
      names = "--target",
      paramLabel = "NODE",
      description = "The new primary. Default: the best standby.")
  @Nullable String target;

  @Mixin SwitchoverOverrides overrides = new SwitchoverOverrides();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "Schedule it, such as 8h or 2030-01-31T22:00Z.")
  @Nullable String at;

  @Option(
      names = "--window-minutes",
      paramLabel = "N",
      description = "With --at: how long to retry a blocked switchover.")
  @Nullable Integer windowMinutes;

  @Option(names = "--cancel", description = "Cancel the scheduled switchover.")
  boolean cancel;

  private @Nullable Instant scheduledAt;

  SwitchoverCommand() {
    super("switchover", DecisionOutcome.SWITCH_OVER);
  }

  /** Finds a cluster's pending switchover in the list of scheduled ones. */
  static Optional<JsonNode> findScheduled(JsonNode list, String cluster) {
    return list.path("items")
        .valueStream()
        .filter(
            item -> text(item, "cluster").equals(cluster) && text(item, "state").equals("TO_COME"))
        .findFirst();
  }

  @Override
  protected ExitStatus run(ClientSession session) {
    if (windowMinutes != null && at == null) {
      throw ClientException.usage("--window-minutes needs --at.");
    }
    if (cancel) {
      return cancelScheduled(session);
    }
    scheduledAt =
        at == null ? null : TimeArguments.parseFutureTime("--at", at, session.time().now());
    return super.run(session);
  }

  private ExitStatus cancelScheduled(ClientSession session) {
    if (at != null || target != null) {
      throw ClientException.usage("--cancel cannot be combined with --at or --target.");
    }
    JsonNode switchover =
        findScheduled(session.api().get("/scheduled-switchovers"), cluster)
            .orElseThrow(() -> ClientException.refused(cluster + " has no scheduled switchover."));
    return apply(
        session,
        ApiClient.path("clusters", cluster, "scheduled-switchovers", text(switchover, "id")),
        "cancel",
        JsonTrees.object(),
        "cancel the switchover at " + timestamp(switchover, "begins_at"));
  }

  @Override
  ObjectNode request() {
    return overrides.newRequest().put("target", target);
  }

  @Override
  String question() {
    return "Switch over " + cluster + (scheduledAt == null ? " now?" : " at " + scheduledAt + "?");
  }

  @Override
  ExitStatus start(ClientSession session, ObjectNode request, JsonNode preview) {
    if (scheduledAt == null) {
      return super.start(session, request, preview);
    }
    request.put("at", scheduledAt.toString()).put("window_minutes", windowMinutes);
    session.printResult(
        submit(
            session,
            ApiClient.path("clusters", cluster, "scheduled-switchovers"),
            request,
            preview),
        "\nScheduled for " + scheduledAt + ".");
    return ExitStatus.OK;
  }
}
