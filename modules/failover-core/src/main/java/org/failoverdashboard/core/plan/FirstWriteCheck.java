package org.failoverdashboard.core.plan;

import java.time.Duration;
import java.util.Collection;
import org.failoverdashboard.core.api.FailoverStep;
import org.failoverdashboard.core.domain.DataLossEstimator;
import org.failoverdashboard.regions.api.inventory.Node;

/**
 * Verifies that the new primary accepts writes.
 *
 * <p>If no synchronous standby can be available yet, as in a two-node cluster, the write is
 * verified locally and the failover continues. The former primary can rejoin as that standby only
 * after the new primary is published.
 */
final class FirstWriteCheck {
  /**
   * A probe can precede the report of the promotion by this much, and the phases must stay in
   * order.
   */
  private static final Duration NEGLIGIBLE_DELAY = Duration.ofMillis(500);

  private final FailoverClaim claim;
  private final NodeOperations nodeOperations;
  private final FailoverLog failoverLog;
  private final StepAuthorizer stepAuthorizer;
  private final FailoverListener listener;
  private final FailoverAdvisor advisor;
  private final StepTimeouts stepTimeouts;
  private boolean awaitsStandby;

  FirstWriteCheck(
      FailoverClaim claim,
      NodeOperations nodeOperations,
      FailoverLog failoverLog,
      StepAuthorizer stepAuthorizer,
      FailoverListener listener,
      FailoverAdvisor advisor,
      StepTimeouts stepTimeouts) {
    this.claim = claim;
    this.nodeOperations = nodeOperations;
    this.failoverLog = failoverLog;
    this.stepAuthorizer = stepAuthorizer;
    this.listener = listener;
    this.advisor = advisor;
    this.stepTimeouts = stepTimeouts;
  }

  /**
   * @param standbys the standbys that are expected to stream soon
   * @throws NodeOperationException if even a local write fails
   */
  void verify(Node primary, Collection<Node> standbys)
      throws NodeOperationException, FailoverLogException, InterruptedException {
    Duration startDelay = startDelay(primary);
    if (isCommitAcknowledged(primary, standbys)) {
      listener.writable(primary, startDelay);
      return;
    }
    switch (commitLocally(primary)) {
      case ACKNOWLEDGED -> listener.writable(primary, startDelay);
      case LOCAL -> {
        awaitsStandby = true;
        listener.awaitingStandby(primary);
      }
    }
  }

  /** Repeats the check after the standbys stream, and returns whether commits are acknowledged. */
  boolean verifyAgain(Node primary, Collection<Node> streamingStandbys)
      throws FailoverLogException, InterruptedException {
    Duration startDelay = startDelay(primary);
    if (awaitsStandby && isCommitAcknowledged(primary, streamingStandbys)) {
      awaitsStandby = false;
      listener.writable(primary, startDelay);
    }
    if (awaitsStandby) {
      failoverLog.awaitsStandby(claim);
    }
    return !awaitsStandby;
  }

  /**
   * Returns how much later than a client this check starts its write, for example after waiting for
   * a slow standby or a new leader instance. That time is not part of the outage.
   */
  private Duration startDelay(Node primary) {
    Duration committingTime = advisor.committingFor(primary.id());
    return committingTime.compareTo(NEGLIGIBLE_DELAY) > 0 ? committingTime : Duration.ZERO;
  }

  private boolean isCommitAcknowledged(Node primary, Collection<Node> standbys)
      throws InterruptedException {
    if (!DataLossEstimator.hasCommitQuorum(claim.topology(), primary, standbys)) {
      return false;
    }
    try {
      // A timeout is no failed step: a standby may need longer to receive or replay its WAL.
      stepAuthorizer.renewIntent(FailoverStep.PROVE, primary);
      return nodeOperations.verifyWrite(primary, true, stepTimeouts.prove())
          == NodeOperations.WriteDurability.ACKNOWLEDGED;
    } catch (NodeOperationException timeout) {
      return false;
    }
  }

  private NodeOperations.WriteDurability commitLocally(Node primary)
      throws NodeOperationException, InterruptedException {
    return stepAuthorizer.runStep(
        FailoverStep.PROVE,
        primary,
        () -> nodeOperations.verifyWrite(primary, false, stepTimeouts.prove()));
  }
}
