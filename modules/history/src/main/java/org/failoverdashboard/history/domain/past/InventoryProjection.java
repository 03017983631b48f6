package org.failoverdashboard.history.domain.past;

import static java.util.Map.entry;

import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.failoverdashboard.common.events.DomainEvent;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the inventory state of a region or cluster from its events. Passwords and row versions
 * are not included.
 *
 * <p>A state is a JSON object with the field names of the change events. A cluster's state also
 * contains its term, primary and nodes. It depends on no other stream.
 */
public final class InventoryProjection {
  /** As fine as the database keeps it. */
  private static final DateTimeFormatter MICROSECONDS =
      new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

  /** Event fields that are not part of the state. */
  private static final Set<String> NO_STATE =
      Set.of("password", "password_stored", "patroni_password", "client_secrets", "role");

  private static final Set<String> CREATIONS =
      Set.of("inventory.region_created", "inventory.cluster_created");

  /** Makes of a state the next one; null when there is nothing any more. */
  private interface Change {
    @Nullable Map<String, Object> after(Map<String, Object> state, DomainEvent event);
  }

  private static final Map<String, Change> CHANGES =
      Map.ofEntries(
          entry("inventory.region_created", InventoryProjection::changed),
          entry("inventory.region_changed", InventoryProjection::changed),
          entry("inventory.region_deleted", (_, _) -> null),
          entry("inventory.cluster_created", InventoryProjection::changed),
          entry("inventory.cluster_changed", InventoryProjection::changed),
          entry("inventory.cluster_deleted", (_, _) -> null),
          entry("cluster.paused", (cluster, event) -> suspend(cluster, "paused", event)),
          entry("cluster.resumed", (cluster, _) -> resume(cluster, "paused")),
          entry("inventory.node_created", InventoryProjection::joined),
          entry("inventory.node_changed", ofNode(InventoryProjection::changed)),
          entry("inventory.node_deleted", ofNode((_, _) -> null)),
          entry(
              "node.maintenance_began",
              ofNode((node, event) -> suspend(node, "maintenance", event))),
          entry("node.maintenance_ended", ofNode((node, _) -> resume(node, "maintenance"))),
          entry("incident.ordered", InventoryProjection::inTerm),
          entry("failover.step_intended", InventoryProjection::inTerm),
          entry("incident.published", InventoryProjection::withPrimary),
          entry("cluster.primary_adopted", InventoryProjection::withPrimary));

  private InventoryProjection() {}

  /** The types of the events that change a state. */
  public static Set<String> types() {
    return CHANGES.keySet();
  }

  /**
   * The state after an event of its stream.
   *
   * @param before null while there is no such region or cluster
   * @return null when there is none any more
   */
  public static @Nullable Map<String, Object> after(
      @Nullable Map<String, Object> before, DomainEvent event) {
    Change change = CHANGES.get(event.type());
    if (change == null) {
      return before;
    }
    if (CREATIONS.contains(event.type())) {
      return change.after(Map.of(), event);
    }
    return before == null ? null : change.after(before, event);
  }

  private static Map<String, Object> changed(Map<String, Object> state, DomainEvent event) {
    Map<String, Object> after = new HashMap<>(state);
    if (event.payload().get("changes") instanceof List<?> changes) {
      for (Object each : changes) {
        if (each instanceof Map<?, ?> change && change.get("field") instanceof String field) {
          put(after, field, change.get("to"));
        }
      }
    }
    after.keySet().removeAll(NO_STATE);
    for (String hands : List.of("paused", "maintenance")) {
      if (!Boolean.TRUE.equals(after.get(hands))) {
        after.remove(suspensionField(hands));
      }
    }
    return after;
  }

  private static void put(Map<String, Object> state, String field, @Nullable Object value) {
    if (value == null) {
      state.remove(field);
    } else {
      state.put(field, value);
    }
  }

  private static Map<String, Object> with(Map<String, Object> state, String field, Object value) {
    Map<String, Object> after = new HashMap<>(state);
    after.put(field, value);
    return after;
  }

  private static String suspensionField(String hands) {
    return hands + "_said";
  }

  private static Map<String, Object> suspend(
      Map<String, Object> state, String hands, DomainEvent event) {
    Map<String, Object> by =
        Map.of(
            "kind", event.actor().kind(),
            "name", event.actor().name(),
            "since", MICROSECONDS.format(event.at()),
            "reason", event.reason());
    return with(with(state, hands, true), suspensionField(hands), by);
  }

  private static Map<String, Object> resume(Map<String, Object> state, String hands) {
    Map<String, Object> after = with(state, hands, false);
    after.remove(suspensionField(hands));
    return after;
  }

  private static Map<String, Object> joined(Map<String, Object> cluster, DomainEvent event) {
    Map<String, Object> after = withNode(cluster, event, _ -> changed(Map.of(), event));
    return event.payload().get("changes") instanceof List<?> changes
            && changes.contains(Map.of("field", "role", "to", "primary"))
        ? with(after, "primary", nodeName(event))
        : after;
  }

  private static Change ofNode(Change change) {
    return (cluster, event) ->
        withNode(cluster, event, node -> node == null ? null : change.after(node, event));
  }

  @SuppressWarnings("unchecked") // Of a JSON object, the names are texts.
  private static Map<String, Object> withNode(
      Map<String, Object> cluster,
      DomainEvent event,
      Function<@Nullable Map<String, Object>, @Nullable Map<String, Object>> change) {
    Map<String, Object> nodes = new HashMap<>();
    if (cluster.get("nodes") instanceof Map<?, ?> known) {
      nodes.putAll((Map<String, Object>) known);
    }
    String name = nodeName(event);
    put(nodes, name, change.apply((Map<String, Object>) nodes.get(name)));
    return with(cluster, "nodes", nodes);
  }

  /** Node events use the name {@code cluster/node}. */
  private static String nodeName(DomainEvent event) {
    String name = String.valueOf(event.payload().get("name"));
    return name.substring(name.indexOf('/') + 1);
  }

  /** Any action in a term implies that the term was claimed. */
  private static Map<String, Object> inTerm(Map<String, Object> cluster, DomainEvent event) {
    return term(event.payload()) > term(cluster)
        ? with(cluster, "term", term(event.payload()))
        : cluster;
  }

  private static Map<String, Object> withPrimary(Map<String, Object> cluster, DomainEvent event) {
    return term(event.payload()) >= term(cluster)
            && event.payload().get("node") instanceof String primary
        ? with(inTerm(cluster, event), "primary", primary)
        : inTerm(cluster, event);
  }

  private static long term(Map<String, Object> of) {
    return of.get("term") instanceof Number term ? term.longValue() : 0;
  }
}
