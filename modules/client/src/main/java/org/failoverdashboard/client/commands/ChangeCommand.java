package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that makes a change and records its reason in the audit log. */
abstract class ChangeCommand extends ClientCommand {
  @Option(
      names = {"-r", "--reason"},
      paramLabel = "TEXT",
      order = 50,
      description = "The reason, for the audit log. Required without a terminal.")
  String reason = "";

  @Mixin Confirmation confirmation = new Confirmation();

  final String requireReason(ClientSession session) {
    String missingReasonMessage =
        "Nothing was changed. Give a reason for the audit log with --reason.";
    String enteredReason =
        reason.isBlank() ? session.terminal().ask("Reason: ", missingReasonMessage) : reason;
    if (enteredReason.isBlank()) {
      throw ClientException.usage(missingReasonMessage);
    }
    return enteredReason;
  }

  /**
   * Makes a reversible change, which needs no confirmation.
   *
   * @param resource the path of the changed object
   * @param action the last segment of the request path, with any query
   * @param description an imperative phrase
   */
  final ExitStatus apply(
      ClientSession session,
      String resource,
      String action,
      ObjectNode request,
      String description) {
    if (confirmation.dryRun) {
      session.printResult(session.api().get(resource), "Would " + description + ".");
    } else {
      session.printResult(
          session
              .api()
              .post(resource + "/" + action, request.put("reason", requireReason(session))),
          "Done: " + description + ".");
    }
    return ExitStatus.OK;
  }

  /**
   * Shows what ending a pause or maintenance would do, and returns that preview. It asks only
   * before a failover, and only on a terminal, so that scripts need no {@code --yes}.
   */
  final JsonNode confirmFailover(ClientSession session, String previewPath, String question) {
    JsonNode preview = session.api().get(previewPath);
    session.terminal().printError(preview.path("summary").asText());
    if (preview.path("fails_over").asBoolean()
        && !confirmation.dryRun
        && session.terminal().interactive()) {
      confirmation.require(session, question);
    }
    return preview;
  }
}
