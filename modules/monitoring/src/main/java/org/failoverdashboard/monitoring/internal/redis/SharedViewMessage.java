package org.failoverdashboard.monitoring.internal.redis;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.sharing.PeerView;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;

/**
 * The JSON message in which an instance shares its view of a cluster and its failed probes.
 *
 * @param at when it was written, on the instance's wall clock
 */
record SharedViewMessage(
    @JsonProperty("observer") String instance,
    Instant at,
    ClusterView view,
    List<Unusable> unusable) {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .addModule(
              new SimpleModule()
                  .addSerializer(ClusterId.class, ToStringSerializer.instance)
                  .addSerializer(NodeId.class, ToStringSerializer.instance)
                  .addSerializer(Lsn.class, ToStringSerializer.instance))
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .build();

  /**
   * A node that the instance cannot probe.
   *
   * @param since when the failure began, on the instance's wall clock
   */
  record Unusable(NodeId node, FailureKind kind, Instant since) {}

  static SharedViewMessage create(
      String instanceName,
      ClusterView view,
      ClusterObservations observations,
      long nowNanos,
      Instant now) {
    List<Unusable> unusable =
        observations.nodes().stream()
            .map(node -> toUnusable(node, nowNanos, now))
            .flatMap(Optional::stream)
            .toList();
    return new SharedViewMessage(instanceName, now, view, unusable);
  }

  String toJson() {
    try {
      return JSON.writeValueAsString(this);
    } catch (JsonProcessingException unexpected) {
      throw new IllegalStateException("Cannot serialize a cluster view", unexpected);
    }
  }

  private static Optional<Unusable> toUnusable(NodeObservations node, long nowNanos, Instant now) {
    long unusableSinceNanos = node.unusableSince().orElse(nowNanos);
    return node.failure()
        .map(failed ->
            new Unusable(
                node.node().id(),
                failed.kind(),
                now.minus(Duration.ofNanos(nowNanos - unusableSinceNanos))));
  }

  /**
   * Parses only the fields needed, because other versions may add fields or enum values.
   *
   * @throws IllegalArgumentException if the message is malformed
   */
  static PeerView parsePeerView(String json) {
    try {
      JsonNode document = JSON.readTree(json);
      JsonNode view = document.path("view");
      Map<String, String> names = new HashMap<>();
      view.path("nodes").forEach(n -> names.put(n.path("id").asText(), n.path("name").asText()));
      return new PeerView(
          document.path("observer").asText(),
          new ClusterId(UUID.fromString(view.path("id").asText())),
          view.path("name").asText(),
          view.path("term").asLong(),
          parseKind(Diagnosis.Kind.class, view.path("diagnosis"), Diagnosis.Kind.UNKNOWN),
          view.path("diagnosis").path("evidence").asText(),
          toUnusable(document.path("unusable"), names),
          Duration.ZERO);
    } catch (JsonProcessingException | DateTimeParseException parseFailure) {
      throw new IllegalArgumentException("Malformed cluster view message", parseFailure);
    }
  }

  private static List<PeerView.Unusable> toUnusable(JsonNode entries, Map<String, String> names) {
    List<PeerView.Unusable> unusable = new ArrayList<>();
    for (JsonNode entry : entries) {
      String nodeId = entry.path("node").asText();
      unusable.add(
          new PeerView.Unusable(
              names.getOrDefault(nodeId, nodeId),
              parseKind(FailureKind.class, entry, FailureKind.ERROR),
              Instant.parse(entry.path("since").asText())));
    }
    return unusable;
  }

  private static <E extends Enum<E>> E parseKind(Class<E> type, JsonNode parent, E fallback) {
    try {
      return Enum.valueOf(type, parent.path("kind").asText());
    } catch (IllegalArgumentException unknownValue) {
      return fallback;
    }
  }
}
