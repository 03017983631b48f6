package org.failoverdashboard.web.page;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Generates WebSocket messages with added incidents from a real status response. */
final class IncidentMessageFixture {
  private final JsonNodeFactory json = JsonNodeFactory.instance;
  private final ObjectNode dashboardState;
  private final ArrayNode incidents = json.arrayNode();
  private final Instant now;
  private int count;

  /**
   * @param status what {@code GET /api/v1/status} answers
   */
  IncidentMessageFixture(JsonNode status, Instant now) {
    dashboardState = status.deepCopy();
    dashboardState.set("incidents", incidents);
    this.now = now;
  }

  /** Each newer than those before it. */
  IncidentMessageFixture addIncidents(int incidentCount, String state) {
    for (int i = 0; i < incidentCount; i++) {
      incidents.insert(0, incident(state));
    }
    return this;
  }

  /** An outage that is only simulated, at the first node of the first cluster. */
  IncidentMessageFixture addSimulatedOutage() {
    ObjectNode node = (ObjectNode) dashboardState.path("clusters").get(0).path("nodes").get(0);
    node.put("state", "DOWN").put("simulated", "outage");
    return this;
  }

  String firstRegion() {
    return dashboardState.path("clusters").get(0).path("nodes").get(0).path("region").asText();
  }

  String snapshot() {
    ObjectNode message = dashboardState.deepCopy();
    message.put("type", "snapshot").put("epoch", "trouble").put("seq", 1);
    return message.put("at", now.toString()).toString();
  }

  /** A new one, as it is pushed. */
  String incidentMessage(String state) {
    ObjectNode message = json.objectNode().put("type", "incident").put("seq", 2);
    message.put("at", now.toString()).set("incident", incident(state));
    return message.toString();
  }

  private ObjectNode incident(String state) {
    boolean open = state.equals("BLOCKED") || state.equals("RUNNING");
    String id = "01900000-0000-7000-8000-%012d".formatted(++count);
    @Nullable String endedAt = open ? null : now.toString();
    ObjectNode incident = json.objectNode().put("id", id).put("cluster", "cluster-" + count);
    incident.put("kind", "FAILOVER").put("state", state).put("old_primary", "node-" + count);
    incident.put("started_at", now.minusSeconds(100).toString()).put("ended_at", endedAt);
    incident.putNull("new_primary").putNull("rto_ms").putNull("rpo_bytes");
    incident.set("phases", json.arrayNode());
    return incident;
  }
}
