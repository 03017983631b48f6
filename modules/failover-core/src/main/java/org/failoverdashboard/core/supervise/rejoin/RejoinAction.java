package org.failoverdashboard.core.supervise.rejoin;

import java.util.function.Consumer;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;

/** Makes an old primary a standby again, on its host. */
@FunctionalInterface
public interface RejoinAction {
  /**
   * What came of it.
   *
   * @param output for people, shortened
   */
  record Result(boolean succeeded, String output) {}

  /**
   * Begins, and returns at once.
   *
   * @param applicationName by which it has to stream from the primary
   * @param ended is told once, from whichever thread
   */
  void begin(
      Cluster cluster, Node node, Node primary, String applicationName, Consumer<Result> ended);
}
