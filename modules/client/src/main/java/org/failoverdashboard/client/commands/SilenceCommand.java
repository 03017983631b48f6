package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.list;
import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.Table;
import org.failoverdashboard.common.text.Quantity;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "silence",
    description = "List, add or end silences, which mute the notifications of alerts.",
    subcommands = {SilenceCommand.Add.class, SilenceCommand.End.class})
final class SilenceCommand extends ViewCommand {
  private static final String SILENCES_PATH = "/alerting/silences";

  @Override
  JsonNode fetch(ApiClient api) {
    return api.get(SILENCES_PATH);
  }

  @Override
  String render(JsonNode view) {
    Table table = new Table("ID", "UNTIL", "MATCHES", "BY", "REASON");
    for (JsonNode silence : view.path("items")) {
      table.add(
          text(silence, "id"),
          timestamp(silence, "ends_at"),
          formatScope(silence),
          text(silence, "by"),
          text(silence, "reason"));
    }
    return table.orElse("No active silences.");
  }

  private static String formatScope(JsonNode silence) {
    JsonNode scope = silence.path("matching");
    StringJoiner filters = new StringJoiner("; ", "alerts (", ")").setEmptyValue("all alerts");
    scope.forEachEntry((name, values) -> {
      if (!values.isEmpty()) {
        filters.add(name + ": " + list(scope, name));
      }
    });
    return filters.toString();
  }

  @Command(name = "add", description = "Silence the alerts that match all given filters.")
  static final class Add extends ChangeCommand {
    @Parameters(paramLabel = "CLUSTER", description = "Match the alerts of these clusters.")
    List<String> clusters = new ArrayList<>();

    @Option(
        names = "--until",
        paramLabel = "TIME",
        required = true,
        description = "The end, such as 2h or 2030-01-31T22:00Z. Required.")
    String until = "";

    @Option(
        names = "--kind",
        paramLabel = "KIND",
        split = ",",
        description = "Match these alert kinds, such as primary-lost.")
    List<String> kinds = new ArrayList<>();

    @Option(
        names = "--severity",
        paramLabel = "warning|critical",
        description = "Match this severity.")
    List<String> severities = new ArrayList<>();

    @Option(
        names = "--region",
        paramLabel = "REGION",
        split = ",",
        description = "Match these regions.")
    List<String> regions = new ArrayList<>();

    @Option(
        names = "--tag",
        paramLabel = "TAG",
        split = ",",
        description = "Match clusters with one of these tags.")
    List<String> tags = new ArrayList<>();

    @Option(names = "--all", description = "Match every alert.")
    boolean all;

    @Override
    protected ExitStatus run(ClientSession session) {
      Instant now = session.time().now();
      long minutes =
          Math.ceilDiv(
              Duration.between(now, TimeArguments.parseFutureTime("--until", until, now))
                  .toMillis(),
              60_000);
      ObjectNode request = JsonTrees.object().put("minutes", minutes).set("matching", buildScope());
      // The server accepts unknown names, so a misspelled one would silence nothing.
      clusters.forEach(name -> session.api().get(ApiClient.path("clusters", name)));
      regions.forEach(code -> session.api().get(ApiClient.path("regions", code)));
      String description =
          "silence " + formatScope(request) + " for " + Quantity.MINUTES.format(minutes) + ".";
      if (confirmation.dryRun) {
        session.printResult(request, "Would " + description);
      } else {
        JsonNode silence =
            session.api().post(SILENCES_PATH, request.put("reason", requireReason(session)));
        session.printResult(
            silence,
            "Done: %s\nTo end it early: %s silence end %s"
                .formatted(description, Cli.name(), text(silence, "id")));
      }
      return ExitStatus.OK;
    }

    private ObjectNode buildScope() {
      ObjectNode scope = JsonTrees.object();
      clusters.forEach(scope.putArray("clusters")::add);
      regions.forEach(scope.putArray("regions")::add);
      tags.forEach(scope.putArray("tags")::add);
      kinds.forEach(scope.putArray("kinds")::add);
      severities.stream()
          .map(name -> name.toUpperCase(Locale.ROOT))
          .forEach(scope.putArray("severities")::add);
      if (all != scope.valueStream().allMatch(JsonNode::isEmpty)) {
        throw ClientException.usage(
            "Give either --all, or a cluster, --kind, --severity, --region or --tag.");
      }
      return scope;
    }
  }

  @Command(name = "end", description = "End a silence now.")
  static final class End extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The silence's ID.")
    String id = "";

    @Override
    protected ExitStatus run(ClientSession session) {
      session.api().delete(SILENCES_PATH + ApiClient.path(id));
      session.printResult(JsonTrees.object().put("id", id), "Done: end the silence.");
      return ExitStatus.OK;
    }
  }
}
