package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.monitoring.api.observations.SynchronousSetting;

/**
 * Chooses the {@code application_name} for a server that becomes a standby. It must match {@code
 * synchronous_standby_names}, or the standby cannot confirm commits (PostgreSQL manual, 19.6.2).
 */
public final class StandbyNameResolver {
  private StandbyNameResolver() {}

  /**
   * Returns the matching name in the primary's {@code synchronous_standby_names}, else in the
   * server's own, else the node name. A server that was never a standby may not report a name.
   */
  public static String of(NodeObservations server, ClusterObservations cluster) {
    String node = server.node().name();
    List<String> names =
        Stream.concat(
                Stream.of(server.receiverName()),
                likelyNames(
                    node,
                    cluster.nodes().stream()
                        .filter(other -> !other.node().equals(server.node()))
                        .filter(other -> !other.node().id().equals(cluster.cluster().primary()))
                        .map(other -> new Named(other.node().name(), other.receiverName()))
                        .toList()))
            .toList();
    return Stream.of(cluster.primary(), Optional.of(server))
        .flatMap(Optional::stream)
        .map(StandbyNameResolver::namesListedBy)
        .flatMap(listedNames ->
            names.stream().filter(name -> listedNames.contains(name.toLowerCase(Locale.ROOT))))
        .findFirst()
        .orElse(node);
  }

  /** A node name and its {@code application_name}. */
  record Named(String node, String name) {
    /** Returns both names without their common suffix. */
    private Named withoutCommonSuffix() {
      int end = 0;
      while (end < Math.min(node.length(), name.length())
          && node.charAt(node.length() - 1 - end) == name.charAt(name.length() - 1 - end)) {
        end++;
      }
      return new Named(
          node.substring(0, node.length() - end), name.substring(0, name.length() - end));
    }
  }

  /**
   * Guesses the names under which a node may be listed: its own, its own with underscores for
   * hyphens (unquoted names allow no hyphens), or one that follows the pattern of the other nodes,
   * such as {@code pg2} for {@code billing-2}.
   */
  static Stream<String> likelyNames(String node, List<Named> otherNodes) {
    List<Named> namingPatterns =
        otherNodes.stream().map(Named::withoutCommonSuffix).distinct().toList();
    return Stream.concat(
        Stream.of(node, node.replace('-', '_')),
        namingPatterns.stream()
            .filter(rule -> namingPatterns.size() == 1 && node.startsWith(rule.node()))
            .filter(rule -> otherNodes.stream().noneMatch(it -> it.node().equals(rule.node())))
            .map(rule -> rule.name() + node.substring(rule.node().length())));
  }

  private static List<String> namesListedBy(NodeObservations server) {
    String names = server.lastKnown().map(ServerState::synchronousStandbyNames).orElse("");
    String originalNames =
        FencingStandbyNames.isFencingValue(names) ? FencingStandbyNames.replaced(names) : names;
    return originalNames == null ? List.of() : SynchronousSetting.of(originalNames).names();
  }
}
