package org.failoverdashboard.regions.domain;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.regions.api.edits.ClusterForm;
import org.failoverdashboard.regions.api.edits.NodeForm;
import org.failoverdashboard.regions.api.inventory.CloudNativePgRef;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/**
 * A validated cluster definition with defaults applied and at most one primary.
 *
 * @param patroni the Patroni REST API, or null; has no password if the stored one is kept
 */
public record DeclaredCluster(
    String name,
    Policy policy,
    boolean paused,
    List<String> tags,
    @Nullable PatroniApi patroni,
    List<DeclaredNode> nodes,
    DeclaredRouting clients,
    @Nullable CloudNativePgRef cloudNativePg) {
  public DeclaredCluster {
    tags = List.copyOf(tags);
    nodes = List.copyOf(nodes);
  }

  public Optional<DeclaredNode> node(String nodeName) {
    return nodes.stream().filter(node -> node.name().equals(nodeName)).findFirst();
  }

  public Optional<DeclaredNode> primary() {
    return nodes.stream().filter(DeclaredNode::primary).findFirst();
  }

  boolean isManagedElsewhere() {
    return patroni != null || cloudNativePg != null;
  }

  /** See {@link Cluster#eligibleStandbys}. */
  List<String> eligibleStandbys(String primaryName) {
    return policy
        .synchronousGoal()
        .eligible(
            node(primaryName).orElseThrow(),
            nodes.stream()
                .filter(it -> !it.name().equals(primaryName) && it.promotion() != Promotion.NEVER)
                .toList());
  }

  /** Whether the goal enforces a loss limit, and a standby in another failure domain allows it. */
  boolean usesGate() {
    return policy.enforcesLossLimit()
        && primary()
            .filter(it -> promotableStandbys().anyMatch(other -> !inSameDomain(it, other)))
            .isPresent();
  }

  /** Whether the primary has a promotable standby in its own failure domain. */
  boolean hasLocalStandby() {
    return primary()
        .filter(it -> promotableStandbys().anyMatch(other -> inSameDomain(it, other)))
        .isPresent();
  }

  private Stream<DeclaredNode> promotableStandbys() {
    return nodes.stream().filter(it -> !it.primary() && it.promotion() != Promotion.NEVER);
  }

  private static boolean inSameDomain(DeclaredNode first, DeclaredNode second) {
    return first.failureDomain().equals(second.failureDomain());
  }

  public DeclaredCluster withNodes(List<DeclaredNode> newNodes) {
    return new DeclaredCluster(
        name, policy, paused, tags, patroni, newNodes, clients, cloudNativePg);
  }

  public DeclaredCluster withPatroni(@Nullable PatroniApi other) {
    return new DeclaredCluster(name, policy, paused, tags, other, nodes, clients, cloudNativePg);
  }

  public DeclaredCluster withClients(DeclaredRouting other) {
    return new DeclaredCluster(name, policy, paused, tags, patroni, nodes, other, cloudNativePg);
  }

  /** Returns the Patroni secret to encrypt, or null if no password was submitted. */
  public @Nullable String patroniSecret() {
    String password = patroni == null ? null : patroni.password();
    return password == null
        ? null
        : PatroniApi.secret(
            nodes.stream().map(DeclaredNode::host).distinct().sorted().toList(), password);
  }

  /** Returns the fields for comparison and display, without the nodes. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    PolicyField.all(policy).forEach((field, value) -> fields.put("policy." + field, value));
    fields.put("paused", paused);
    fields.put("tags", tags);
    if (patroni != null) {
      fields.put("patroni", patroni.displayAddress());
      if (patroni.password() != null) {
        fields.put("patroni_password", "(a new password)");
      }
    }
    if (cloudNativePg != null) {
      fields.put("cloudnativepg", cloudNativePg.toString());
    }
    fields.putAll(clients.fields());
    return fields;
  }

  public ClusterForm toForm() {
    return formWith(
        PolicyForm.of(policy), paused, nodes.stream().map(DeclaredNode::toForm).toList());
  }

  /** Returns a form with another policy or pause state. A null node list keeps the nodes. */
  ClusterForm formWith(
      PolicyForm newPolicy, boolean newPaused, @Nullable List<NodeForm> nodeForms) {
    return new ClusterForm(
        name,
        newPolicy,
        newPaused,
        tags,
        patroni == null ? null : patroni.displayAddress(),
        nodeForms,
        clients.poolerForms(),
        clients.dnsForm(),
        cloudNativePg == null ? null : cloudNativePg.toString(),
        clients.clientsForm());
  }
}
