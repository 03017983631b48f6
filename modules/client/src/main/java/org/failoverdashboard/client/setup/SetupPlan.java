package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Everything that setup would do. A cluster that is already set up has no steps.
 *
 * @param nodes a table of the nodes, for display
 * @param scripts the script of each host, by node name; they contain passwords
 * @param runningNodes those that every instance must be able to log in to afterwards
 * @param resumeHostChecks to be run after the steps, also if there are none
 */
public record SetupPlan(
    String cluster,
    String nodes,
    List<PlanStep> steps,
    List<String> warnings,
    Map<String, String> scripts,
    List<String> runningNodes,
    Runnable resumeHostChecks) {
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
        runningNodes,
        resumeHostChecks);
  }

  public JsonNode toJson() {
    return PlanStep.toJson(cluster, steps, warnings);
  }

  @Override
  public String toString() {
    return "Cluster " + cluster + "\n" + nodes + "\n" + PlanStep.format(steps, warnings);
  }
}
