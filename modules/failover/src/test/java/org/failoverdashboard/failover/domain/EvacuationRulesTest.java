package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.network.HostPort;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.failover.internal.Clusters;
import org.failoverdashboard.fixtures.NodeFixtures;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.junit.jupiter.api.Test;

class EvacuationRulesTest {
  private final Node primary = node("home", "eu", 1);
  private final Node standby = node("away", "us", 2);

  /** An automatic evacuation names its target, which must not count as an approval. */
  @Test
  void choosesNoTargetThatNeedsApproval() {
    Cluster cluster =
        Clusters.orders(new UUID(0, 9), List.of(primary, standby)).withTerm(1, primary.id());
    Decision accepted =
        new Decision(
            "",
            DecisionOutcome.SWITCH_OVER,
            "",
            standby.id(),
            List.of(new PromotionCandidate(standby, Lsn.ZERO, 1, true, null, null, null, false)),
            null,
            List.of(),
            List.of(),
            List.of(),
            Duration.ofSeconds(1));

    assertThat(EvacuationRules.chooseTarget(cluster, _ -> true, _ -> accepted)).contains(standby);
    assertThat(
            EvacuationRules.chooseTarget(
                cluster.with(cluster.policy().with(PolicyField.OTHER_DOMAINS, "manual")),
                _ -> true,
                _ -> accepted))
        .isEmpty();
  }

  private static Node node(String name, String region, int number) {
    return NodeFixtures.node(new UUID(0, number), name, region, new HostPort(name, 5432));
  }
}
