package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.JsonTrees;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "lost-transactions",
    description = "Show what a failover lost, download the rows, or mark the loss as reviewed.")
final class LostTransactionsCommand extends ChangeCommand {
  private static final String INCIDENT_ID_PATTERN =
      "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";

  @Parameters(
      paramLabel = "INCIDENT|CLUSTER",
      description =
          "An incident's ID, or a cluster for its latest unreviewed loss or change of primary.")
  String subject = "";

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "The number of transactions in the table. Default: 20.")
  int limit = 20;

  @Option(
      names = "--download",
      paramLabel = "TABLE",
      description =
          "Save the rows of a table, by its name or ID in the report. Needs the admin role.")
  @Nullable String table;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "With --download: a new file. CSV if it ends in .csv, and otherwise SQL.")
  @Nullable Path file;

  @Option(names = "--review", description = "Mark the loss as reviewed, with --reason as the note.")
  boolean review;

  @Override
  protected ExitStatus run(ClientSession session) {
    checkOptions();
    JsonNode incident = findIncident(session.api());
    if (incident.isMissingNode()) {
      ObjectNode emptyView = JsonTrees.object().putNull("incident");
      emptyView.putArray("items");
      session.printResult(emptyView, subject + " has had no failover.");
      return review || table != null ? ExitStatus.REFUSED : ExitStatus.OK;
    }
    String incidentPath = ApiClient.path("incidents", text(incident, "id"));
    ObjectNode view = (ObjectNode) session.api().get(incidentPath + "/lost-transactions");
    view.set("incident", incident);
    if (table != null && file != null) {
      download(session, incidentPath, findTable(view, table), file);
    } else if (review) {
      markReviewed(session, incidentPath, view);
    } else {
      session.printResult(view, LostTransactionsView.render(view, limit));
    }
    return ExitStatus.OK;
  }

  private void checkOptions() {
    if (limit < 1) {
      throw ClientException.usage("--limit must be at least 1.");
    }
    if ((table == null) != (file == null)) {
      throw ClientException.usage("--download and --file must be used together.");
    }
    if (review && table != null) {
      throw ClientException.usage("--review and --download cannot be combined.");
    }
    if (!review && (confirmation.dryRun || !reason.isEmpty())) {
      throw ClientException.usage("--reason and --dry-run need --review.");
    }
    // A repeated command would otherwise review an earlier loss that was not displayed.
    if (review && confirmation.yes && !subject.matches(INCIDENT_ID_PATTERN)) {
      throw ClientException.usage(
          "With --yes, --review needs the incident's ID instead of a cluster.");
    }
  }

  private JsonNode findIncident(ApiClient api) {
    if (subject.matches(INCIDENT_ID_PATTERN)) {
      return api.get(ApiClient.path("incidents", subject));
    }
    // Fails for a misspelled name.
    api.get(ApiClient.path("clusters", subject));
    JsonNode incidents =
        PagedList.read(
                api,
                "/incidents",
                Integer.MAX_VALUE,
                item -> text(item, "cluster").equals(subject) && item.hasNonNull("new_primary"))
            .path("items");
    return incidents
        .valueStream()
        .filter(item -> item.path("loss_unreviewed").asBoolean())
        .findFirst()
        .orElse(incidents.path(0));
  }

  private void markReviewed(ClientSession session, String path, ObjectNode view) {
    if (!view.at("/incident/loss_unreviewed").asBoolean()) {
      throw ClientException.refused(
          "Incident "
              + text(view, "incident/id")
              + (view.at("/incident/loss_unverified").asBoolean()
                  ? " awaits the former primary's WAL. Let the node rejoin, or delete it if it will not return."
                  : " has no data loss to review.")
              + " Nothing was changed.");
    }
    String report = LostTransactionsView.render(view, limit);
    if (confirmation.dryRun) {
      session.printResult(view, report + "\n\nWould mark the loss as reviewed.");
      return;
    }
    session.printMessage(report);
    ObjectNode request = JsonTrees.object().put("note", requireReason(session));
    confirmation.require(session, "Mark the loss as reviewed? This cannot be undone.");
    session.api().post(path + "/loss-review", request);
    session.printResult(
        view.set("incident", session.api().get(path)), "\nDone: mark the loss as reviewed.");
  }

  /** Returns the table's entry, with the {@code rows_complete} of its report. */
  private static ObjectNode findTable(JsonNode view, String name) {
    List<ObjectNode> matches = new ArrayList<>();
    for (JsonNode report : view.path("items")) {
      for (JsonNode entry : report.path("tables")) {
        if (text(entry, "id").equals(name) || ("." + text(entry, "table")).endsWith("." + name)) {
          matches.add(((ObjectNode) entry).set("rows_complete", report.get("rows_complete")));
        }
      }
    }
    if (matches.size() != 1) {
      throw ClientException.usage(
          "The report has %s named %s. Run the command without --download, and use an ID that it lists."
              .formatted(matches.isEmpty() ? "no table" : "several tables", name));
    }
    return matches.getFirst();
  }

  /** Writes a file, because standard output escapes control characters and would change values. */
  private static void download(ClientSession session, String path, ObjectNode entry, Path target) {
    if (Files.exists(target)) {
      throw ClientException.usage(target + " already exists. Choose another name.");
    }
    boolean csvFormat = target.toString().toLowerCase(Locale.ROOT).endsWith(".csv");
    String rows =
        session
            .api()
            .get(
                path
                    + ApiClient.path("lost-rows", text(entry, "id"))
                    + (csvFormat ? "?format=csv" : "?format=sql"),
                "*/*");
    try {
      Files.createFile(
          target,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(target, rows);
    } catch (IOException e) {
      throw ClientException.failed(
          "Cannot write " + target + ". Check that its directory is writable and has free space.",
          e);
    }
    session.printResult(
        entry.put("file", target.toString()),
        "Saved the rows of %s in %s.%s"
            .formatted(
                text(entry, "table"),
                target,
                entry.path("rows_complete").asBoolean(true)
                    ? ""
                    : " The report is incomplete, so rows may be missing."));
  }
}
