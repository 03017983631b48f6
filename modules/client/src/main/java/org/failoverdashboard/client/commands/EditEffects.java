package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.stream.Collectors;

/** Formats the effects in the plan of an inventory edit. */
final class EditEffects {
  private EditEffects() {}

  /** Returns a paragraph to append to the changes; empty if there are no effects. */
  static String format(JsonNode plan) {
    return plan.path("effects").isEmpty()
        ? ""
        : plan.path("effects")
            .valueStream()
            .map(it ->
                "  %s (%s): %s"
                    .formatted(
                        it.path("cluster").asText(),
                        it.path("kind").asText(),
                        it.path("text").asText()))
            .collect(Collectors.joining("\n", "\n\nEffects:\n", ""));
  }
}
