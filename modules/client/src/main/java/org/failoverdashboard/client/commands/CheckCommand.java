package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "check",
    description = {
      "Verify the production checklist, and print the fix for each open item.",
      "Exits with 3 if an item is open."
    })
final class CheckCommand extends ViewCommand {
  @Option(
      names = "--skip",
      paramLabel = "ITEM",
      split = ",",
      description = "Items that you leave out on purpose, such as prometheus or billing/drill.")
  List<String> skipped = new ArrayList<>();

  @Override
  JsonNode fetch(ApiClient api) {
    JsonNode checklist = api.get("/checklist");
    for (String name : skipped) {
      if (checklist.path("items").valueStream().noneMatch(item -> matches(item, name))) {
        throw ClientException.usage(
            "The checklist has no item %s. Run the command without --skip to list them."
                .formatted(name));
      }
    }
    for (JsonNode item : checklist.path("items")) {
      ((ObjectNode) item).put("skipped", skipped.stream().anyMatch(name -> matches(item, name)));
    }
    return checklist;
  }

  private static boolean matches(JsonNode item, String name) {
    return name.equals(text(item, "id")) || name.equals(fullName(item));
  }

  private static String fullName(JsonNode item) {
    return (item.hasNonNull("cluster") ? text(item, "cluster") + "/" : "") + text(item, "id");
  }

  private static boolean isOpen(JsonNode item) {
    return !item.path("done").asBoolean() && !item.path("skipped").asBoolean();
  }

  @Override
  String render(JsonNode view) {
    List<JsonNode> items = view.path("items").valueStream().toList();
    StringBuilder output =
        new StringBuilder(
            "%d of %d items are done."
                .formatted(
                    items.stream().filter(it -> it.path("done").asBoolean()).count(),
                    items.size()));
    for (JsonNode item : items) {
      if (isOpen(item)) {
        output.append(
            "\n\n%s: %s\n  Fix: %s"
                .formatted(fullName(item), text(item, "finding"), text(item, "fix")));
      }
    }
    String left =
        items.stream()
            .filter(it -> !it.path("done").asBoolean() && !isOpen(it))
            .map(CheckCommand::fullName)
            .collect(Collectors.joining(", "));
    return output
        + "\n"
        + Fields.optionalLine("Skipped: ", left)
        + "\n"
        + text(view, "not_checked");
  }

  @Override
  ExitStatus status(JsonNode view) {
    return view.path("items").valueStream().anyMatch(CheckCommand::isOpen)
        ? ExitStatus.REFUSED
        : ExitStatus.OK;
  }
}
