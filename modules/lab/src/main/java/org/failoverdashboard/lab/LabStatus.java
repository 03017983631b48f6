package org.failoverdashboard.lab;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.failoverdashboard.common.network.HostPort;
import org.jspecify.annotations.Nullable;

/** The current status of the lab's clusters and nodes. */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record LabStatus(List<ClusterStatus> clusters) {

  /** One cluster. */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  public record ClusterStatus(String name, boolean synchronous, List<NodeStatus> nodes) {}

  /**
   * The status of one node.
   *
   * @param role {@code primary}, {@code standby} or {@code down}
   * @param pid the postmaster's process ID; null if it is not running
   * @param port the port of the server itself, behind the proxies
   * @param address the address for instances and clients
   * @param replicationAddress the address for the other nodes
   */
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  public record NodeStatus(
      String name,
      String region,
      String role,
      @Nullable Long pid,
      int port,
      String address,
      String replicationAddress) {}

  /** Asks every node, behind its proxies. */
  static LabStatus of(Lab lab) {
    return new LabStatus(lab.clusters().stream().map(LabStatus::of).toList());
  }

  private static ClusterStatus of(LabCluster cluster) {
    return new ClusterStatus(
        cluster.name(),
        cluster.spec().synchronous(),
        cluster.nodes().stream().map(LabStatus::of).toList());
  }

  private static NodeStatus of(LabNode node) {
    HostPort address = node.address();
    return new NodeStatus(
        node.name(),
        node.region(),
        role(node),
        node.server().pid().orElse(null),
        node.server().port(),
        address.toString(),
        node.replicationAddress().toString());
  }

  private static String role(LabNode node) {
    if (!node.server().isRunning()) {
      return "down";
    }
    return node.isPrimary() ? "primary" : "standby";
  }
}
