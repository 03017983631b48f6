package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * The log of a failover's intents and outcome in the control database.
 *
 * <p>Invariant: a write succeeds only while this instance holds the lease with the claim's token.
 * Otherwise it throws and records nothing.
 */
public interface FailoverLog {
  /** Records nothing, for a run that has no effect on a real cluster. */
  FailoverLog NONE =
      new FailoverLog() {
        @Override
        public void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps) {}

        @Override
        public void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams) {}

        @Override
        public String lastUpstream(Node standby) {
          return "";
        }

        @Override
        public void publish(FailoverClaim claim, Node primary, boolean lossless) {}

        @Override
        public void awaitsStandby(FailoverClaim claim) {}

        @Override
        public void completed(FailoverClaim claim) {}

        @Override
        public void abandoned(FailoverClaim claim, String reason) {}
      };

  /**
   * The timeout for recording an intent, which may be committed regardless. It is shorter than the
   * 2.5 s for which the lease stays valid locally, so that the leader can still release a quiesced
   * primary.
   */
  Duration WRITE_TIMEOUT = Duration.ofMillis(1_500);

  /** Atomically records the intent to run these steps on these nodes. */
  void recordIntent(FailoverClaim claim, Map<FailoverStep, List<Node>> steps)
      throws FailoverLogException;

  /** Like {@link #recordIntent}, and stores the assessment with the intent to promote. */
  default void recordPromotionIntent(
      FailoverClaim claim, Map<FailoverStep, List<Node>> steps, PromotionAssessment assessment)
      throws FailoverLogException {
    recordIntent(claim, steps);
  }

  /**
   * Records the intent to detach these standbys. A previously stored upstream is kept.
   *
   * @param upstreams each standby's {@code primary_conninfo}, which is stored encrypted
   */
  void recordDetachIntent(FailoverClaim claim, Map<Node, String> upstreams)
      throws FailoverLogException;

  /**
   * Returns the last known {@code primary_conninfo}, or an empty string. Uses a cached value while
   * the control database is unavailable.
   */
  String lastUpstream(Node standby) throws FailoverLogException;

  /**
   * Publishes the primary of the claim's term.
   *
   * @param lossless whether it provably holds all acknowledged commits
   */
  void publish(FailoverClaim claim, Node primary, boolean lossless) throws FailoverLogException;

  /** The new primary's commits wait for a synchronous standby that does not exist yet. */
  void awaitsStandby(FailoverClaim claim) throws FailoverLogException;

  /** Marks the failover as completed. */
  void completed(FailoverClaim claim) throws FailoverLogException;

  /** Marks the failover as abandoned. */
  void abandoned(FailoverClaim claim, String reason) throws FailoverLogException;
}
