package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.duration;
import static org.failoverdashboard.client.commands.Fields.loss;
import static org.failoverdashboard.client.commands.Fields.text;
import static org.failoverdashboard.client.commands.Fields.timestamp;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "history",
    description = "List failovers, switchovers and other incidents, newest first.")
final class HistoryCommand extends ViewCommand {
  @Parameters(
      paramLabel = "CLUSTER",
      arity = "0..1",
      description = "List only this cluster's incidents.")
  @Nullable String cluster;

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "The number of incidents. Default: 20.")
  int limit = 20;

  @Override
  JsonNode fetch(ApiClient api) {
    JsonNode incidentPage =
        PagedList.read(
            api,
            "/incidents",
            limit,
            item -> cluster == null || cluster.equals(text(item, "cluster")));
    if (incidentPage.path("items").isEmpty() && cluster != null) {
      // Fails for a misspelled name.
      api.get(ApiClient.path("clusters", cluster));
    }
    return incidentPage;
  }

  @Override
  String render(JsonNode view) {
    Table table =
        new Table("STARTED", "CLUSTER", "KIND", "STATE", "FROM", "TO", "OUTAGE", "DATA LOSS", "ID");
    for (JsonNode incident : view.path("items")) {
      table.add(
          timestamp(incident, "started_at"),
          incident.hasNonNull("degradation")
              ? "(" + Fields.list(incident.at("/degradation/location"), "regions") + ")"
              : text(incident, "cluster"),
          Fields.incidentKind(incident),
          Fields.incidentState(incident),
          text(incident, "old_primary"),
          text(incident, "new_primary"),
          outage(incident),
          loss(incident, "rpo_bytes"),
          text(incident, "id"));
    }
    return table.orElse("No incidents.");
  }

  /** Matches the incident page: the time between a recovery and a relapse does not count. */
  private static String outage(JsonNode incident) {
    if (incident.path("false_alarm").asBoolean()) {
      return "none";
    }
    JsonNode start = null;
    long earlierMs = 0;
    long previousMs = 0;
    for (JsonNode phase : incident.path("phases")) {
      String name = text(phase, "phase");
      if (start != null && name.equals("SUSPECTED")) {
        earlierMs += previousMs - start.path("elapsed_ms").asLong();
      }
      if (name.equals("SUSPECTED") || name.equals("QUIESCED")) {
        start = phase;
      }
      previousMs = phase.path("elapsed_ms").asLong();
    }
    JsonNode clientMs = incident.path("client_outage_ms");
    JsonNode measuredMs = clientMs.asLong() > 0 ? clientMs : incident.path("rto_ms");
    if (measuredMs.isNumber()) {
      return duration(earlierMs + measuredMs.asLong());
    }
    if (start == null || incident.hasNonNull("degradation")) {
      return "";
    }
    if (!incident.hasNonNull("ended_at")) {
      return "ongoing";
    }
    Duration lastPeriod =
        Duration.between(
            Instant.parse(text(start, "at")), Instant.parse(text(incident, "ended_at")));
    return "up to " + duration(earlierMs + Math.max(0, lastPeriod.toMillis()));
  }
}
