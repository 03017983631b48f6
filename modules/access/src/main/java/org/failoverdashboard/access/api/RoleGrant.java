package org.failoverdashboard.access.api;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A role granted on one cluster or on the whole installation.
 *
 * @param cluster the cluster name; null for the whole installation
 */
public record RoleGrant(Role role, @Nullable String cluster) {
  private static final Pattern CLUSTER = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  public static RoleGrant everywhere(Role role) {
    return new RoleGrant(role, null);
  }

  /** Reads {@code operator} or {@code operator:orders}; empty when it is neither. */
  public static Optional<RoleGrant> parse(String text) {
    int colonIndex = text.indexOf(':');
    if (colonIndex < 0) {
      return Role.parse(text).map(RoleGrant::everywhere);
    }
    String cluster = text.substring(colonIndex + 1);
    return CLUSTER.matcher(cluster).matches()
        ? Role.parse(text.substring(0, colonIndex)).map(role -> new RoleGrant(role, cluster))
        : Optional.empty();
  }

  public String format() {
    return cluster == null ? role.word() : role.word() + ":" + cluster;
  }

  /**
   * Returns whether this grant covers the cluster. A null cluster requires an installation-wide
   * grant.
   */
  boolean appliesTo(@Nullable String clusterName) {
    return cluster == null || cluster.equals(clusterName);
  }

  /** Formats grants for storage: {@code viewer operator:orders}. */
  public static String formatAll(List<RoleGrant> grants) {
    return grants.stream().map(RoleGrant::format).collect(Collectors.joining(" "));
  }

  /** Parses stored grants and ignores unknown ones. */
  public static List<RoleGrant> parseAll(String text) {
    return Stream.of(text.split(" ", -1)).flatMap(part -> parse(part).stream()).toList();
  }
}
