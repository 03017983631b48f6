package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.regions.api.inventory.Node;
import org.jspecify.annotations.Nullable;

/** Receives the progress events of a failover. Methods must not block. */
public interface FailoverListener {
  /** A step is about to be taken; its intent is recorded. */
  void intended(FailoverStep step, Collection<Node> nodes);

  /** A step could not be taken. */
  void failed(FailoverStep step, Node node, String reason);

  /**
   * The failover waits for the replay of a standby.
   *
   * @param remainingTime null while its speed is unknown
   */
  default void replaying(Node standby, long remainingBytes, @Nullable Duration remainingTime) {}

  /** The former primary provably cannot acknowledge further commits. */
  void fenced(String description);

  /** The fence is not proven, but the policy allows the failover to continue. */
  void notFenced(String reason);

  /**
   * @param loss null if unknown
   * @param lossUnverified whether the estimate excludes a loss, but the former primary may have
   *     acknowledged commits whose wait a client canceled
   */
  void promoted(
      Node node, NodeOperations.Promoted promoted, @Nullable DataLoss loss, boolean lossUnverified);

  /** A real write was acknowledged. */
  void writable(Node node);

  /** A real write was acknowledged, and clients could already commit this long ago. */
  default void writable(Node node, Duration elapsed) {
    writable(node);
  }

  /** A write is durable locally, but commits are waiting for a synchronous standby. */
  void awaitingStandby(Node node);

  void published(Node node);

  /** Reports which standbys stream from the new primary and which do not yet. */
  void streamingAgain(Collection<Node> streamingNodes, Collection<Node> missingNodes);
}
