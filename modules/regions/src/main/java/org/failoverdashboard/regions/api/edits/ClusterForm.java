package org.failoverdashboard.regions.api.edits;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import org.failoverdashboard.regions.api.inventory.PatroniApi;
import org.failoverdashboard.regions.api.policy.PolicyForm;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as people declare it. Null means left out.
 *
 * @param name required; unique; never changes
 * @param paused true while no automatic action may touch it; by default false
 * @param tags short words to filter by, in no order; none by default
 * @param patroni where the Patroni that fails it over takes orders, as {@link PatroniApi} reads it;
 *     left out it stays as it is, and empty there is none. Handed out without the password
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record ClusterForm(
    @Nullable String name,
    @Nullable PolicyForm policy,
    @Nullable Boolean paused,
    @Nullable List<String> tags,
    @Nullable String patroni,
    @Nullable List<NodeForm> nodes) {

  /** One that says nothing of Patroni. */
  public ClusterForm(
      @Nullable String name,
      @Nullable PolicyForm policy,
      @Nullable Boolean paused,
      @Nullable List<String> tags,
      @Nullable List<NodeForm> nodes) {
    this(name, policy, paused, tags, null, nodes);
  }

  @Override
  public String toString() {
    return "ClusterForm[name=" + name + ", nodes=" + nodes + "]";
  }
}
