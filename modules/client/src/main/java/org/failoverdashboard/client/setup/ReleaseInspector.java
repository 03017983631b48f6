package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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
    List<Member> members = new ArrayList<>();
    for (JsonNode node : inventory.path("nodes")) {
      String nodeName = node.path("name").asText();
      boolean primary = node.path("role").asText().equals("primary");
      HostPort address = ClusterFinder.address(node);
      HostPort replicationAddress = ClusterFinder.replicationAddress(node);
      Optional<JsonNode> access =
          api.find(ApiClient.path("clusters", name, "nodes", nodeName, "host-access"));
      HostReport report;
      try {
        report = inspect(address);
        requireSameHost(nodeName, access, report);
      } catch (ClientException e) {
        String state =
            JsonTrees.findByName(states, nodeName).map(it -> it.path("state").asText()).orElse("");
        if (primary
            || !(node.path("maintenance").asBoolean() || SKIPPABLE_STATES.contains(state))) {
          throw new ClientException(
              e.status(),
              e.getMessage()
                  + (primary
                      ? ""
                      : "\nTo retire "
                          + nodeName
                          + " without changing its host, put it in maintenance."),
              e);
        }
        report = new HostReport("error\t" + e.getMessage());
      }
      members.add(
          primary ? 0 : members.size(),
          new Member(
              nodeName,
              address,
              replicationAddress,
              ipAddresses(address, replicationAddress),
              report,
              !report.values("error").isEmpty(),
              false));
    }
    return new ClusterLayout(name, inventory, members);
  }

  /** Inspects a server that must not be a node, under any of its names. */
  ClusterLayout inspectFormerNode(HostPort address) {
    List<String> ipAddresses = ipAddresses(address);
    for (JsonNode cluster : api.get("/inventory").path("clusters")) {
      for (JsonNode node : cluster.path("nodes")) {
        if (Stream.of(ClusterFinder.address(node), ClusterFinder.replicationAddress(node))
            .anyMatch(it ->
                it.equals(address)
                    || (it.port() == address.port()
                        && !Collections.disjoint(ipAddresses, ipAddresses(it))))) {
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

  /** The address of a dead host may have been given to another one. */
  private static void requireSameHost(String node, Optional<JsonNode> access, HostReport report) {
    if (access.isPresent()
        && access
            .get()
            .path("host_keys")
            .valueStream()
            .map(JsonNode::asText)
            .noneMatch(report.values("host_key")::contains)) {
      throw ClientException.refused(
          "The SSH host keys of "
              + node
              + " differ from the recorded ones. If it is the same host, run setup again first.");
    }
  }

  private static List<String> ipAddresses(HostPort... addresses) {
    return Stream.of(addresses)
        .flatMap(it -> ServerAddress.resolve(it.host()).stream())
        .distinct()
        .toList();
  }
}
