package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;

/**
 * Decides on a request to let a primary acknowledge commits without a standby. It is allowed only
 * while commits are blocked by missing synchronous standbys.
 */
public final class CommitAloneRules {
  /** The switchover guards that forbid any change to the primary. */
  private static final Set<String> APPLICABLE_GUARDS =
      Set.of(
          "paused",
          "failover-running",
          "not-leading",
          "control-database-down",
          "primary-in-maintenance");

  private CommitAloneRules() {}

  /**
   * @return RELEASE of the primary, or REFUSE
   */
  public static Decision decide(DecisionSnapshot snapshot) {
    List<GuardVeto> vetoes = SwitchoverGuard.vetoes(snapshot, APPLICABLE_GUARDS);
    NodeObservations primary = snapshot.primary().orElse(null);
    if (!vetoes.isEmpty()) {
      return Decision.refusal(
          "lone-commits-vetoed", GuardVeto.reasons(vetoes), vetoes, snapshot.votes());
    }
    if (primary == null || snapshot.diagnosis().kind() != Kind.COMMITS_STALLED) {
      String reason = "no commits are waiting for a standby: " + snapshot.diagnosis().evidence();
      return Decision.refusal("nothing-waits", reason, vetoes, snapshot.votes());
    }
    String reason =
        primary.node().name()
            + " acknowledges commits without a standby; they are lost if it fails before"
            + " a standby is streaming again";
    return new Decision(
        "lone-commits-ordered",
        DecisionOutcome.RELEASE,
        reason,
        primary.node().id(),
        List.of(),
        null,
        vetoes,
        List.of(),
        snapshot.votes());
  }
}
