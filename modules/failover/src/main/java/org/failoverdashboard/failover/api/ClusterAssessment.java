package org.failoverdashboard.failover.api;

import org.failoverdashboard.core.api.FailoverVerdict;
import org.failoverdashboard.core.api.FailoverVerdict.FailoverState;
import org.failoverdashboard.core.api.Readiness;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's verdict together with the details that it was derived from.
 *
 * @param readiness the latest checks; null before the first
 * @param explanation the predicted decision for a primary failure; null unless the verdict is
 *     {@code READY} or {@code NOT_READY}
 */
public record ClusterAssessment(
    FailoverVerdict verdict,
    @Nullable Readiness readiness,
    @Nullable FailoverPrediction explanation) {
  /** The assessment of a cluster that is not monitored yet. */
  public static final ClusterAssessment PENDING =
      new ClusterAssessment(
          new FailoverVerdict(FailoverState.CHECKING, "Monitoring is starting."), null, null);

  /**
   * Returns whether the cluster is ready for a failover; null while the first checks are pending.
   */
  public @Nullable Boolean ready() {
    return readiness == null ? null : Boolean.valueOf(verdict.state() == FailoverState.READY);
  }

  /** Returns whether an operator should act now. */
  public boolean needsOperator() {
    return switch (verdict.state()) {
      case NOT_READY, ACTION_REQUIRED, UNCONFIRMED -> true;
      case WAITING, IN_PROGRESS -> false;
      case READY, MONITOR_ONLY, CHECKING -> readiness != null && readiness.needsOperator();
    };
  }
}
