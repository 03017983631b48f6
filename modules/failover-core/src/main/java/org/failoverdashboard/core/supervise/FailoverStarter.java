package org.failoverdashboard.core.supervise;

import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.DecisionSnapshot;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.domain.DecisionFacts;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.domain.RuleTable;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverResult;
import org.failoverdashboard.core.plan.UpstreamQueries;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Checks that this installation may act on a cluster, and starts automatic and manual failovers.
 */
record FailoverStarter(
    ClusterId cluster,
    SupervisorContext supervisorContext,
    SupervisedCluster supervisedCluster,
    PreflightChecks preflightChecks,
    PrimaryReconciler primaryReconciler) {
  /** Returns the decision, or a refusal if another manager controls the servers. */
  Decision decide(DecisionSnapshot snapshot, ClusterObserved observed) throws InterruptedException {
    Decision permittedDecision =
        ReadinessRules.decide(snapshot, () -> preflightChecks.recent(observed));
    boolean quiescedElsewhere =
        permittedDecision.outcome() == DecisionOutcome.RELEASE
            && !permittedDecision.rule().equals(RuleTable.GUARD_FENCE_RULE)
            && !preflightChecks.isOwnedHere(cluster)
            && !primaryReconciler.wasRolledBack(cluster);
    return quiescedElsewhere
        ? ReadinessRules.quiescedElsewhere(permittedDecision)
        : permittedDecision;
  }

  /** Claims the failover with this id and executes it. */
  void start(UUID id, DecisionSnapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    PreFailoverTopology preFailoverTopology = DecisionFacts.topology(snapshot).orElseThrow();
    // Query the standbys while the incident is being recorded.
    UpstreamQueries upstreams =
        supervisorContext.queryUpstreams(preFailoverTopology, snapshot.observations());
    OpenIncident open =
        supervisedCluster.confirmed(
            snapshot, ReadinessRules.withEmptiedTables(decision, preflightChecks.cached(cluster)));
    try {
      FailoverClaim claim =
          supervisorContext.records().claim(id, open.id(), preFailoverTopology, decision, token);
      supervisedCluster.takeClaim(claim);
      FailoverResult result = supervisedCluster.createFailover(claim, open).begin(upstreams);
      supervisedCluster.handleResult(open, result);
      if (result instanceof FailoverResult.Abandoned(String rule, _)
          && rule.equals(Failover.MANAGED_ELSEWHERE_RULE)) {
        preflightChecks.invalidate(cluster);
      }
    } catch (FailoverLogException claimFailure) {
      upstreams.cancel();
      supervisedCluster.retryTimer().backOff();
      supervisedCluster.blocked(open, "no-claim", claimFailure.reason());
      supervisedCluster.store(open);
    }
  }
}
