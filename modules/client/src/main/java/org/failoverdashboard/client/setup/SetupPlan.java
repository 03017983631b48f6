package org.failoverdashboard.client.setup;

import java.util.List;
import java.util.Map;

/**
 * Everything that setup would do. A cluster that is already set up has no steps.
 *
 * @param nodes a table of the nodes, for display
 * @param scripts the script of each host, by node name; they contain passwords
 */
public record SetupPlan(
    String cluster,
    String nodes,
    List<Step> steps,
    List<String> warnings,
    Map<String, String> scripts,
    String dashboardAddress) {
  /** One step, which is complete in itself, so that a later run can continue after it. */
  public record Step(String title, List<String> details, Runnable action) {}

  /** Runs the maintenance jobs that setup needs, and returns when they have succeeded. */
  public interface Jobs {
    void rebuild(String cluster, String node);

    void restart(String cluster);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("Cluster " + cluster + "\n" + nodes + "\n");
    for (int i = 0; i < steps.size(); i++) {
      text.append("\n").append(i + 1).append(". ").append(steps.get(i).title());
      steps.get(i).details().forEach(detail -> text.append("\n   - ").append(detail));
    }
    text.append(steps.isEmpty() ? "\nNothing to change." : "");
    warnings.forEach(warning -> text.append("\nWarning: ").append(warning));
    return text.toString();
  }
}
