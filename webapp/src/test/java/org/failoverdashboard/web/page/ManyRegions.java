package org.failoverdashboard.web.page;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Random;

/** Generates WebSocket messages for many single-node regions from a real status response. */
final class ManyRegions {
  private static final String[] STATES = {"DOWN", "LAGGING", "STALE", "UNKNOWN", "DISCONNECTED"};

  private final JsonNodeFactory json = JsonNodeFactory.instance;
  private final ObjectNode dashboardState;
  private final JsonNode cluster;
  private final Random random;
  private final int count;
  private long seq = 1;

  /**
   * @param status what {@code GET /api/v1/status} answers
   */
  ManyRegions(JsonNode status, int count, long seed) {
    dashboardState = status.deepCopy();
    cluster = status.path("clusters").get(0);
    random = new Random(seed);
    this.count = count;
    ArrayNode regions = json.arrayNode();
    ArrayNode clusters = json.arrayNode();
    for (int i = 0; i < count; i++) {
      regions.add(region(i));
      clusters.add(cluster(i, i % 40 == 0 ? STATES[i / 40 % STATES.length] : "PRIMARY", 0));
    }
    dashboardState.set("regions", regions);
    dashboardState.set("clusters", clusters);
  }

  String snapshot() {
    ObjectNode message = dashboardState.deepCopy();
    message.put("type", "snapshot").put("epoch", "many").put("seq", seq).put("at", now());
    return message.toString();
  }

  /** A change of some cluster, as one is pushed. */
  String randomChange() {
    return changeMessage(cluster(random.nextInt(count), "PRIMARY", random.nextInt(1_000)));
  }

  private String changeMessage(ObjectNode cluster) {
    ObjectNode message = json.objectNode();
    message.put("type", "cluster").put("seq", ++seq).put("at", now());
    message.set("cluster", cluster);
    return message.toString();
  }

  /** All that stands in the region of that number is down. */
  String failureMessage(int i) {
    return changeMessage(cluster(i, "DOWN", 0));
  }

  private static String now() {
    return Instant.now().toString();
  }

  private ObjectNode region(int i) {
    return json.objectNode()
        .put("code", regionCode(i))
        .put("name", "Place " + i)
        .put("latitude", -50 + i * 37 % 115)
        .put("longitude", -170 + i * 71 % 340)
        .put("failure_domain", "domain-" + i % 20)
        .put("version", 1);
  }

  private ObjectNode cluster(int i, String state, int roundTrip) {
    ObjectNode copy = cluster.deepCopy();
    ObjectNode node = copy.path("nodes").get(0).deepCopy();
    node.put("id", "node-" + i).put("name", "node-" + i).put("region", regionCode(i));
    node.put("state", state).put("role", "primary").put("round_trip_ms", roundTrip);
    copy.put("id", "cluster-" + i).put("name", "cluster-" + i).put("primary", "node-" + i);
    copy.set("nodes", json.arrayNode().add(node));
    return copy;
  }

  private static String regionCode(int i) {
    return "place-" + String.format("%04d", i);
  }
}
