package org.failoverdashboard.history.domain.playback;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.history.api.playback.InventoryVerification;
import org.failoverdashboard.history.api.playback.InventoryVerification.Difference;
import org.failoverdashboard.history.domain.events.PayloadJson;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/** The states of all regions and clusters, by stream, as {@link InventoryProjection} has them. */
public final class InventoryStates {
  /** Defaults for fields that earlier releases did not record. */
  private static final Map<String, Object> DEFAULT_FIELDS = defaultFields();

  private final Map<String, Map<String, Object>> states = new TreeMap<>();

  /** Takes over what is known of a stream already, as JSON. */
  public void put(String stream, String state) {
    states.put(stream, PayloadJson.read(state));
  }

  /** Begins with what was kept of events that are gone. */
  public void begin(RetentionSnapshot snapshot) {
    states.compute(snapshot.stream(), (_, _) -> snapshot.state());
  }

  public void add(DomainEvent event) {
    states.compute(event.stream(), (_, before) -> InventoryProjection.after(before, event));
  }

  /** Compares these replayed states with the stored ones. */
  public InventoryVerification compare(InventoryStates stored) {
    JsonNode replayedTree = toJsonTree();
    JsonNode storedTree = stored.toJsonTree();
    return new InventoryVerification(
        PayloadJson.canonical(replayedTree),
        PayloadJson.canonical(storedTree),
        findDifference("", replayedTree, storedTree).orElse(null));
  }

  private JsonNode toJsonTree() {
    Map<String, Object> statesByStream = new HashMap<>();
    states.forEach((stream, state) -> {
      Map<String, Object> fullState = new HashMap<>(state);
      if (DomainEvent.clusterOf(stream).isPresent()) {
        DEFAULT_FIELDS.forEach(fullState::putIfAbsent);
      }
      fullState.putIfAbsent("tags", List.of());
      statesByStream.put(stream, fullState);
    });
    return PayloadJson.canonicalTree(PayloadJson.write(statesByStream));
  }

  private static Map<String, Object> defaultFields() {
    Map<String, Object> defaultFields = new HashMap<>(Map.of("term", 0, "nodes", Map.of()));
    new JsonMapper()
        .valueToTree(PolicyForm.of(Policy.FASTEST))
        .properties()
        .forEach(field -> defaultFields.put("policy." + field.getKey(), field.getValue()));
    return Map.copyOf(defaultFields);
  }

  private static Optional<Difference> findDifference(
      String path, @Nullable JsonNode replayed, @Nullable JsonNode stored) {
    if (Objects.equals(replayed, stored)) {
      return Optional.empty();
    }
    if (replayed == null || stored == null || !replayed.isObject() || !stored.isObject()) {
      // As text: 50 and 50.0 are one number, and two kinds of nodes.
      return Objects.equals(canonicalJson(replayed), canonicalJson(stored))
          ? Optional.empty()
          : Optional.of(new Difference(path, canonicalJson(replayed), canonicalJson(stored)));
    }
    TreeSet<String> fieldNames = new TreeSet<>();
    replayed.fieldNames().forEachRemaining(fieldNames::add);
    stored.fieldNames().forEachRemaining(fieldNames::add);
    return fieldNames.stream()
        .flatMap(name ->
            findDifference(
                path.isEmpty() ? name : path + "/" + name, replayed.get(name), stored.get(name))
                .stream())
        .findFirst();
  }

  private static @Nullable String canonicalJson(@Nullable JsonNode value) {
    return value == null ? null : PayloadJson.canonical(value);
  }
}
