package org.failoverdashboard.regions.domain;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.regions.api.errors.InventoryConflictException;
import org.failoverdashboard.regions.api.inventory.PatroniApi;

/** Validates the consistency of the whole inventory after an edit. */
final class InventoryConsistencyValidator {
  private final InventoryDraft draft;
  private final ViolationCollector violationCollector;

  InventoryConsistencyValidator(InventoryDraft draft, ViolationCollector violationCollector) {
    this.draft = draft;
    this.violationCollector = violationCollector;
  }

  /**
   * @throws InventoryConflictException if the edit would remove a cluster's primary
   */
  void validate() {
    for (DeclaredCluster before : draft.before().clusters()) {
      draft.after().cluster(before.name()).ifPresent(after -> requirePrimaryKept(before, after));
    }
    Map<HostPort, String> nodesByAddress = new HashMap<>();
    collectUnchangedAddresses(nodesByAddress);
    for (DeclaredCluster cluster : draft.after().clusters()) {
      checkRegionOrder(cluster);
      checkPatroniPassword(cluster);
      checkPatroniHosts(cluster);
      checkRoutingNotShared(cluster);
      for (DeclaredNode node : cluster.nodes()) {
        checkRegionExists(cluster, node);
        if (isSubmitted(cluster, node)) {
          checkAddressUnused(cluster, node, nodesByAddress);
          checkStoredPassword(cluster, node);
        }
      }
    }
  }

  private void checkRoutingNotShared(DeclaredCluster cluster) {
    String clusterPath = draft.paths().get(InventoryDraft.key(cluster));
    if (clusterPath == null || cluster.clients().equals(DeclaredRouting.NONE)) {
      return;
    }
    for (DeclaredCluster other : draft.after().clusters()) {
      if (!other.name().equals(cluster.name())) {
        RoutingValidator.rejectShared(
            cluster, other, (field, reason) -> violationCollector.add(clusterPath + field, reason));
      }
    }
  }

  private static void requirePrimaryKept(DeclaredCluster before, DeclaredCluster after) {
    before
        .primary()
        .filter(primary -> after.node(primary.name()).isEmpty())
        .ifPresent(primary -> {
          throw new InventoryConflictException(
              "nodes",
              primary.name()
                  + " is the primary of "
                  + before.name()
                  + "; switch over to another node first, or delete the whole cluster");
        });
  }

  /** Ensures that a conflict is reported on the submitted node, regardless of cluster order. */
  private void collectUnchangedAddresses(Map<HostPort, String> nodesByAddress) {
    for (DeclaredCluster cluster : draft.after().clusters()) {
      for (DeclaredNode node : cluster.nodes()) {
        if (!isSubmitted(cluster, node)) {
          nodesByAddress.put(node.address(), cluster.name() + "/" + node.name());
        }
      }
    }
  }

  private void checkAddressUnused(
      DeclaredCluster cluster, DeclaredNode node, Map<HostPort, String> nodesByAddress) {
    String nodeName = cluster.name() + "/" + node.name();
    String otherNodeName = nodesByAddress.putIfAbsent(node.address(), nodeName);
    if (otherNodeName != null) {
      violationCollector.add(
          path(cluster, node) + "host",
          node.address()
              + " is already the address of "
              + otherNodeName
              + "; each server can be registered only once");
    }
  }

  /** A stored password is reused only for the address that it was entered for. */
  private void checkPatroniPassword(DeclaredCluster cluster) {
    PatroniApi api = cluster.patroni();
    boolean passwordMissing = api != null && api.user() != null && api.password() == null;
    boolean patroniUnchanged =
        draft
            .before()
            .cluster(cluster.name())
            .filter(it -> Objects.equals(it.patroni(), api))
            .isPresent();
    if (passwordMissing && !patroniUnchanged) {
      violationCollector.add(
          draft.paths().getOrDefault(InventoryDraft.key(cluster), "") + "patroni",
          "must include the user's password: https://user:password@{host}:8008");
    }
  }

  /** Skips stored hosts, so that they do not block other edits of the cluster. */
  private void checkPatroniHosts(DeclaredCluster cluster) {
    PatroniApi api = cluster.patroni();
    DeclaredCluster before =
        draft.before().cluster(cluster.name()).filter(it -> it.patroni() != null).orElse(null);
    for (DeclaredNode node : cluster.nodes()) {
      boolean hostUnchanged =
          before != null
              && before.node(node.name()).filter(it -> it.host().equals(node.host())).isPresent();
      if (api != null && !hostUnchanged && !api.isValidHost(node.host())) {
        violationCollector.add(
            isSubmitted(cluster, node)
                ? path(cluster, node) + "host"
                : draft.paths().getOrDefault(InventoryDraft.key(cluster), "") + "patroni",
            "The Patroni API cannot be reached at "
                + node.host()
                + ": use its IP address, or a name of letters, digits and hyphens that"
                + " does not end in a number");
      }
    }
  }

  private void checkStoredPassword(DeclaredCluster cluster, DeclaredNode node) {
    if (!(node.secret() instanceof PasswordSource.Stored)) {
      return;
    }
    Optional<DeclaredNode> oldNode = draft.before().node(cluster.name(), node.name());
    if (oldNode.isEmpty()) {
      violationCollector.add(
          path(cluster, node) + "password",
          "is missing; specify password, or password_reference as env:NAME or file:/PATH");
    } else if (!oldNode.get().address().equals(node.address())) {
      // Otherwise a user who can edit the node could send its password to their own server.
      violationCollector.add(
          path(cluster, node) + "password",
          "must be entered again when the address changes; the stored password is only"
              + " sent to "
              + oldNode.get().address());
    }
  }

  private void checkRegionExists(DeclaredCluster cluster, DeclaredNode node) {
    if (draft.after().region(node.region()).isPresent()) {
      return;
    }
    if (isSubmitted(cluster, node)) {
      violationCollector.add(path(cluster, node) + "region", unknownRegionMessage(node.region()));
    } else {
      violationCollector.add(
          "regions",
          "region "
              + node.region()
              + " is still used by node "
              + cluster.name()
              + "/"
              + node.name()
              + "; list the region here, or move the node first");
    }
  }

  private void checkRegionOrder(DeclaredCluster cluster) {
    String clusterPath = draft.paths().get(InventoryDraft.key(cluster));
    List<String> regionOrder = cluster.policy().regionOrder();
    for (int i = 0; i < regionOrder.size(); i++) {
      if (draft.after().region(regionOrder.get(i)).isEmpty()) {
        violationCollector.add(
            clusterPath == null ? "regions" : clusterPath + "policy.region_order[" + i + "]",
            unknownRegionMessage(regionOrder.get(i)));
      }
    }
  }

  private String unknownRegionMessage(String code) {
    return "there is no region "
        + code
        + "; create it first, with its coordinates: on the Inventory page, or under regions in an imported document";
  }

  private boolean isSubmitted(DeclaredCluster cluster, DeclaredNode node) {
    return draft.paths().containsKey(InventoryDraft.key(cluster, node));
  }

  private String path(DeclaredCluster cluster, DeclaredNode node) {
    return draft.paths().getOrDefault(InventoryDraft.key(cluster, node), "");
  }
}
