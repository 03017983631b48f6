package org.failoverdashboard.history.domain.past;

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
import org.failoverdashboard.history.api.past.InventoryVerification;
import org.failoverdashboard.history.api.past.InventoryVerification.Difference;
import org.failoverdashboard.history.domain.events.PayloadJson;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/** The states of all regions and clusters, by stream, as {@link InventoryProjection} has them. */
public final class InventoryStates {
  /** Defaults for fields that earlier releases did not record. */
  private static final Map<String, Object> DEFAULTS = defaults();

  private final Map<String, Map<String, Object>> states = new TreeMap<>();

  /** Takes over what is known of a stream already, as JSON. */
  public void put(String stream, String state) {
    states.put(stream, PayloadJson.read(state));
  }

  /** Begins with what was kept of events that are gone. */
  public void begin(RetentionSnapshot kept) {
    states.compute(kept.stream(), (_, _) -> kept.state());
  }

  public void add(DomainEvent event) {
    states.compute(event.stream(), (_, before) -> InventoryProjection.after(before, event));
  }

  /** Compares these replayed states with the stored ones. */
  public InventoryVerification compare(InventoryStates stored) {
    JsonNode told = tree();
    JsonNode there = stored.tree();
    return new InventoryVerification(
        PayloadJson.canonical(told),
        PayloadJson.canonical(there),
        difference("", told, there).orElse(null));
  }

  private JsonNode tree() {
    Map<String, Object> all = new HashMap<>();
    states.forEach((stream, state) -> {
      Map<String, Object> whole = new HashMap<>(state);
      if (DomainEvent.clusterOf(stream).isPresent()) {
        DEFAULTS.forEach(whole::putIfAbsent);
      }
      whole.putIfAbsent("tags", List.of());
      all.put(stream, whole);
    });
    return PayloadJson.canonicalTree(PayloadJson.write(all));
  }

  private static Map<String, Object> defaults() {
    Map<String, Object> defaults = new HashMap<>(Map.of("term", 0, "nodes", Map.of()));
    new JsonMapper()
        .valueToTree(PolicyForm.of(Policy.FASTEST))
        .properties()
        .forEach(field -> defaults.put("policy." + field.getKey(), field.getValue()));
    return Map.copyOf(defaults);
  }

  private static Optional<Difference> difference(
      String path, @Nullable JsonNode told, @Nullable JsonNode stored) {
    if (Objects.equals(told, stored)) {
      return Optional.empty();
    }
    if (told == null || stored == null || !told.isObject() || !stored.isObject()) {
      // As text: 50 and 50.0 are one number, and two kinds of nodes.
      return Objects.equals(text(told), text(stored))
          ? Optional.empty()
          : Optional.of(new Difference(path, text(told), text(stored)));
    }
    TreeSet<String> names = new TreeSet<>();
    told.fieldNames().forEachRemaining(names::add);
    stored.fieldNames().forEachRemaining(names::add);
    return names.stream()
        .flatMap(name ->
            difference(path.isEmpty() ? name : path + "/" + name, told.get(name), stored.get(name))
                .stream())
        .findFirst();
  }

  private static @Nullable String text(@Nullable JsonNode value) {
    return value == null ? null : PayloadJson.canonical(value);
  }
}
