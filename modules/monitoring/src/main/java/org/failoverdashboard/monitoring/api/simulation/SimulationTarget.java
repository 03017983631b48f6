package org.failoverdashboard.monitoring.api.simulation;

import java.util.Optional;
import org.failoverdashboard.common.events.DomainEvent;

/** The node, link or region on which a fault is simulated. {@link #word} is its text form. */
public sealed interface SimulationTarget {
  /** {@code node:orders/orders-us-east-1}. */
  record OfNode(String cluster, String node) implements SimulationTarget {}

  /** The replication link between two nodes, in both directions: {@code link:orders/NODE/NODE}. */
  record OfLink(String cluster, String node, String peer) implements SimulationTarget {}

  /** Every node in a region, across all clusters: {@code region:us-east-1}. */
  record OfRegion(String code) implements SimulationTarget {}

  default String word() {
    return switch (this) {
      case OfNode(String cluster, String node) -> "node:" + cluster + "/" + node;
      case OfLink(String cluster, String node, String peerName) ->
          "link:" + cluster + "/" + node + "/" + peerName;
      case OfRegion(String regionCode) -> "region:" + regionCode;
    };
  }

  /** Describes the target for users. */
  default String words() {
    return switch (this) {
      case OfNode(String cluster, String node) -> "node " + node + " of " + cluster;
      case OfLink(String cluster, String node, String peerName) ->
          "the link between " + node + " and " + peerName + " of " + cluster;
      case OfRegion(String regionCode) -> "region " + regionCode;
    };
  }

  /** Returns the event stream that records the simulation. */
  default String stream() {
    return switch (this) {
      case OfNode(String cluster, _) -> DomainEvent.clusterStream(cluster);
      case OfLink(String cluster, _, _) -> DomainEvent.clusterStream(cluster);
      case OfRegion(String regionCode) -> "region:" + regionCode;
    };
  }

  /** Parses the form of {@link #word}; empty if the text is invalid. */
  static Optional<SimulationTarget> of(String text) {
    int colonIndex = text.indexOf(':');
    String[] nameParts = text.substring(colonIndex + 1).split("/", -1);
    return switch ((colonIndex < 0 ? "" : text.substring(0, colonIndex)) + " " + nameParts.length) {
      case "node 2" -> Optional.of(new OfNode(nameParts[0], nameParts[1]));
      case "link 3" -> Optional.of(new OfLink(nameParts[0], nameParts[1], nameParts[2]));
      case "region 1" -> Optional.of(new OfRegion(nameParts[0]));
      default -> Optional.empty();
    };
  }
}
