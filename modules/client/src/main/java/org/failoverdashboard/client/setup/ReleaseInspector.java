package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.common.network.HostPort;

/** Inspects the hosts for a release. Changes nothing. */
record ReleaseInspector(ApiClient api, OperatorSsh ssh) {
  /**
   * In any other state the server responds, so a failed login does not mean that its host is gone.
   */
  private static final Set<String> SKIPPABLE_STATES = Set.of("DOWN", "UNREACHABLE", "MAINTENANCE");

  /** A skipped member's report has only the {@code error}. */
  ClusterLayout inspectCluster(JsonNode inventory) {
    String name = inventory.path("name").asText();
    JsonNode states = api.get(ApiClient.path("clusters", name, "status")).path("nodes");
    return new HostInspector(api, this::inspect)
        .inspect(
            inventory,
            node ->
                node.path("maintenance").asBoolean()
                    || JsonTrees.findByName(states, node.path("name").asText())
                        .filter(it -> SKIPPABLE_STATES.contains(it.path("state").asText()))
                        .isPresent(),
            "To retire %s without changing its host, put it in maintenance.");
  }

  /** Inspects a server that must not be a node, under any of its names. */
  ClusterLayout inspectFormerNode(HostPort address) {
    List<String> ipAddresses = HostInspector.ipAddresses(address);
    for (JsonNode cluster : api.get("/inventory").path("clusters")) {
      for (JsonNode node : cluster.path("nodes")) {
        if (Stream.of(ClusterFinder.address(node), ClusterFinder.replicationAddress(node))
            .anyMatch(it ->
                it.equals(address)
                    || (it.port() == address.port()
                        && !Collections.disjoint(ipAddresses, HostInspector.ipAddresses(it))))) {
          throw ClientException.refused(
              "%s is still in the inventory. Use 'failover release %s %s'."
                  .formatted(address, cluster.path("name").asText(), node.path("name").asText()));
        }
      }
    }
    HostReport report = inspect(address);
    if (!report.values("monitored").isEmpty()) {
      throw ClientException.refused(
          "A Failover Dashboard instance is connected to "
              + address
              + ". Release its cluster there.");
    }
    return new ClusterLayout(
        "",
        MissingNode.getInstance(),
        List.of(
            new Member(address.toString(), address, address, ipAddresses, report, false, false)));
  }

  private HostReport inspect(HostPort address) {
    HostReport report =
        new HostReport(
            ssh.run(
                address.host(),
                ReleaseScripts.forServer(address).render("inspect-release.sh"),
                ""));
    ClusterFinder.requireValidHba(address, report);
    return report;
  }
}
