package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.StringJoiner;
import org.failoverdashboard.client.ClientCommand;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ClientSession;
import org.failoverdashboard.client.ExitStatus;
import org.failoverdashboard.client.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "inventory",
    description = "Export or apply the regions, clusters and policies.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {InventoryCommand.Export.class, InventoryCommand.Apply.class})
final class InventoryCommand {

  @Command(name = "export", description = "Print the inventory as YAML, without secrets.")
  static final class Export extends ClientCommand {
    @Option(names = "--alerting", description = "Include notification channels and alert routes.")
    boolean alerting;

    @Option(
        names = "--minimal",
        description = "Omit default values, roles, pauses and maintenance. Suits version control.")
    boolean minimal;

    @Override
    protected ExitStatus run(ClientSession session) {
      String exportPath = "/inventory?alerting=" + alerting + (minimal ? "&minimal=true" : "");
      if (session.json()) {
        session.terminal().print(session.api().get(exportPath).toPrettyString());
      } else {
        session.terminal().printYaml(session.api().get(exportPath, FileFormat.YAML.mediaType));
      }
      if (session.terminal().out().checkError()) {
        throw ClientException.failed(
            "The export is incomplete because the output cannot be written.");
      }
      return ExitStatus.OK;
    }
  }

  enum FileFormat {
    YAML("application/yaml"),
    JSON("application/json"),
    CSV("text/csv");

    final String mediaType;

    FileFormat(String mediaType) {
      this.mediaType = mediaType;
    }

    static FileFormat fromExtension(Path file) {
      return switch (file.toString().toLowerCase(Locale.ROOT).replaceFirst(".*\\.", "")) {
        case "csv", "tsv" -> CSV;
        case "json" -> JSON;
        default -> YAML;
      };
    }
  }

  @Command(
      name = "apply",
      description = {
        "Show the differences to a file, then apply them atomically.",
        "Omitted fields, except safeguards, return to their defaults, so start from an export."
      })
  static final class Apply extends ClientCommand {
    private static final int MAX_DOCUMENT_BYTES = 1 << 20;

    @Parameters(
        paramLabel = "FILE",
        description = "Up to 1 MiB of YAML, JSON or CSV; - for standard input.")
    Path file = Path.of("");

    @Option(
        names = "--format",
        paramLabel = "yaml|json|csv",
        description = "Default: by the file's extension, or else yaml.")
    @Nullable FileFormat format;

    @Option(
        names = "--prune",
        description = "Delete regions, clusters and nodes that the file omits.")
    boolean prune;

    @Option(
        names = "--check",
        negatable = true,
        description =
            "Require new servers to respond, or do not contact them. Default: check those that respond.")
    @Nullable Boolean check;

    @Mixin Confirmation confirmation = new Confirmation();

    @Override
    protected ExitStatus run(ClientSession session) {
      byte[] document = readDocument(session.terminal());
      JsonNode plan = submitImport(session, document, "dry_run=true");
      String differences = formatDifferences(plan);
      String effects = EditEffects.format(plan);
      if (confirmation.dryRun || differences.isEmpty()) {
        session.printResult(
            plan,
            differences.isEmpty()
                ? "No changes." + effects
                : differences + effects + "\n\nNothing was changed.");
        return ExitStatus.OK;
      }
      session.printMessage(differences + effects);
      confirmation.require(session, "Apply these changes?");
      String shown = confirmation.yes ? "" : "&preview_digest=" + text(plan, "preview_digest");
      JsonNode result = submitImport(session, document, "dry_run=false" + shown);
      String actualEffects = EditEffects.format(result);
      session.printResult(
          result, "\nApplied." + (actualEffects.equals(effects) ? "" : actualEffects));
      return ExitStatus.OK;
    }

    /** Returns raw bytes, because the server detects the encoding. */
    private byte[] readDocument(Terminal terminal) {
      boolean fromStdin = file.toString().equals("-");
      try (InputStream in = fromStdin ? terminal.in() : Files.newInputStream(file)) {
        byte[] document = in.readNBytes(MAX_DOCUMENT_BYTES + 1);
        if (document.length > MAX_DOCUMENT_BYTES) {
          throw ClientException.usage(
              "The file exceeds 1 MiB. Split it, and apply the parts without --prune.");
        }
        return document;
      } catch (IOException e) {
        throw ClientException.usage(
            "Cannot read " + file + ". Check that the file exists and is readable.", e);
      }
    }

    private JsonNode submitImport(ClientSession session, byte[] document, String query) {
      return session
          .api()
          .post(
              "/inventory/import?%s&prune=%s".formatted(query, prune)
                  + (check == null ? "" : "&check=" + check),
              (format == null ? FileFormat.fromExtension(file) : format).mediaType,
              document);
    }

    private static String formatDifferences(JsonNode plan) {
      StringJoiner lines = new StringJoiner("\n");
      for (JsonNode change : plan.path("changes")) {
        String objectLabel = text(change, "what") + " " + text(change, "name");
        switch (text(change, "action")) {
          case "unchanged" -> {}
          case "created" -> lines.add("+ create " + objectLabel);
          case "deleted" -> lines.add("- delete " + objectLabel);
          default -> lines.add("~ change " + objectLabel);
        }
        for (JsonNode field : change.path("changes")) {
          lines.add(
              "    %s: %s -> %s".formatted(text(field, "field"), field.get("from"), field.get("to"))
                  + (field.path("reset").asBoolean() ? " (reset: not in the file)" : ""));
        }
      }
      return lines.toString();
    }
  }
}
