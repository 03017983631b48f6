package org.failoverdashboard.core.supervise.rejoin;

import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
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
    /** Lines that PostgreSQL's programs print after the error itself. */
    private static final Pattern CONTINUATION_PATTERN =
        Pattern.compile(
            "^\\t|^(HINT|DETAIL):|^pg_\\w+: (hint:|detail:|removing |changes to tablespace)");

    private static final Pattern COPY_PATTERN =
        Pattern.compile("(?m)^rejoin: (.* A base backup.* is required)\\.$");

    public Result(boolean succeeded, String output) {
      this(succeeded, output, false);
    }

    /** Returns why rejoin.sh copied the node, and the size of that copy. Empty if it did not. */
    public Optional<String> copyReason() {
      return COPY_PATTERN.matcher(output).results().map(it -> it.group(1)).findFirst();
    }

    /** Returns why the command failed, on one line and without a final period. */
    public String cause() {
      if (outdated) {
        return "rejoin.sh on the host is too old. Install the current version";
      }
      String lastMessageLine =
          output
              .lines()
              .filter(it -> !it.isBlank() && !CONTINUATION_PATTERN.matcher(it).find())
              .reduce((_, last) -> last)
              .orElse("the command printed no error");
      return lastMessageLine.strip().replaceAll("^rejoin: |\\p{Cntrl}|\\.$", "");
    }
  }

  /**
   * A node to rebuild as a standby of the primary.
   *
   * @param applicationName the name that the standby must stream with
   * @param incident the incident that replaced the node, or null
   * @param mustSave whether the node may hold acknowledged commits that the primary lacks
   * @param unfenced whether the node may be accepting writes, and must be stopped even if it cannot
   *     rejoin
   */
  record Request(
      Cluster cluster,
      Node node,
      Node primary,
      String applicationName,
      @Nullable UUID incident,
      boolean mustSave,
      boolean unfenced) {
    public Request(
        Cluster cluster,
        Node node,
        Node primary,
        String applicationName,
        @Nullable UUID incident,
        boolean mustSave) {
      this(cluster, node, primary, applicationName, incident, mustSave, false);
    }
  }

  /**
   * Starts the rejoin without blocking.
   *
   * @param onCompletion called once, from any thread
   */
  void begin(Request request, Consumer<Result> onCompletion);

  /** Whether there is a command for this node. */
  default boolean isAvailable(Node node) {
    return true;
  }

  /** Whether the node's command is known to honor {@link Request#mustSave}. */
  default boolean savesDivergedWal(Node node) {
    return false;
  }

  /** Whether {@link #stopForSwitchover} is available. */
  default boolean canStop(Node node) {
    return false;
  }

  /**
   * Starts a clean shutdown of a quiesced primary, without blocking. The host starts the server
   * again unless the target is promoted soon.
   *
   * <p>A user's script may ignore the request to only stop, and rejoin the node. The target must
   * therefore hold every commit already.
   */
  default void stopForSwitchover(Request request, Consumer<Result> onCompletion) {
    onCompletion.accept(new Result(false, "the rejoin command cannot stop a server"));
  }

  /**
   * A script on the primary's host that waits for the request to stop the server. No method blocks.
   */
  interface PreparedStop {
    /** Whether the script has passed its checks. */
    boolean isReady();

    /** Continues like {@link RejoinAction#stopForSwitchover}. */
    void stop();

    /** Ends the script, which starts the server again if it has stopped it. */
    void cancel();
  }

  /**
   * Starts the script in advance. Empty for a user's command, which might stop the primary at once.
   */
  default Optional<PreparedStop> prepareStop(Request request, Consumer<Result> onCompletion) {
    return Optional.empty();
  }

  /**
   * Logs in to the source from the standby's host, with its {@code primary_conninfo}. Empty unless
   * that was tried and failed.
   */
  default Optional<String> streamingLoginError(Node standby, Node source)
      throws InterruptedException {
    return Optional.empty();
  }

  /** Whether a command to stop this node is still running. */
  default boolean isStopping(NodeId node) {
    return false;
  }
}
