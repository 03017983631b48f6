package org.failoverdashboard.web.operations;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster's commits wait for under its synchronous goal.
 *
 * @param standbys the sorted names of those that meet the goal
 * @param gated whether the lease gate confirms commits for them
 * @param awaitedStandbys those whose speed decides the commit latency
 */
record SynchronousOutlook(
    Policy policy, List<String> standbys, boolean gated, List<String> awaitedStandbys) {

  static SynchronousOutlook of(Cluster cluster) {
    List<String> standbys = primary(cluster).map(cluster::eligibleStandbys).orElse(List.of());
    boolean gated = cluster.policy().enforcesLossLimit() && spansFailureDomains(cluster);
    return new SynchronousOutlook(
        cluster.policy(), standbys, gated, gated ? standbysIn(cluster, true) : standbys);
  }

  static boolean spansFailureDomains(Cluster cluster) {
    return !standbysIn(cluster, false).isEmpty();
  }

  /** Returns the promotable standbys inside the primary's failure domain, or those outside it. */
  private static List<String> standbysIn(Cluster cluster, boolean sameDomain) {
    return primary(cluster).stream()
        .flatMap(primary ->
            cluster.promotableExcept(primary).stream()
                .filter(it -> it.failureDomain().equals(primary.failureDomain()) == sameDomain))
        .map(Node::name)
        .sorted()
        .toList();
  }

  private static Optional<Node> primary(Cluster cluster) {
    return Optional.ofNullable(cluster.primary()).flatMap(cluster::node);
  }

  /**
   * @param latencyMs of the awaited standbys; null if unknown
   */
  String summary(@Nullable Double latencyMs) {
    if (standbys.isEmpty()) {
      return "The cluster has no standby that could confirm commits.";
    }
    String fallback =
        policy.continuesWithoutStandby()
            ? "commits continue in the primary's region alone, and an alert fires"
            : "commits block";
    if (!gated) {
      return "With synchronous replication, commits wait for %s. %s If no such standby is available, %s."
          .formatted(String.join(" or ", standbys), describeLatency(latencyMs), fallback);
    }
    return "With a loss limit, commits return at local speed while %s lacks at most %s of WAL. %s The monitoring role needs REPLICATION. If no distant standby is available, %s."
        .formatted(
            String.join(" or ", standbys),
            UnitFormat.bytes(policy.maxLossBytes()),
            awaitedStandbys.isEmpty()
                ? "They wait only for a round trip to an instance in the primary's failure domain."
                : "They wait for %s and for an instance in the primary's failure domain. %s"
                    .formatted(String.join(" or ", awaitedStandbys), describeLatency(latencyMs)),
            fallback);
  }

  private static String describeLatency(@Nullable Double latencyMs) {
    return latencyMs == null
        ? "The added latency is unknown, because no recent write was replicated."
        : String.format(
            Locale.ROOT,
            "Each takes about %.1f ms longer, plus a disk flush on the standby.",
            latencyMs);
  }
}
