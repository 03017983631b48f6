package org.failoverdashboard.bench.live;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.bench.servers.NodeServers;
import org.failoverdashboard.common.network.HostPort;

/** Generates a benchmark inventory with one single-node cluster per region. */
final class InventoryDocument {
  /** No shorter than the longest pause between two probes may be. */
  private static final int SILENCE_LIMIT_MS = 3_000;

  private InventoryDocument() {}

  /**
   * Everything about all nodes as the document that Failover Dashboard imports: JSON is YAML, too.
   */
  static Map<String, Object> build(NodeServers servers, int nodeCount, int probeIntervalMs) {
    List<Object> regions = new ArrayList<>();
    List<Object> clusters = new ArrayList<>();
    for (int i = 0; i < nodeCount; i++) {
      String regionCode = regionCode(i);
      regions.add(
          Map.of(
              "code", regionCode,
              "name", "Place " + i,
              "latitude", -50.0 + i * 37 % 115,
              "longitude", -170.0 + i * 71 % 340,
              "failure_domain", "domain-" + i % 20));
      clusters.add(
          Map.of(
              "name", "cluster-" + i,
              "policy",
                  Map.of(
                      "probe_interval_ms", probeIntervalMs, "silence_limit_ms", SILENCE_LIMIT_MS),
              "nodes", List.of(nodeEntry(i, regionCode, servers.address(i)))));
    }
    return Map.of("regions", regions, "clusters", clusters);
  }

  static String regionCode(int node) {
    return String.format("place-%04d", node);
  }

  private static Map<String, Object> nodeEntry(int i, String region, HostPort address) {
    return Map.of(
        "name",
        "node-" + i,
        "region",
        region,
        "role",
        "primary",
        "host",
        address.host(),
        "port",
        address.port(),
        "database",
        "postgres",
        "user",
        "postgres",
        "password",
        NodeServers.PASSWORD);
  }
}
