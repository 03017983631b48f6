package org.failoverdashboard.regions.api.hooks;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.inventory.Node;

/** The points at which a configured command runs. The constant names are stored in events. */
public enum Hook {
  FENCE("fence command"),
  FENCE_TEST("fence test command"),
  BEFORE_PROMOTION("before-promotion hook"),
  AFTER_PROMOTION("after-promotion hook"),
  AFTER_FAILURE("after-failure hook"),
  RESTART("restart command"),
  ROUTE("route command");

  private final String label;

  Hook(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  public String setting() {
    return "FAILOVER_" + name() + "_COMMAND";
  }

  /** Returns the names of the placeholders that the command may use. */
  public List<String> placeholders() {
    Stream<String> specificPlaceholders =
        switch (this) {
          case FENCE, FENCE_TEST, RESTART -> nodePlaceholders("node");
          case BEFORE_PROMOTION, AFTER_PROMOTION ->
              Stream.concat(nodePlaceholders("old_primary"), nodePlaceholders("new_primary"));
          case ROUTE -> nodePlaceholders("new_primary");
          case AFTER_FAILURE -> Stream.concat(nodePlaceholders("old_primary"), Stream.of("rule"));
        };
    Stream<String> commonPlaceholders =
        switch (this) {
          case FENCE_TEST, RESTART -> Stream.of("cluster");
          case ROUTE -> Stream.of("cluster", "term");
          case FENCE, BEFORE_PROMOTION, AFTER_PROMOTION, AFTER_FAILURE ->
              Stream.of("cluster", "operation", "incident", "term");
        };
    return Stream.concat(commonPlaceholders, specificPlaceholders).toList();
  }

  /** Returns the placeholder values that describe a node in the given role. */
  public static Map<String, String> values(String role, Node node) {
    return Map.of(
        role,
        node.name(),
        role + "_host",
        node.address().host(),
        role + "_port",
        Integer.toString(node.address().port()),
        role + "_region",
        node.region());
  }

  private static Stream<String> nodePlaceholders(String role) {
    return Stream.of(role, role + "_host", role + "_port", role + "_region");
  }
}
