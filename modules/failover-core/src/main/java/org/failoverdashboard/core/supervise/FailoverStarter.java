package org.failoverdashboard.core.supervise;

import java.util.UUID;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.Electorate;
import org.failoverdashboard.core.api.Outcome;
import org.failoverdashboard.core.api.Snapshot;
import org.failoverdashboard.core.domain.Facts;
import org.failoverdashboard.core.domain.ReadinessRules;
import org.failoverdashboard.core.plan.Claim;
import org.failoverdashboard.core.plan.Failover;
import org.failoverdashboard.core.plan.FailoverEnd;
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Servers;
import org.failoverdashboard.core.plan.Together;
import org.failoverdashboard.core.supervise.incidents.OpenIncident;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;

/**
 * Checks that this installation may act on a cluster, and starts automatic and manual failovers.
 */
final class FailoverStarter {
  private final ClusterId cluster;
  private final Means means;
  private final SupervisedCluster state;
  private final Preflight preflight;
  private final Corrections corrections;

  FailoverStarter(
      ClusterId cluster,
      Means means,
      SupervisedCluster state,
      Preflight preflight,
      Corrections corrections) {
    this.cluster = cluster;
    this.means = means;
    this.state = state;
    this.preflight = preflight;
    this.corrections = corrections;
  }

  /** Returns the decision, or a refusal if another manager controls the servers. */
  Decision permitted(Decision decision, ClusterObserved seen) throws InterruptedException {
    if (!decision.outcome().touchesServers()) {
      return decision;
    }
    Decision permitted = ReadinessRules.permitted(decision, preflight.before(seen));
    boolean others =
        permitted.outcome() == Outcome.RELEASE
            && !preflight.heldHere(cluster)
            && !corrections.undone(cluster);
    return others ? ReadinessRules.quiescedElsewhere(permitted) : permitted;
  }

  /** Claims the failover with this id and executes it. */
  void start(UUID id, Snapshot snapshot, Decision decision, long token)
      throws InterruptedException {
    Electorate electorate = Facts.electorate(snapshot).orElseThrow();
    // Query the standbys while the incident is being recorded.
    Together.Pending<Servers.Upstream> upstreams =
        Failover.ask(electorate, means.servers(), means.together());
    OpenIncident open = state.confirmed(snapshot, decision);
    try {
      Claim claim = means.records().claim(id, open.id(), electorate, decision, token);
      state.at(claim);
      FailoverEnd end = state.failover(claim, open).begin(upstreams);
      state.ended(open, end);
      if (end instanceof FailoverEnd.Abandoned(String rule, _) && rule.equals(Failover.MANAGED)) {
        preflight.forget(cluster);
      }
    } catch (LedgerException notClaimed) {
      upstreams.cancel();
      state.retry().backOff();
      state.blocked(open, "no-claim", notClaimed.reason());
      state.keep(open);
    }
  }
}
