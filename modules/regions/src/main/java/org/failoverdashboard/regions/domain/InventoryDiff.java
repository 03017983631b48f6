package org.failoverdashboard.regions.domain;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.failoverdashboard.regions.api.edits.InventoryChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.Action;
import org.failoverdashboard.regions.api.edits.InventoryChange.FieldChange;
import org.failoverdashboard.regions.api.edits.InventoryChange.What;
import org.jspecify.annotations.Nullable;

/**
 * Computes the differences between two inventories: regions first, then each cluster with its
 * nodes.
 */
final class InventoryDiff {
  private InventoryDiff() {}

  static List<InventoryChange> between(DeclaredInventory before, DeclaredInventory after) {
    List<InventoryChange> changes = new ArrayList<>();
    changes.addAll(compareByName(What.REGION, regionFields(before), regionFields(after)));
    var clusterChanges = compareByName(What.CLUSTER, clusterFields(before), clusterFields(after));
    var nodeChanges = compareByName(What.NODE, nodeFields(before), nodeFields(after));
    var changesByCluster =
        nodeChanges.stream()
            .collect(
                Collectors.groupingBy(node -> node.name().substring(0, node.name().indexOf('/'))));
    for (InventoryChange cluster : clusterChanges) {
      changes.add(cluster);
      changes.addAll(changesByCluster.getOrDefault(cluster.name(), List.of()));
    }
    return changes;
  }

  private static Map<String, Map<String, Object>> regionFields(DeclaredInventory inventory) {
    return indexByName(inventory.regions(), DeclaredRegion::code, DeclaredRegion::fields);
  }

  private static Map<String, Map<String, Object>> clusterFields(DeclaredInventory inventory) {
    return indexByName(inventory.clusters(), DeclaredCluster::name, DeclaredCluster::fields);
  }

  private static Map<String, Map<String, Object>> nodeFields(DeclaredInventory inventory) {
    Map<String, Map<String, Object>> fieldsByNode = new LinkedHashMap<>();
    for (DeclaredCluster cluster : inventory.clusters()) {
      for (DeclaredNode node : cluster.nodes()) {
        fieldsByNode.put(cluster.name() + "/" + node.name(), node.fields());
      }
    }
    return fieldsByNode;
  }

  private static <T> Map<String, Map<String, Object>> indexByName(
      List<T> items, Function<T, String> name, Function<T, Map<String, Object>> fields) {
    return items.stream()
        .collect(Collectors.toMap(name, fields, (first, other) -> first, LinkedHashMap::new));
  }

  private static List<InventoryChange> compareByName(
      What what, Map<String, Map<String, Object>> before, Map<String, Map<String, Object>> after) {
    Set<String> allNames = new LinkedHashSet<>(before.keySet());
    allNames.addAll(after.keySet());
    return allNames.stream()
        .map(name -> compareByName(what, name, before.get(name), after.get(name)))
        .toList();
  }

  private static InventoryChange compareByName(
      What what,
      String name,
      @Nullable Map<String, Object> before,
      @Nullable Map<String, Object> after) {
    if (after == null) {
      return new InventoryChange(what, name, Action.DELETED, List.of());
    }
    List<FieldChange> changes = fieldChanges(before == null ? Map.of() : before, after);
    if (before == null) {
      return new InventoryChange(what, name, Action.CREATED, changes);
    }
    Action action = changes.isEmpty() ? Action.UNCHANGED : Action.CHANGED;
    return new InventoryChange(what, name, action, changes);
  }

  private static List<FieldChange> fieldChanges(
      Map<String, Object> before, Map<String, Object> after) {
    Set<String> fieldNames = new LinkedHashSet<>(before.keySet());
    fieldNames.addAll(after.keySet());
    return fieldNames.stream()
        .filter(field -> !Objects.equals(before.get(field), after.get(field)))
        .map(field -> new FieldChange(field, before.get(field), after.get(field)))
        .toList();
  }
}
