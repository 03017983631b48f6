package org.failoverdashboard.core.readiness;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Identifies the findings that turn a promotion into an outage, even while the former primary's
 * host is running.
 */
final class TargetOutages {
  private TargetOutages() {}

  /** Returns the names of the nodes whose promotion these hits affect. */
  static List<String> affectedNodes(
      String check, List<ReadinessCheck.Hit> hits, ReadinessContext context) {
    Stream<String> names =
        switch (check) {
          case "commits-would-wait",
              "standbys-cannot-follow",
              "certificate-expired",
              "clients-refused",
              "replay-held-by-superuser" ->
              hits.stream().map(ReadinessCheck.Hit::name);
          case "load-balancer-incomplete" ->
              hits.stream().flatMap(hit -> hit.node().stream()).map(Node::name);
          case "dns-not-updated", "load-balancer-lost" ->
              context.standbys().map(standby -> standby.node().name());
          default -> Stream.empty();
        };
    return names.distinct().toList();
  }
}
