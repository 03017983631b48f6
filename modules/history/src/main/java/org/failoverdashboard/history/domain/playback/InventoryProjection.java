package org.failoverdashboard.history.domain.playback;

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
  private static final DateTimeFormatter MICROSECOND_FORMAT =
      new DateTimeFormatterBuilder().appendInstant(6).toFormatter();

  /** Event fields that are not part of the state. */
  private static final Set<String> IGNORED_FIELDS =
      Set.of("password", "password_stored", "patroni_password", "client_secrets", "role");

  private static final Set<String> CREATION_TYPES =
      Set.of("inventory.region_created", "inventory.cluster_created");

  /** Makes of a state the next one; null when there is nothing any more. */
  private interface Change {
    @Nullable Map<String, Object> after(Map<String, Object> state, DomainEvent event);
  }

  private static final Map<String, Change> CHANGES_BY_EVENT_TYPE =
      Map.ofEntries(
          entry("inventory.region_created", InventoryProjection::applyChanges),
          entry("inventory.region_changed", InventoryProjection::applyChanges),
          entry("inventory.region_deleted", (_, _) -> null),
          entry("inventory.cluster_created", InventoryProjection::applyChanges),
          entry("inventory.cluster_changed", InventoryProjection::applyChanges),
          entry("inventory.cluster_deleted", (_, _) -> null),
          entry("cluster.paused", (cluster, event) -> withSuspension(cluster, "paused", event)),
          entry("cluster.resumed", (cluster, _) -> resume(cluster, "paused")),
          entry("inventory.node_created", InventoryProjection::addNode),
          entry("inventory.node_changed", nodeChange(InventoryProjection::applyChanges)),
          entry("inventory.node_deleted", nodeChange((_, _) -> null)),
          entry(
              "node.maintenance_began",
              nodeChange((node, event) -> withSuspension(node, "maintenance", event))),
          entry("node.maintenance_ended", nodeChange((node, _) -> resume(node, "maintenance"))),
          entry("incident.ordered", InventoryProjection::advanceTerm),
          entry("failover.step_intended", InventoryProjection::advanceTerm),
          entry("incident.published", InventoryProjection::withPrimary),
          entry("cluster.primary_adopted", InventoryProjection::withPrimary));

  private InventoryProjection() {}

  /** The types of the events that change a state. */
  public static Set<String> types() {
    return CHANGES_BY_EVENT_TYPE.keySet();
  }

  /**
   * The state after an event of its stream.
   *
   * @param before null while there is no such region or cluster
   * @return null when there is none any more
   */
  public static @Nullable Map<String, Object> after(
      @Nullable Map<String, Object> before, DomainEvent event) {
    Change change = CHANGES_BY_EVENT_TYPE.get(event.type());
    if (change == null) {
      return before;
    }
    if (CREATION_TYPES.contains(event.type())) {
      return change.after(Map.of(), event);
    }
    return before == null ? null : change.after(before, event);
  }

  private static Map<String, Object> applyChanges(Map<String, Object> state, DomainEvent event) {
    Map<String, Object> newState = new HashMap<>(state);
    if (event.payload().get("changes") instanceof List<?> changes) {
      for (Object element : changes) {
        if (element instanceof Map<?, ?> change && change.get("field") instanceof String field) {
          putOrRemove(newState, field, change.get("to"));
        }
      }
    }
    newState.keySet().removeAll(IGNORED_FIELDS);
    for (String suspensionFlag : List.of("paused", "maintenance")) {
      if (!Boolean.TRUE.equals(newState.get(suspensionFlag))) {
        newState.remove(suspensionField(suspensionFlag));
      }
    }
    return newState;
  }

  private static void putOrRemove(Map<String, Object> state, String field, @Nullable Object value) {
    if (value == null) {
      state.remove(field);
    } else {
      state.put(field, value);
    }
  }

  private static Map<String, Object> withField(
      Map<String, Object> state, String field, Object value) {
    Map<String, Object> newState = new HashMap<>(state);
    newState.put(field, value);
    return newState;
  }

  private static String suspensionField(String flag) {
    return flag + "_said";
  }

  private static Map<String, Object> withSuspension(
      Map<String, Object> state, String flag, DomainEvent event) {
    Map<String, Object> suspension =
        Map.of(
            "kind", event.actor().kind(),
            "name", event.actor().name(),
            "since", MICROSECOND_FORMAT.format(event.at()),
            "reason", event.reason());
    return withField(withField(state, flag, true), suspensionField(flag), suspension);
  }

  private static Map<String, Object> resume(Map<String, Object> state, String flag) {
    Map<String, Object> newState = withField(state, flag, false);
    newState.remove(suspensionField(flag));
    return newState;
  }

  private static Map<String, Object> addNode(Map<String, Object> cluster, DomainEvent event) {
    Map<String, Object> newState = withNode(cluster, event, _ -> applyChanges(Map.of(), event));
    return event.payload().get("changes") instanceof List<?> changes
            && changes.contains(Map.of("field", "role", "to", "primary"))
        ? withField(newState, "primary", nodeName(event))
        : newState;
  }

  private static Change nodeChange(Change change) {
    return (cluster, event) ->
        withNode(cluster, event, node -> node == null ? null : change.after(node, event));
  }

  @SuppressWarnings("unchecked") // Of a JSON object, the names are texts.
  private static Map<String, Object> withNode(
      Map<String, Object> cluster,
      DomainEvent event,
      Function<@Nullable Map<String, Object>, @Nullable Map<String, Object>> change) {
    Map<String, Object> nodes = new HashMap<>();
    if (cluster.get("nodes") instanceof Map<?, ?> existingNodes) {
      nodes.putAll((Map<String, Object>) existingNodes);
    }
    String nodeName = nodeName(event);
    putOrRemove(nodes, nodeName, change.apply((Map<String, Object>) nodes.get(nodeName)));
    return withField(cluster, "nodes", nodes);
  }

  /** Node events use the name {@code cluster/node}. */
  private static String nodeName(DomainEvent event) {
    String qualifiedName = String.valueOf(event.payload().get("name"));
    return qualifiedName.substring(qualifiedName.indexOf('/') + 1);
  }

  /** Any action in a term implies that the term was claimed. */
  private static Map<String, Object> advanceTerm(Map<String, Object> cluster, DomainEvent event) {
    return term(event.payload()) > term(cluster)
        ? withField(cluster, "term", term(event.payload()))
        : cluster;
  }

  private static Map<String, Object> withPrimary(Map<String, Object> cluster, DomainEvent event) {
    return term(event.payload()) >= term(cluster)
            && event.payload().get("node") instanceof String primary
        ? withField(advanceTerm(cluster, event), "primary", primary)
        : advanceTerm(cluster, event);
  }

  private static long term(Map<String, Object> fields) {
    return fields.get("term") instanceof Number term ? term.longValue() : 0;
  }
}
