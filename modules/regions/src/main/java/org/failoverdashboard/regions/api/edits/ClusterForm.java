package org.failoverdashboard.regions.api.edits;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.failoverdashboard.regions.api.inventory.CloudNativePgRef;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as submitted by a user. Null means omitted.
 *
 * @param name required, unique and immutable
 * @param paused whether automatic actions are paused; false by default
 * @param tags unordered labels for filtering; none by default
 * @param patroni the Patroni REST API address in {@link PatroniApi} format. Omitted keeps the
 *     current value and empty removes it. Responses omit the password
 * @param poolers the PgBouncer processes. Omitted keeps them and an empty list removes them
 * @param dns the DNS names. Omitted keeps them and an empty object removes them
 * @param cloudnativepg the resource in {@link CloudNativePgRef} format. Omitted keeps the current
 *     value and empty removes it
 * @param clients the address that applications use. Omitted keeps it and an empty object removes it
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record ClusterForm(
    @Nullable String name,
    @Nullable PolicyForm policy,
    @Nullable Boolean paused,
    @Nullable List<String> tags,
    @Nullable String patroni,
    @Nullable List<NodeForm> nodes,
    @Nullable List<PoolerForm> poolers,
    @Nullable DnsForm dns,
    @Nullable String cloudnativepg,
    @Nullable ClientsForm clients) {

  /** Creates a form that leaves the poolers and DNS names unchanged. */
  public ClusterForm(
      @Nullable String name,
      @Nullable PolicyForm policy,
      @Nullable Boolean paused,
      @Nullable List<String> tags,
      @Nullable String patroniUrl,
      @Nullable List<NodeForm> nodes) {
    this(name, policy, paused, tags, patroniUrl, nodes, null, null, null, null);
  }

  /** Creates a form that leaves the Patroni address unchanged. */
  public ClusterForm(
      @Nullable String name,
      @Nullable PolicyForm policy,
      @Nullable Boolean paused,
      @Nullable List<String> tags,
      @Nullable List<NodeForm> nodes) {
    this(name, policy, paused, tags, null, nodes);
  }

  public ClusterForm withName(String newName) {
    return new ClusterForm(
        newName, policy, paused, tags, patroni, nodes, poolers, dns, cloudnativepg, clients);
  }

  public ClusterForm withPolicy(PolicyForm newPolicy) {
    return new ClusterForm(
        name, newPolicy, paused, tags, patroni, nodes, poolers, dns, cloudnativepg, clients);
  }

  public ClusterForm withPatroni(@Nullable String url) {
    return new ClusterForm(
        name, policy, paused, tags, url, nodes, poolers, dns, cloudnativepg, clients);
  }

  @Override
  public String toString() {
    return "ClusterForm[name=" + name + ", nodes=" + nodes + "]";
  }
}
