package org.failoverdashboard.client.commands;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.StoredNames;

/** Formats the fields of API responses. A null or missing field yields an empty string. */
final class Fields {
  /** The manual's terms for constants that the API keeps for compatibility. */
  private static final Map<String, String> DISPLAY_LABELS =
      Map.of(
          "HELD",
          "paused",
          "LEFT",
          "not moved",
          "LEFT_BEHIND",
          "incomplete",
          "CAME_BACK",
          "recovered",
          "PRIMARY_DEAD",
          "primary failed");

  private static final List<String> SIZE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  private Fields() {}

  /** Returns a field, or a nested field such as {@code verdict/state}. */
  static String text(JsonNode object, String field) {
    return object.at("/" + field).asText("");
  }

  /** Formats an enum constant. */
  static String label(JsonNode object, String field) {
    String enumConstant = text(object, field);
    return DISPLAY_LABELS.getOrDefault(
        enumConstant, enumConstant.toLowerCase(Locale.ROOT).replace('_', ' '));
  }

  /** Describes an enum constant. A newer server may send one that this client does not know. */
  static <E extends Enum<E>> String describe(
      JsonNode object, String field, E[] constants, Function<E, String> description) {
    return Stream.of(constants)
        .filter(constant -> StoredNames.of(constant).equals(text(object, field)))
        .map(description)
        .findFirst()
        .orElse(label(object, field));
  }

  static String timestamp(JsonNode object, String field) {
    return text(object, field).replaceFirst("\\.\\d+", "");
  }

  static String list(JsonNode object, String field) {
    return object.path(field).valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
  }

  static String duration(JsonNode object, String field) {
    JsonNode millis = object.at("/" + field);
    return millis.isNumber() ? duration(millis.asLong()) : "";
  }

  static String duration(long millis) {
    return millis < 1000 ? millis + " ms" : Math.round(millis / 100.0) / 10.0 + " s";
  }

  static String size(JsonNode object, String field) {
    if (!object.path(field).isNumber()) {
      return "";
    }
    double value = object.path(field).asDouble();
    int unitIndex = 0;
    while (value >= 1024 && unitIndex < SIZE_UNITS.size() - 1) {
      value /= 1024;
      unitIndex++;
    }
    return unitIndex == 0
        ? (long) value + " B"
        : Math.round(value * 10) / 10.0 + " " + SIZE_UNITS.get(unitIndex);
  }

  /** Formats a data loss. Zero known bytes do not prove that nothing was lost. */
  static String loss(JsonNode object, String bytesField) {
    if (object.path("loss_unverified").asBoolean()) {
      return "not yet ruled out";
    }
    long transactions = object.path("lost_transactions").asLong();
    if (transactions > 0) {
      return "at least " + transactions + (transactions == 1 ? " transaction" : " transactions");
    }
    // An incident has no amount if some roles do not wait for a standby.
    if (object.path("loss_excluded").asBoolean() && object.path(bytesField).asLong(-1) == 0) {
      return "none";
    }
    if (object.hasNonNull("loss_limit_bytes")) {
      return "at most " + size(object, "loss_limit_bytes") + " of WAL";
    }
    if (!object.hasNonNull(bytesField)
        && !object.hasNonNull("loss_excluded")
        && !object.hasNonNull("new_primary")) {
      return "";
    }
    return object.path(bytesField).asLong() > 0
        ? "at least " + size(object, bytesField) + " of WAL"
        : "possible";
  }

  /** The API reports the kind FAILOVER even if no standby was promoted. */
  static String incidentKind(JsonNode incident) {
    if (incident.path("false_alarm").asBoolean()) {
      return "false alarm";
    }
    return text(incident, "kind").equals("FAILOVER") && !incident.hasNonNull("new_primary")
        ? "primary unavailable"
        : label(incident, "kind");
  }

  /** The API keeps the state RESOLVED while an incident still needs attention. */
  static String incidentState(JsonNode incident) {
    return (incident.path("awaiting_protection").asBoolean()
            ? "still open"
            : label(incident, "state"))
        + (incident.path("loss_unreviewed").asBoolean() ? ", review data loss" : "");
  }

  /** Returns a further line of output, or nothing if the value is empty. */
  static String optionalLine(String prefix, String value) {
    return value.isEmpty() ? "" : "\n" + prefix + value;
  }

  /** Returns a further line of output for each element of an array whose text is not empty. */
  static String formatLines(String prefix, JsonNode array, Function<JsonNode, String> text) {
    return array
        .valueStream()
        .map(item -> optionalLine(prefix, text.apply(item)))
        .collect(Collectors.joining());
  }

  /** Says whether writes work, in the words of the pages and notifications. */
  static String service(JsonNode cluster) {
    boolean excludesClients =
        cluster.at("/readiness/clients_misrouted").asBoolean()
            || cluster.at("/readiness/clients_locked_out").asBoolean();
    return switch (text(cluster, "diagnosis/kind")) {
      case "HEALTHY", "DEGRADED" -> excludesClients ? "some clients cannot write" : "writes work";
      case "COMMITS_STALLED", "WRITES_STALLED", "PRIMARY_DEAD", "NO_PRIMARY" -> "writes are down";
      case "FOLLOWING" -> "standby cluster";
      default -> "writes are not verified";
    };
  }

  static String degradation(JsonNode cluster) {
    return Stream.of("cause", "effect", "action")
        .map(part -> text(cluster, "degradation/" + part))
        .collect(Collectors.joining(" "))
        .strip();
  }
}
