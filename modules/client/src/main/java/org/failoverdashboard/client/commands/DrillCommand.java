package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "drill",
    description = {
      "Switch over and back, to test a cluster or a region.",
      "The policy must have drills_allowed."
    })
final class DrillCommand extends PlannedCommand {
  /** The server allows ten minutes for the rejoin, and three more for copying logical slots. */
  private static final Duration SWITCHBACK_TIMEOUT = Duration.ofMinutes(13);

  @Parameters(paramLabel = "CLUSTER", arity = "0..1", description = "The cluster's name.")
  String cluster = "";

  @Option(
      names = "--target",
      paramLabel = "NODE",
      description = "The temporary primary. Default: the best standby.")
  @Nullable String target;

  @Mixin SwitchoverOverrides overrides = new SwitchoverOverrides();

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "Evacuate this region and fail back, instead of one cluster.")
  String region = "";

  @Override
  protected ExitStatus run(ClientSession session) {
    if (cluster.isEmpty() == region.isEmpty()) {
      throw ClientException.usage("Give either a cluster or --region.");
    }
    if (isRegional() && (target != null || overrides.isUsed())) {
      throw ClientException.usage(
          "--region cannot be combined with --target, --allow-slot-loss or --override.");
    }
    return super.run(session);
  }

  private boolean isRegional() {
    return !region.isEmpty();
  }

  @Override
  String path() {
    return isRegional()
        ? ApiClient.path("regions", region, "drill")
        : ApiClient.path("clusters", cluster, "drill");
  }

  @Override
  ObjectNode request() {
    return isRegional() ? JsonTrees.object() : overrides.newRequest().put("target", target);
  }

  @Override
  Plan plan(JsonNode preview) {
    return isRegional()
        ? Plan.ofMove(preview)
        : Plan.ofDecision(preview, DecisionOutcome.SWITCH_OVER);
  }

  @Override
  String question() {
    return "Run a drill of " + (isRegional() ? region : cluster) + "? It interrupts writes twice.";
  }

  @Override
  ExitStatus start(ClientSession session, ObjectNode request, JsonNode preview) {

    JsonNode submitResponse = submit(session, path(), request, preview);
    JsonNode startedOperation = isRegional() ? submitResponse : submitResponse.path("operation");
    if (follower.noWait) {
      return follower.followNew(session, startedOperation, this::progress);
    }
    ProgressFollower.announce(session, progress(startedOperation));
    ObjectNode drill =
        (ObjectNode) follower.poll(session, startedOperation, this::progress, Progress::needsUser);
    Progress first = progress(drill);
    // An incomplete evacuation also fails back.
    if (first.status() != ExitStatus.OK && !(isRegional() && first.status() == ExitStatus.FAILED)) {
      session.printResult(drill, first.summary());
      return first.status();
    }
    session.printMessage(first.summary() + "\n\nWaiting for the switchback ...");
    ExitStatus switchbackStatus = followSwitchback(session, drill);
    return switchbackStatus == ExitStatus.OK ? first.status() : switchbackStatus;
  }

  private Progress progress(JsonNode resource) {
    return isRegional() ? Progress.ofMove(resource) : Progress.ofOperation(resource);
  }

  /** The server starts the switchback as a separate operation, so it must be found in the list. */
  private ExitStatus followSwitchback(ClientSession session, ObjectNode drill) {
    JsonNode firstLeg = isRegional() ? drill.path("move") : drill;
    Instant deadline = session.time().now().plus(SWITCHBACK_TIMEOUT);
    Function<JsonNode, Progress> searchProgress =
        page ->
            new Progress(
                isRegional() ? "/moves" : "/operations",
                "",
                List.of(),
                "",
                findSuccessor(firstLeg, page).isMissingNode() ? ExitStatus.PENDING : ExitStatus.OK,
                false,
                false);
    JsonNode next =
        findSuccessor(
            firstLeg,
            follower.poll(
                session,
                JsonTrees.object(),
                searchProgress,
                _ -> session.time().now().isAfter(deadline)));
    if (next.isMissingNode() && !session.time().now().isAfter(deadline)) {
      session.printResult(drill, "The switchback has not started yet.");
      return ExitStatus.PENDING;
    }
    if (!text(next, "kind").equals(isRegional() ? "RETURN" : "DRILL")) {
      session.printResult(
          drill,
          "The drill did not switch back, because %s. Check '%s events', and switch back manually."
              .formatted(
                  next.isMissingNode()
                      ? "the former primary was not ready in time"
                      : "another operation was requested",
                  Cli.name()));
      return ExitStatus.FAILED;
    }
    JsonNode switchback =
        follower.poll(
            session,
            isRegional() ? session.api().get(ApiClient.path("moves", text(next, "id"))) : next,
            this::progress,
            Progress::needsUser);
    session.printResult(drill.set("switchback", switchback), progress(switchback).summary());
    return progress(switchback).status();
  }

  /** Returns the next operation on the same cluster or region. The page lists the newest first. */
  private JsonNode findSuccessor(JsonNode first, JsonNode page) {
    String scopeField = isRegional() ? "place" : "cluster";
    return page.path("items")
        .valueStream()
        .takeWhile(item -> !text(item, "id").equals(text(first, "id")))
        .filter(item -> text(item, scopeField).equals(text(first, scopeField)))
        .reduce(MissingNode.getInstance(), (_, older) -> older);
  }
}
