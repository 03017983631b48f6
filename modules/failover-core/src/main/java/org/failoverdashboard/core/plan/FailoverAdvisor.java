package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;

/** Gives a running failover access to the current monitoring and leadership state. */
public interface FailoverAdvisor {
  /** Vetoes nothing, for a run that has no effect on a real cluster. */
  FailoverAdvisor NONE =
      new FailoverAdvisor() {
        @Override
        public Optional<GuardVeto> currentVeto(PreFailoverTopology preFailoverTopology) {
          return Optional.empty();
        }

        @Override
        public boolean isLeader() {
          return true;
        }

        @Override
        public boolean isProvenDead(Node promotedNode) {
          return false;
        }

        @Override
        public void onWritable(Node promotedNode) {}

        @Override
        public void onStreaming(Node standby, Node promotedNode) {}
      };

  /**
   * Returns the veto that now forbids the promotion, if any. Performs no I/O.
   *
   * @param preFailoverTopology includes the overrides of a manual request
   */
  Optional<GuardVeto> currentVeto(PreFailoverTopology preFailoverTopology);

  /** Returns the veto once the standbys are detached and the loss is known. */
  default Optional<GuardVeto> currentVeto(PreFailoverTopology preFailoverTopology, DataLoss loss) {
    return currentVeto(preFailoverTopology);
  }

  /** Whether this instance is the leader. Performs no I/O. */
  boolean isLeader();

  /**
   * Whether the promotion candidate is proven dead, by the same standard of votes and witnesses as
   * the former primary. May take seconds.
   */
  boolean isProvenDead(Node promotedNode) throws InterruptedException;

  /**
   * Reports that the node accepts writes. Starts a probe in the background, so that its synchronous
   * settings are known if it fails soon.
   */
  void onWritable(Node promotedNode);

  /** Reports that the standby streams from the promoted node and can act as its witness. */
  void onStreaming(Node standby, Node promotedNode);

  /** Whether the latest probe of the node succeeded. Performs no I/O. */
  default boolean isResponding(NodeId node) {
    return false;
  }

  /** Returns the cluster's commands. There are none by default, so a warm-up cannot run one. */
  default HookRunner hooks() {
    return HookRunner.NONE;
  }

  /** Returns how long probes have shown that clients can commit on the node. Performs no I/O. */
  default Duration committingFor(NodeId node) {
    return Duration.ZERO;
  }
}
