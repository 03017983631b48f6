package org.failoverdashboard.launcher;

import java.util.Objects;
import org.failoverdashboard.lab.LabStatus;
import org.failoverdashboard.lab.LabStatus.ClusterStatus;
import org.failoverdashboard.lab.LabStatus.NodeStatus;
import org.failoverdashboard.lab.control.LabClient;
import picocli.CommandLine.Command;

/** Implements {@code ./failover demo status}, which lists the nodes, roles and process ids. */
@Command(name = "status", description = "List the demo's nodes, roles and process ids.")
final class DemoStatusCommand implements LauncherCommand {
  private static final String ROW_FORMAT = "%-9s %-24s %-15s %-8s %8s  %s%n";

  @Override
  public boolean isUnprivileged() {
    return true;
  }

  @Override
  public void run(CommandContext commandContext) {
    LabStatus status = LabClient.in(DemoDirectory.of(commandContext)).status();
    commandContext.console().print(formatTable(status));
  }

  static String formatTable(LabStatus status) {
    StringBuilder table = new StringBuilder();
    table.append(String.format(ROW_FORMAT, "CLUSTER", "NODE", "REGION", "ROLE", "PID", "ADDRESS"));
    for (ClusterStatus cluster : status.clusters()) {
      for (NodeStatus node : cluster.nodes()) {
        table.append(
            String.format(
                ROW_FORMAT,
                cluster.name(),
                node.name(),
                node.region(),
                node.role(),
                Objects.requireNonNullElse(node.pid(), "-"),
                node.address()));
      }
    }
    return table.toString();
  }

  /** The process id of the first cluster's primary. */
  static String primaryPid(LabStatus status) {
    return status.clusters().getFirst().nodes().stream()
        .filter(node -> node.role().equals("primary"))
        .map(node -> String.valueOf(node.pid()))
        .findFirst()
        .orElse("PID");
  }
}
