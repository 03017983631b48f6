package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.failoverdashboard.client.ApiClient;
import org.failoverdashboard.client.ClientException;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.common.network.HostPort;

/**
 * Inspects the hosts of a cluster that is in the inventory.
 *
 * @param inspection its report must have the host keys
 */
record HostInspector(ApiClient api, Function<HostPort, HostReport> inspection) {

  /** Skips the unreachable standbys that are in maintenance. */
  ClusterLayout inspect(String cluster) {
    return inspect(
        api.get(ApiClient.path("clusters", cluster)),
        node -> node.path("maintenance").asBoolean(),
        "To continue without %s, put it in maintenance.");
  }

  /**
   * A skipped member's report has only the {@code error}.
   *
   * @param maySkip whether a standby may fail its inspection
   * @param advice for any other standby, whose name replaces {@code %s}
   */
  ClusterLayout inspect(JsonNode inventory, Predicate<JsonNode> maySkip, String advice) {
    String name = inventory.path("name").asText();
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
        report = inspection.apply(address);
        requireSameHost(nodeName, access, report);
      } catch (ClientException e) {
        if (primary || !maySkip.test(node)) {
          throw new ClientException(
              e.status(),
              e.getMessage() + (primary ? "" : "\n" + advice.replace("%s", nodeName)),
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

  static List<String> ipAddresses(HostPort... addresses) {
    return Stream.of(addresses)
        .flatMap(it -> ServerAddress.resolve(it.host()).stream())
        .distinct()
        .toList();
  }
}
