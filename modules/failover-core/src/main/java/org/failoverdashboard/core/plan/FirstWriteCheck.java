package org.failoverdashboard.core.plan;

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
  private final FailoverClaim claim;
  private final NodeOperations nodeOperations;
  private final FailoverLog failoverLog;
  private final StepAuthorizer stepAuthorizer;
  private final FailoverListener report;
  private final StepTimeouts stepTimeouts;
  private boolean awaitsStandby;

  FirstWriteCheck(
      FailoverClaim claim,
      NodeOperations nodeOperations,
      FailoverLog failoverLog,
      StepAuthorizer stepAuthorizer,
      FailoverListener report,
      StepTimeouts stepTimeouts) {
    this.claim = claim;
    this.nodeOperations = nodeOperations;
    this.failoverLog = failoverLog;
    this.stepAuthorizer = stepAuthorizer;
    this.report = report;
    this.stepTimeouts = stepTimeouts;
  }

  /**
   * @param followers the standbys that are expected to stream soon
   * @throws NodeOperationException if even a local write fails
   */
  void verify(Node primary, Collection<Node> followers)
      throws NodeOperationException, FailoverLogException, InterruptedException {
    if (acknowledged(primary, followers)) {
      report.writable(primary);
      return;
    }
    switch (write(primary, false)) {
      case ACKNOWLEDGED -> report.writable(primary);
      case LOCAL -> {
        awaitsStandby = true;
        failoverLog.awaitsStandby(claim);
        report.awaitingStandby(primary);
      }
    }
  }

  /** Repeats the check after the standbys stream, and returns whether commits are acknowledged. */
  boolean verifyAgain(Node primary, Collection<Node> streaming)
      throws FailoverLogException, InterruptedException {
    if (awaitsStandby && acknowledged(primary, streaming)) {
      awaitsStandby = false;
      report.writable(primary);
    }
    return !awaitsStandby;
  }

  private boolean acknowledged(Node primary, Collection<Node> followers)
      throws InterruptedException {
    if (!DataLossEstimator.hasCommitQuorum(claim.electorate(), primary, followers)) {
      return false;
    }
    try {
      return write(primary, true) == NodeOperations.WriteDurability.ACKNOWLEDGED;
    } catch (NodeOperationException waitedInVain) {
      return false;
    }
  }

  private NodeOperations.WriteDurability write(Node primary, boolean standbys)
      throws NodeOperationException, InterruptedException {
    return stepAuthorizer.runStep(
        FailoverStep.PROVE,
        primary,
        () -> nodeOperations.verifyWrite(primary, standbys, stepTimeouts.prove()));
  }
}
