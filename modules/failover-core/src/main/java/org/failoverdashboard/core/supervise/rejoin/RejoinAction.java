package org.failoverdashboard.core.supervise.rejoin;

import java.util.function.Consumer;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/** Rebuilds a former primary as a standby, on its host. */
@FunctionalInterface
public interface RejoinAction {
  /**
   * The result of a rejoin.
   *
   * @param output the command's output, truncated
   */
  record Result(boolean succeeded, String output) {}

  /**
   * Starts the rejoin without blocking.
   *
   * @param applicationName the name that the standby must stream with
   * @param ended called once, from any thread
   */
  void begin(
      Cluster cluster, Node node, Node primary, String applicationName, Consumer<Result> ended);
}
