package org.failoverdashboard.core.supervise.rejoin;

import java.util.UUID;
import java.util.function.Consumer;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Rebuilds a former primary as a standby, on its host. */
@FunctionalInterface
public interface RejoinAction {
  /**
   * The result of a rejoin.
   *
   * @param output the command's output, truncated
   * @param outdated whether the script refused to run because it cannot save the diverged WAL
   */
  record Result(boolean succeeded, String output, boolean outdated) {
    public Result(boolean succeeded, String output) {
      this(succeeded, output, false);
    }
  }

  /**
   * A node to rebuild as a standby of the primary.
   *
   * @param applicationName the name that the standby must stream with
   * @param incident the incident that replaced the node, or null
   * @param mustSave whether the node may hold acknowledged commits that the primary lacks
   */
  record Request(
      Cluster cluster,
      Node node,
      Node primary,
      String applicationName,
      @Nullable UUID incident,
      boolean mustSave) {}

  /**
   * Starts the rejoin without blocking.
   *
   * @param ended called once, from any thread
   */
  void begin(Request request, Consumer<Result> ended);
}
