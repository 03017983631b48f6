package org.failoverdashboard.monitoring.api.links;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Where the network is degraded.
 *
 * @param regions the region, a link's two regions in sorted order, or a node's region
 * @param name the instance, or the node as {@code cluster/node}; otherwise empty
 */
public record FaultLocation(FaultScope scope, List<String> regions, String name) {
  public static final FaultLocation UNKNOWN = new FaultLocation(FaultScope.UNKNOWN, List.of(), "");

  public static FaultLocation region(String code) {
    return new FaultLocation(FaultScope.REGION, List.of(code), "");
  }

  public static FaultLocation link(String region, String other) {
    return new FaultLocation(FaultScope.LINK, Stream.of(region, other).sorted().toList(), "");
  }

  public static FaultLocation node(Cluster cluster, Node node) {
    return new FaultLocation(
        FaultScope.NODE, List.of(node.region()), cluster.name() + "/" + node.name());
  }

  public static FaultLocation instance(String name) {
    return new FaultLocation(FaultScope.INSTANCE, List.of(), name);
  }

  /** Returns a short name, such as {@code region eu-west-1}. It is the subject of the alert. */
  public String label() {
    return switch (scope) {
      case REGION -> "region " + regions.getFirst();
      case LINK -> "link " + String.join(" to ", regions);
      case NODE -> "node " + name;
      case INSTANCE -> "instance " + name;
      case UNKNOWN -> "network";
    };
  }
}
