package org.failoverdashboard.regions.domain;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One cluster before and after an edit.
 *
 * @param before null if the edit creates it
 * @param after null if the edit deletes it
 */
public record ClusterChange(
    String name, @Nullable DeclaredCluster before, @Nullable DeclaredCluster after) {

  /** Returns the clusters that the draft creates, changes or deletes. */
  public static List<ClusterChange> of(InventoryDraft draft) {
    Map<String, DeclaredCluster> before = byName(draft.before());
    Map<String, DeclaredCluster> after = byName(draft.after());
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .sorted()
        .map(name -> new ClusterChange(name, before.get(name), after.get(name)))
        .filter(it -> !Objects.equals(it.before, it.after))
        .toList();
  }

  public static List<ClusterChange> dependingOnServers(InventoryDraft draft) {
    return of(draft).stream().filter(ClusterChange::dependsOnServers).toList();
  }

  private static Map<String, DeclaredCluster> byName(DeclaredInventory inventory) {
    return inventory.clusters().stream().collect(Collectors.toMap(DeclaredCluster::name, it -> it));
  }

  public List<DeclaredNode> nodesBefore() {
    return before == null ? List.of() : before.nodes();
  }

  List<DeclaredNode> nodesAfter() {
    return after == null ? List.of() : after.nodes();
  }

  Optional<DeclaredNode> nodeBefore(String node) {
    return before == null ? Optional.empty() : before.node(node);
  }

  public Optional<DeclaredNode> nodeAfter(String node) {
    return after == null ? Optional.empty() : after.node(node);
  }

  List<DeclaredNode> removedNodes() {
    return nodesBefore().stream().filter(it -> nodeAfter(it.name()).isEmpty()).toList();
  }

  List<DeclaredNode> addedNodes() {
    return nodesAfter().stream().filter(it -> nodeBefore(it.name()).isEmpty()).toList();
  }

  /** Returns the names of the remaining nodes whose old and new versions match the condition. */
  List<String> nodesWhere(BiPredicate<DeclaredNode, DeclaredNode> condition) {
    return nodesBefore().stream()
        .filter(old -> nodeAfter(old.name()).filter(now -> condition.test(old, now)).isPresent())
        .map(DeclaredNode::name)
        .toList();
  }

  /** Returns the nodes that are removed, or change an address, their place or their promotion. */
  List<String> alteredNodes() {
    List<String> changed =
        nodesWhere((old, now) ->
            !old.address().equals(now.address())
                || !old.replicationAddress().equals(now.replicationAddress())
                || !old.region().equals(now.region())
                || !old.failureDomain().equals(now.failureDomain())
                || old.promotion() != now.promotion());
    return Stream.concat(removedNodes().stream().map(DeclaredNode::name), changed.stream())
        .toList();
  }

  /** Whether the cluster exists before and after the edit, and this property differs. */
  boolean changes(Function<DeclaredCluster, @Nullable Object> property) {
    return before != null
        && after != null
        && !Objects.equals(property.apply(before), property.apply(after));
  }

  /** Whether the cluster is deleted, or passes to or from another failover manager. */
  boolean changesManager() {
    return after == null || changes(DeclaredCluster::isManagedElsewhere);
  }

  /** Whether the goal changes, or commits begin to block. Letting them continue is always safe. */
  boolean changesCommitRule() {
    return changes(it -> it.policy().synchronousGoal())
        || (changes(it -> it.policy().continuesWithoutStandby())
            && Objects.requireNonNull(before).policy().continuesWithoutStandby());
  }

  /** Whether a failover or switchover must not start from the cluster as it was before. */
  public boolean changesTopology() {
    return before != null
        && (changesManager()
            || !alteredNodes().isEmpty()
            || !addedNodes().isEmpty()
            || changesCommitRule()
            || changes(it -> it.policy().otherDomains())
            || changes(it -> it.clients().routing().poolers()));
  }

  /** Whether the plan depends on the state of the servers. Other edits contact none. */
  boolean dependsOnServers() {
    return before == null
        || after == null
        || !alteredNodes().isEmpty()
        || !addedNodes().isEmpty()
        || !nodesWhere((old, now) -> !old.hasSameConnection(now)).isEmpty()
        || changesCommitRule();
  }
}
