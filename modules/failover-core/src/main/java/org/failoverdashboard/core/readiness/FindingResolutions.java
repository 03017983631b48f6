package org.failoverdashboard.core.readiness;

import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Readiness;

/** Describes the state after a finding has ended. Repeating its text would state the opposite. */
public final class FindingResolutions {
  private FindingResolutions() {}

  /**
   * A finding also ends when its server fails or changes its role. A fix is therefore claimed only
   * where the current readiness proves it.
   */
  public static String describe(Finding resolvedFinding, Readiness current) {
    if (resolvedFinding.is(PromotionChecks.AUTOMATIC_FAILOVER_OFF) && !current.monitorOnly()) {
      return "Automatic failover is enabled.";
    }
    if (resolvedFinding.node() == null
        && resolvedFinding.severity().forbidsFailover()
        && current.ready()) {
      return "The cluster is ready for failover.";
    }
    return "%s no longer has the finding %s."
        .formatted(
            resolvedFinding.node() == null ? "The cluster" : resolvedFinding.node(),
            resolvedFinding.check());
  }
}
