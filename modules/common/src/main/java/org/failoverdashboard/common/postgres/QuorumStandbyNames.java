package org.failoverdashboard.common.postgres;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Formats and recognizes the {@code synchronous_standby_names} value that Failover Dashboard sets
 * for lossless failover: any one of the promotable nodes. The same value works on every node,
 * because a node never waits for itself.
 */
public final class QuorumStandbyNames {
  /** With a single standby, writes would stop whenever either server is unavailable. */
  public static final int MIN_STANDBYS = 2;

  /** Matches the exact generated format, with a primary and at least two standbys. */
  private static final Pattern SETTING_PATTERN =
      Pattern.compile("ANY 1 \\(\"([a-z0-9-]+(?:\", \"[a-z0-9-]+){2,})\"\\)");

  private QuorumStandbyNames() {}

  public static String of(Collection<String> nodes) {
    return nodes.stream()
        .map(node -> '"' + node + '"')
        .collect(Collectors.joining(", ", "ANY 1 (", ")"));
  }

  /** Returns the listed nodes, or empty if the setting is not in the generated format. */
  public static Optional<Set<String>> nodes(String setting) {
    Matcher matcher = SETTING_PATTERN.matcher(setting);
    return matcher.matches()
        ? Optional.of(Set.copyOf(List.of(matcher.group(1).split("\", \"", -1))))
        : Optional.empty();
  }
}
