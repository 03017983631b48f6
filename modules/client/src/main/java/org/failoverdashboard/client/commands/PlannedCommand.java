package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.failoverdashboard.client.ApiException;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import picocli.CommandLine.Mixin;

/**
 * A risky command: it shows the server's plan, asks, submits the request and follows its progress.
 */
abstract class PlannedCommand extends ChangeCommand {
  @Mixin ProgressFollower follower = new ProgressFollower();

  abstract String path();

  /** Returns the request without its reason. */
  ObjectNode request() {
    return JsonTrees.object();
  }

  abstract Plan plan(JsonNode preview);

  abstract String question();

  abstract ExitStatus start(ClientSession session, ObjectNode request, JsonNode preview);

  @Override
  protected ExitStatus run(ClientSession session) {
    JsonNode preview =
        session
            .api()
            .post(
                path(),
                request()
                    .put("dry_run", true)
                    .put("reason", reason.isBlank() ? "preview" : reason));
    Plan plan = plan(preview);
    if (confirmation.dryRun || !plan.allowed()) {
      session.printResult(preview, plan.description() + "\n\nNothing was changed.");
      return plan.allowed() ? ExitStatus.OK : ExitStatus.REFUSED;
    }
    session.printMessage(plan.description());
    ObjectNode request = request().put("reason", requireReason(session));
    confirmation.require(session, question());
    return start(session, request, preview);
  }

  /** Submits a request that applies only while its plan holds. */
  final JsonNode submit(ClientSession session, String path, ObjectNode request, JsonNode preview) {
    return submit(session, confirmation.bind(session, path, preview), request);
  }

  /** A lost response must not look like a failure, or a script might switch over twice. */
  static JsonNode submit(ClientSession session, String path, ObjectNode request) {
    try {
      return session.api().post(path, request);
    } catch (ApiException e) {
      if (!e.isTransient()) {
        throw e;
      }
      throw new ClientException(
          ExitStatus.PENDING,
          e.getMessage()
              + "\nThe request may have been accepted. Check the cluster before you repeat it.",
          e);
    }
  }
}
