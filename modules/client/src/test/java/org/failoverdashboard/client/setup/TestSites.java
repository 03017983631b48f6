package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.client.JsonTrees;
import org.failoverdashboard.client.setup.ClusterLayout.Member;
import org.failoverdashboard.common.network.HostPort;

/** Builds clusters of the nodes db1, db2 and so on. The regions rack1 and rack2 are in dc1. */
final class TestSites {
  private TestSites() {}

  static Sites of(String nodes) {
    return of(nodes, JsonTrees.object());
  }

  /**
   * @param nodes {@code REGION[:PROMOTION]} for each node, the primary first
   */
  static Sites of(String nodes, ObjectNode policy) {
    ObjectNode inventory = JsonTrees.object().set("policy", policy);
    List<Member> members = new ArrayList<>();
    Map<String, String> regions = new HashMap<>();
    for (String node : nodes.split(" ", -1)) {
      String name = "db" + (members.size() + 1);
      String[] fields = (node + ":allowed").split(":", -1);
      HostPort address = new HostPort(name, 5432);
      members.add(new Member(name, address, address, List.of(), new HostReport(""), false, false));
      regions.put(name, fields[0]);
      inventory
          .withArrayProperty("nodes")
          .addObject()
          .put("name", name)
          .put("region", fields[0])
          .put("promotion", fields[1]);
    }
    return new Sites(
        new ClusterLayout("orders", inventory, members),
        regions,
        new FailureDomains(Map.of("rack1", "dc1", "rack2", "dc1")));
  }
}
