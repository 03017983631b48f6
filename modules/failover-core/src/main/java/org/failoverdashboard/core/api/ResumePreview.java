package org.failoverdashboard.core.api;

import java.time.Duration;
import java.util.Optional;
import org.failoverdashboard.common.text.UnitFormat;
import org.failoverdashboard.core.domain.RuleTable;

/**
 * What resuming a paused cluster would do now.
 *
 * @param failsOver whether a failover would start, at once or after a delay of the policy
 * @param summary the effect, as sentences for display
 */
public record ResumePreview(boolean failsOver, String summary) {
  public static ResumePreview of(DecisionSnapshot pausedSnapshot, Readiness readiness) {
    if (readiness.watchedOnly()) {
      return new ResumePreview(false, "Another system decides on failovers of this cluster.");
    }
    DecisionSnapshot resumedSnapshot = pausedSnapshot.ifLeading().ifResumed();
    Decision decision = resumedSnapshot.decide();
    Optional<Duration> failoverDelay = RuleTable.failsOverIn(resumedSnapshot, decision);
    if (failoverDelay.isPresent()) {
      return new ResumePreview(
          true,
          "Resuming starts a failover in %s: %s."
              .formatted(
                  UnitFormat.time(failoverDelay.get()),
                  resumedSnapshot.after(failoverDelay.get()).decide().reason()));
    }
    String resumeEffect =
        switch (decision.outcome()) {
          case FAIL_OVER -> "starts a failover";
          case FENCE -> "fences a node";
          case ADOPT -> "publishes a new primary";
          case ASK_WITNESSES -> "may start a failover";
          case NOTHING, WATCH, REFUSE, RELEASE, SWITCH_OVER -> "starts no failover";
        };
    return new ResumePreview(
        decision.outcome() == DecisionOutcome.FAIL_OVER,
        "Resuming %s: %s.".formatted(resumeEffect, decision.reason()));
  }
}
