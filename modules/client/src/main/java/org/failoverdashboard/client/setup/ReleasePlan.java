package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a release would do.
 *
 * @param cluster null for a server that is not in the inventory
 * @param stays what is left on the hosts
 * @param haproxy the change that the user must make
 * @param protection says which system protects the cluster; null unless it goes to Patroni
 */
public record ReleasePlan(
    @Nullable String cluster,
    String title,
    List<PlanStep> steps,
    List<String> warnings,
    List<String> stays,
    String haproxy,
    @Nullable Supplier<String> protection) {
  public JsonNode toJson() {
    ObjectNode result = PlanStep.toJson(cluster, steps, warnings).put("haproxy", haproxy);
    stays.forEach(result.putArray("stays")::add);
    return result;
  }

  @Override
  public String toString() {
    return title
        + "\n"
        + PlanStep.format(steps, warnings)
        + (stays.isEmpty() ? "" : "\n\nWhat stays:\n   - " + String.join("\n   - ", stays))
        + "\n\n"
        + haproxy;
  }
}
