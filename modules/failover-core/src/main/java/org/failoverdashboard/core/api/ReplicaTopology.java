package org.failoverdashboard.core.api;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.failoverdashboard.common.postgres.Lsn;
import org.jspecify.annotations.Nullable;

/**
 * The place of a CloudNativePG cluster in a distributed topology ({@code spec.replica}).
 *
 * @param version the resource version that was read
 * @param self the cluster's name in the topology
 * @param primary the name of the cluster that should accept writes
 * @param externalClusters the names that it may replicate from
 * @param demoting whether the operator has fenced the instances or is still demoting the cluster
 * @param token null until the cluster has been demoted
 * @param blocker why its role cannot be changed; null if it can
 */
public record ReplicaTopology(
    String version,
    String self,
    String primary,
    List<String> externalClusters,
    boolean demoting,
    @Nullable DemotionToken token,
    @Nullable String blocker) {

  /** Describes the shutdown checkpoint of a demoted primary. */
  public record DemotionToken(
      String encoded, String systemIdentifier, int timeline, Lsn checkpoint) {}

  public ReplicaTopology {
    externalClusters = List.copyOf(externalClusters);
  }

  public boolean isPrimary() {
    return self.equals(primary);
  }

  /**
   * Returns the merge patch that demotes the cluster. A replica cluster must have no promotion
   * token.
   */
  public Map<String, @Nullable Object> demotion(String successor) {
    return patch(Map.of("primary", successor, "source", successor), null);
  }

  /**
   * Returns the merge patch that promotes the cluster.
   *
   * @param demotionToken null only to undo the cluster's own demotion, because the operator then
   *     promotes without waiting for WAL
   */
  public Map<String, @Nullable Object> promotion(@Nullable DemotionToken demotionToken) {
    return patch(Map.of("primary", self), demotionToken == null ? null : demotionToken.encoded());
  }

  /**
   * The version makes Kubernetes reject the patch if the resource has changed since it was read.
   */
  private Map<String, @Nullable Object> patch(
      Map<String, String> fields, @Nullable String promotionToken) {
    Map<String, @Nullable Object> replicaFields = new TreeMap<>(fields);
    replicaFields.put("promotionToken", promotionToken);
    return Map.of(
        "metadata", Map.of("resourceVersion", version), "spec", Map.of("replica", replicaFields));
  }
}
