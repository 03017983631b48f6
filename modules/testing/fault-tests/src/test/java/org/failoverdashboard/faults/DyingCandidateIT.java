package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.failoverdashboard.faults.FailoverBreakpoint.Moment;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Scenario 20: the standby that is being promoted dies; two of three standbys hold every commit.
 */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class DyingCandidateIT extends DedicatedLab {
  @Override
  FaultLab.Plan plan() {
    return FaultLab.plan()
        .nodes("eu", "us", "ap", "sa")
        .instances("one")
        .parameters(
            Map.of(
                "synchronous_standby_names",
                "ANY 2 (\"orders-eu\", \"orders-us\", \"orders-ap\", \"orders-sa\")"));
  }

  @Test
  void scenario20_promotesNextCandidateWhenFirstCrashesBeforePromotion() {
    LabNode oldPrimary = lab.primary();
    long term = lab.term();
    int timeline = lab.timeline(oldPrimary);
    LabNode candidate;
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.controlDatabase, "one", Moment.PROMOTE)) {
      oldPrimary.server().killHost();
      lab.await("a candidate is chosen", failoverBreakpoint::isReached);
      candidate = lab.cluster.node(failoverBreakpoint.nodeName());

      candidate.server().killHost();
      failoverBreakpoint.allowRecord();
    }

    LabNode newPrimary = lab.awaitFailoverFrom(oldPrimary);
    assertThat(newPrimary).isNotEqualTo(candidate);
    lab.assertTerm(term + 1);
    assertThat(lab.timeline(newPrimary)).isEqualTo(timeline + 1);
  }

  @Test
  @Tag("core")
  void scenario20_promotesNextCandidateWhenFirstCrashesBeforePublication() {
    promoteAndKillCandidate();
  }

  /** It may have been promoted on the same timeline as the next one. */
  @Test
  void scenario20_fencesCrashedPromotedNodeOnReturn() {
    LabNode candidate = promoteAndKillCandidate();

    candidate.server().start();

    lab.awaitEvent("cluster.stray_primary_fenced", it -> it.payload().contains(candidate.name()));
  }

  /** One that dies when it was seen without its standbys is replaced by an operator only. */
  private LabNode findPromotedNode() {
    LabNode candidate =
        lab.cluster.nodes().stream().filter(LabNode::isPrimary).findFirst().orElseThrow();
    NodeId id = NodeFixtures.node(candidate).id();
    lab.await(
        "its standbys are seen to hold all",
        () -> lab.firstInstance().hasSeenStandbysCatchUp(FaultLab.CLUSTER, id));
    return candidate;
  }

  private LabNode promoteAndKillCandidate() {
    LabNode oldPrimary = lab.primary();
    LabNode candidate;
    try (FailoverBreakpoint failoverBreakpoint =
        new FailoverBreakpoint(lab.controlDatabase, "one", Moment.PUBLISH)) {
      oldPrimary.server().killHost();
      lab.await("a node is promoted", failoverBreakpoint::isReached);
      candidate = findPromotedNode();

      candidate.server().killHost();
      failoverBreakpoint.allowRecord();
    }

    lab.await(
        "one that lives is the primary",
        () -> !List.of(oldPrimary, candidate).contains(lab.primary()) && lab.primary().isPrimary());
    return candidate;
  }
}
