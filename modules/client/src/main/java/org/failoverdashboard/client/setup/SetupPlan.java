package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that setup would do. A cluster that is already set up has no steps.
 *
 * @param nodes a table of the nodes, for display
 * @param scripts the script of each host, by node name; they contain passwords
 * @param linesToKeep by node name; empty without {@code --check}
 * @param runningNodes those that every instance must be able to log in to afterwards
 * @param resumeHostChecks to be run after the steps, also if there are none
 * @param patroni null unless Patroni runs the cluster
 */
public record SetupPlan(
    String cluster,
    String nodes,
    List<PlanStep> steps,
    List<String> warnings,
    Map<String, String> scripts,
    Map<String, List<String>> linesToKeep,
    List<String> runningNodes,
    Runnable resumeHostChecks,
    @Nullable PatroniAssessment patroni) {
  /** Runs the maintenance jobs that setup needs, and returns when they have succeeded. */
  public interface Jobs {
    void rebuild(String cluster, String node);

    void restart(String cluster);
  }

  public SetupPlan followedBy(List<PlanStep> moreSteps) {
    return new SetupPlan(
        cluster,
        nodes,
        Stream.concat(steps.stream(), moreSteps.stream()).toList(),
        warnings,
        scripts,
        linesToKeep,
        runningNodes,
        resumeHostChecks,
        patroni);
  }

  public JsonNode toJson() {
    ObjectNode result = PlanStep.toJson(cluster, steps, warnings);
    linesToKeep.forEach(
        (node, lines) -> lines.forEach(result.withObjectProperty("keep").putArray(node)::add));
    return patroni == null ? result : result.set("patroni", patroni.toJson());
  }

  /** Lists the lines to keep, once for all nodes on which they are equal. */
  public String describeLinesToKeep() {
    return linesToKeep.keySet().stream()
        .collect(
            Collectors.groupingBy(linesToKeep::get, LinkedHashMap::new, Collectors.joining(", ")))
        .entrySet()
        .stream()
        .map(it ->
            "\n\nKeep these lines on " + it.getValue() + ".\n" + String.join("\n", it.getKey()))
        .collect(Collectors.joining());
  }

  @Override
  public String toString() {
    return "Cluster "
        + cluster
        + "\n"
        + nodes
        + "\n"
        + Objects.toString(patroni, "")
        + PlanStep.format(steps, warnings);
  }
}
