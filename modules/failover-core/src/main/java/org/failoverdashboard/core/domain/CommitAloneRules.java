package org.failoverdashboard.core.domain;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.jspecify.annotations.Nullable;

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
    List<GuardVeto> vetoes =
        SwitchoverGuard.vetoes(snapshot).stream()
            .filter(veto -> APPLICABLE_GUARDS.contains(veto.guard()))
            .toList();
    NodeObservations primary = snapshot.primary().orElse(null);
    if (!vetoes.isEmpty()) {
      String reasons = vetoes.stream().map(GuardVeto::reason).collect(Collectors.joining("; "));
      return decision(
          "lone-commits-vetoed", DecisionOutcome.REFUSE, reasons, null, vetoes, snapshot);
    }
    if (primary == null || snapshot.diagnosis().kind() != Kind.COMMITS_STALLED) {
      String reason = "no commits are waiting for a standby: " + snapshot.diagnosis().evidence();
      return decision("nothing-waits", DecisionOutcome.REFUSE, reason, null, vetoes, snapshot);
    }
    String reason =
        primary.node().name()
            + " acknowledges commits without a standby; they are lost if it fails before"
            + " a standby is streaming again";
    return decision(
        "lone-commits-ordered",
        DecisionOutcome.RELEASE,
        reason,
        primary.node().id(),
        vetoes,
        snapshot);
  }

  private static Decision decision(
      String rule,
      DecisionOutcome outcome,
      String reason,
      @Nullable NodeId subject,
      List<GuardVeto> vetoes,
      DecisionSnapshot snapshot) {
    return new Decision(
        rule, outcome, reason, subject, List.of(), null, vetoes, List.of(), snapshot.votes());
  }
}
