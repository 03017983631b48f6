package org.failoverdashboard.regions.domain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.common.errors.InvalidInputException;
import org.failoverdashboard.common.errors.InvalidInputException.Violation;
import org.failoverdashboard.regions.api.edits.ServerCheck;
import org.failoverdashboard.regions.api.postgres.ServerIdentity;
import org.failoverdashboard.regions.domain.ServerSurvey.NodeName;

/**
 * Checks that new and changed nodes stand for the right servers. A server is identified by what it
 * reports, because it can have many addresses.
 */
final class IdentityRules {
  private final ServerSurvey survey;
  private final ServerCheck check;

  /** The node that each server belongs to. Submitted nodes are added as they are checked. */
  private final Map<ServerIdentity, NodeName> owners = new HashMap<>();

  private IdentityRules(ServerSurvey survey, ServerCheck check) {
    this.survey = survey;
    this.check = check;
  }

  /**
   * @throws InvalidInputException with each node that cannot be accepted
   */
  static void check(
      InventoryDraft draft, List<ClusterChange> changes, ServerSurvey survey, ServerCheck check) {
    IdentityRules rules = new IdentityRules(survey, check);
    rules.registerUnchangedNodes(changes);
    List<Violation> violations = new ArrayList<>();
    for (ClusterChange change : changes) {
      for (DeclaredNode node : change.nodesAfter()) {
        String path = draft.pathOf(change.name(), node.name());
        rules
            .checkConnection(change, node)
            .or(() -> rules.checkReplicationAddress(change, node))
            .ifPresent(it -> violations.add(new Violation(path + it.field(), it.reason())));
      }
    }
    InvalidInputException.throwIfAny(violations);
  }

  private void registerUnchangedNodes(List<ClusterChange> changes) {
    Set<String> changed = changes.stream().map(ClusterChange::name).collect(Collectors.toSet());
    survey
        .monitored()
        .forEach((node, identity) -> {
          if (!changed.contains(node.cluster())) {
            owners.put(identity, node);
          }
        });
    for (ClusterChange change : changes) {
      for (String name : change.nodesWhere((old, now) -> old.address().equals(now.address()))) {
        survey
            .identityBefore(change, change.nodeAfter(name).orElseThrow())
            .ifPresent(identity -> owners.put(identity, new NodeName(change.name(), name)));
      }
    }
  }

  private Optional<Violation> checkConnection(ClusterChange change, DeclaredNode node) {
    NodeName name = new NodeName(change.name(), node.name());
    Violation failure = survey.failures().get(name);
    if (failure != null) {
      return checkFailure(change, node, failure);
    }
    ServerReport server = survey.proposed().get(name);
    DeclaredNode old = change.nodeBefore(node.name()).orElse(null);
    if (server == null || (old != null && old.address().equals(node.address()))) {
      return Optional.empty();
    }
    return identityProblem(change, node, server)
        .map(problem -> new Violation("host", node.address() + " " + problem));
  }

  /**
   * A cluster in use must not lose a node: its primary would lose its route, and a former primary
   * could return without being fenced.
   */
  private Optional<Violation> checkFailure(
      ClusterChange change, DeclaredNode node, Violation failure) {
    boolean inUse =
        change.nodeBefore(node.name()).isPresent()
            && (node.primary() || !(node.maintenance() || isDownAtSameAddress(change, node)))
            && change.nodesBefore().stream()
                .anyMatch(it -> survey.identityBefore(change, it).isPresent());
    if (!inUse) {
      return check == ServerCheck.REQUIRED ? Optional.of(failure) : Optional.empty();
    }
    return Optional.of(
        new Violation(
            failure.field(),
            "%s. %s is in use, so change the server first and then save these settings%s"
                .formatted(
                    failure.reason(),
                    change.name(),
                    node.primary()
                        ? ""
                        : ", or put %s in maintenance and save them with check=false"
                            .formatted(node.name()))));
  }

  /** A standby that is down, or awaits its rebuild, cannot show whether new credentials work. */
  private boolean isDownAtSameAddress(ClusterChange change, DeclaredNode node) {
    DeclaredNode old = change.nodeBefore(node.name()).orElseThrow();
    return old.address().equals(node.address()) && survey.identityBefore(change, old).isEmpty();
  }

  private Optional<String> identityProblem(
      ClusterChange change, DeclaredNode node, ServerReport server) {
    NodeName owner =
        owners.putIfAbsent(server.identity(), new NodeName(change.name(), node.name()));
    if (owner != null) {
      return Optional.of(
          "is the same server as %s; enter another server, or edit that node to change its address"
              .formatted(owner));
    }
    DeclaredNode old = change.nodeBefore(node.name()).orElse(null);
    ServerIdentity previous = old == null ? null : survey.identityBefore(change, old).orElse(null);
    if (old != null && previous != null) {
      return previous.equals(server.identity())
          ? Optional.empty()
          : Optional.of(
              "is not the server of %s, which still responds at %s; keep that address, and add another server as a new node"
                  .formatted(node.name(), old.address()));
    }
    String expected = systemIdentifier(change).orElse(server.identity().systemIdentifier());
    if (!expected.equals(server.identity().systemIdentifier())) {
      return Optional.of(
          "belongs to another cluster: its system identifier is %s, but that of %s is %s; correct the address, or add the node with check=false if you will rebuild it"
              .formatted(server.identity().systemIdentifier(), change.name(), expected));
    }
    return old == null && server.acceptsWrites() && hasWritableNode(change)
        ? Optional.of(
            "accepts writes beside the primary of %s, and would be fenced; make it a standby first, or stop it and add it with check=false to rebuild it"
                .formatted(change.name()))
        : Optional.empty();
  }

  private boolean hasWritableNode(ClusterChange change) {
    return change.nodesBefore().stream()
        .flatMap(node -> survey.before(change, node).stream())
        .anyMatch(ServerReport::acceptsWrites);
  }

  /** Prefers the existing nodes to the submitted ones, and the primary to the standbys. */
  private Optional<String> systemIdentifier(ClusterChange change) {
    Comparator<DeclaredNode> primaryFirst = Comparator.comparing(node -> !node.primary());
    return Stream.concat(
            change.nodesBefore().stream()
                .sorted(primaryFirst)
                .flatMap(node -> survey.identityBefore(change, node).stream()),
            change.nodesAfter().stream()
                .sorted(primaryFirst)
                .flatMap(node -> survey.after(change, node).stream())
                .map(ServerReport::identity))
        .map(ServerIdentity::systemIdentifier)
        .findFirst();
  }

  /** After a promotion, commits wait for standbys that must find the node at this address. */
  private Optional<Violation> checkReplicationAddress(ClusterChange change, DeclaredNode node) {
    return check != ServerCheck.NONE
            && survey.closedReplicationPorts().contains(new NodeName(change.name(), node.name()))
        ? Optional.of(
            new Violation(
                "replication_port",
                node.replicationAddress()
                    + " refuses connections, so no standby could stream from "
                    + node.name()
                    + "; correct the port, or save it with check=false if only the other nodes can reach it"))
        : Optional.empty();
  }
}
