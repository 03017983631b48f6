package org.failoverdashboard.regions.api.postgres;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The {@code synchronous_standby_names} by which this program has commits wait so that nothing is
 * lost: for any one of all nodes that may lead. The same text is right on each of them, since none
 * waits for itself.
 */
public final class QuorumList {
  /** With one alone, writes would stop as soon as either server is away. */
  public static final int FEWEST_STANDBYS = 2;

  /** As it is written here, and hardly by anybody else: a primary and at least two standbys. */
  private static final Pattern FORM =
      Pattern.compile("ANY 1 \\(\"([a-z0-9-]+(?:\", \"[a-z0-9-]+){2,})\"\\)");

  private QuorumList() {}

  public static String of(Collection<String> nodes) {
    return nodes.stream()
        .map(node -> '"' + node + '"')
        .collect(Collectors.joining(", ", "ANY 1 (", ")"));
  }

  /** Whom a setting names that is one of these; empty where it is none. */
  public static Optional<Set<String>> nodes(String setting) {
    Matcher form = FORM.matcher(setting);
    return form.matches()
        ? Optional.of(Set.copyOf(List.of(form.group(1).split("\", \"", -1))))
        : Optional.empty();
  }
}
