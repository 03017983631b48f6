package org.failoverdashboard.client.commands;

import static org.failoverdashboard.client.commands.Fields.list;
import static org.failoverdashboard.client.commands.Fields.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.client.Cli;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.common.text.Quantity;
import org.failoverdashboard.regions.api.policy.TimingProfile;

/**
 * Parses and formats policy settings. Names and types come from the server's policy, so that the
 * settings of a newer server work too.
 */
final class PolicySettings {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private PolicySettings() {}

  static String format(JsonNode policy, String name) {
    JsonNode value = policy.path(name);
    return value.isArray()
        ? list(policy, name)
        : Quantity.ofField(name).map(unit -> unit.format(value.asLong())).orElse(value.asText(""));
  }

  /** Returns the fields that the NAME=VALUE assignments change. */
  static ObjectNode changes(JsonNode policy, List<String> assignments) {
    ObjectNode changes = JsonTrees.object();
    for (String assignment : assignments) {
      String[] nameAndValue = assignment.split("=", 2);
      if (nameAndValue.length < 2) {
        throw ClientException.usage(
            "Expected NAME=VALUE without spaces, such as slot_limit=16GB, not '"
                + assignment
                + "'.");
      }
      String settingName = nameAndValue[0].strip().replace('-', '_');
      String name = fieldName(policy, settingName);
      String value = nameAndValue[1].strip();
      if (changes.has(name)) {
        throw ClientException.usage(name + " is given twice.");
      }
      // Otherwise cool_down=30 would silently mean 30 ms.
      if (!name.equals(settingName) && value.matches("(?!0$)[+\\d.]+")) {
        throw ClientException.usage(
            "%s needs a unit. Add one, or write %s=%s.".formatted(settingName, name, value));
      }
      try {
        changes.set(name, parseValue(name, policy.path(name), value));
      } catch (IllegalArgumentException e) {
        throw ClientException.usage("%s %s, not '%s'.".formatted(name, e.getMessage(), value), e);
      }
    }
    // The current delays would override those of the new profile.
    TimingProfile profile = TimingProfile.of(text(changes, "profile"));
    if (profile != null) {
      profile.delays().entrySet().stream()
          .sorted(Map.Entry.comparingByKey())
          .forEach(delay ->
              changes.putIfAbsent(delay.getKey().key(), NODES.numberNode(delay.getValue())));
    }
    return changes.retain(
        changes
            .propertyStream()
            .map(Map.Entry::getKey)
            .filter(name -> !format(changes, name).equals(format(policy, name)))
            .toList());
  }

  /** Also accepts a name without its unit, such as {@code cool_down}. */
  private static String fieldName(JsonNode policy, String settingName) {
    return policy
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(name ->
            name.equals(settingName)
                || (Quantity.ofField(name).isPresent()
                    && name.replaceFirst("_[a-z]+$", "").equals(settingName)))
        .findFirst()
        .orElseThrow(() ->
            ClientException.usage(
                "Unknown setting '%s'. '%s policy show CLUSTER' lists the settings."
                    .formatted(settingName, Cli.name())));
  }

  private static JsonNode parseValue(String name, JsonNode current, String value) {
    Optional<Quantity> quantity = Quantity.ofField(name);
    if (quantity.isPresent()) {
      // The other commands write 15m and GiB.
      return NODES.numberNode(
          quantity
              .get()
              .parse(value.replaceFirst("m$", "min").replaceFirst("(?<=[KMGT])iB$", "B")));
    }
    if (current.isBoolean()) {
      requireMatch(value, "(?i)on|off|true|false", "on or off");
      return NODES.booleanNode(value.matches("(?i)on|true"));
    }
    if (current.isIntegralNumber()) {
      requireMatch(value, "\\d{1,9}", "a whole number");
      return NODES.numberNode(Integer.parseInt(value));
    }
    if (current.isNumber()) {
      requireMatch(value, "\\d{1,9}(\\.\\d+)?", "a number");
      return NODES.numberNode(Double.parseDouble(value));
    }
    if (current.isArray()) {
      ArrayNode items = NODES.arrayNode();
      Stream.of(value.split(","))
          .map(String::strip)
          .filter(item -> !item.isEmpty())
          .forEach(items::add);
      return items;
    }
    return NODES.textNode(value);
  }

  private static void requireMatch(String value, String pattern, String expected) {
    if (!value.matches(pattern)) {
      throw new IllegalArgumentException("must be " + expected);
    }
  }
}
