package org.failoverdashboard.core.domain;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ProbeResult;
import org.failoverdashboard.regions.api.policy.Policy;

/** Computes how much longer the timing profile waits for a dead primary to return. */
final class FailoverDelays {
  private FailoverDelays() {}

  /** The grace period starts when the shutdown ends, because its checkpoint can take minutes. */
  static Duration remainingShutdownGrace(DecisionSnapshot snapshot) {
    return shutdownNanos(snapshot)
        .map(sinceNanos ->
            policy(snapshot).shutdownGrace().minusNanos(snapshot.nowNanos() - sinceNanos))
        .orElse(Duration.ZERO);
  }

  /** Returns when the primary was last seen shutting down; empty after a crash. */
  static Optional<Long> shutdownNanos(DecisionSnapshot snapshot) {
    return failedPrimary(snapshot)
        .flatMap(NodeObservations::failure)
        .map(ProbeResult.Failed::shutdownNanos);
  }

  /** A primary that restarts loses nothing, so it is preferred to a failover that may lose data. */
  static Duration remainingDataLossDelay(DecisionSnapshot snapshot) {
    return failedPrimary(snapshot)
        .map(NodeObservations::unusableSinceNanos)
        .map(sinceNanos ->
            policy(snapshot).dataLossDelay().minusNanos(snapshot.nowNanos() - sinceNanos))
        .filter(remaining -> remaining.isPositive() && DecisionFacts.acceptsPossibleLoss(snapshot))
        .orElse(Duration.ZERO);
  }

  private static Optional<NodeObservations> failedPrimary(DecisionSnapshot snapshot) {
    return snapshot
        .primary()
        .filter(primary ->
            snapshot.diagnosis().kind() == Diagnosis.Kind.PRIMARY_DEAD
                && primary.failure().isPresent());
  }

  private static Policy policy(DecisionSnapshot snapshot) {
    return snapshot.cluster().policy();
  }
}
