package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionContext;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;

/** Tests the explanations of refused failovers. */
class RefusedFailoverTest {
  @Test
  void refusalNamesUnreachableNodeWhenStandbysWereLeftDetached() {
    TestCluster cluster =
        TestCluster.leftDetached().refuses("gamma").withDiagnosis(Kind.PRIMARY_SUSPECTED);

    assertThat(RuleTable.decide(cluster.snapshot()).reason())
        .contains("and gamma may have been promoted");
  }

  @Test
  void standbyReplayingLocalWalIsIneligible() {
    Decision decision =
        RuleTable.decide(
            TestCluster.deadPrimary().replaysLocalWal("beta", 1000, 1).snapshot().ifPrimaryDied());

    assertThat(decision.candidates().getLast().blockedBy())
        .startsWith("is still replaying its local WAL");
  }

  @Test
  void lossReasonOmitsStandbysWithKnownPositions() {
    Decision decision =
        RuleTable.decide(TestCluster.deadPrimary().refuses("gamma").snapshot().ifPrimaryDied());

    assertThat(decision.loss())
        .isEqualTo(
            new DataLoss.AtRisk(
                0,
                "too few WAL positions are known (synchronous standbys: 2, positions known:"
                    + " 1, confirmations per commit: 1)"));
  }

  @Test
  void warmUpVetoStatesItsDuration() {
    DecisionContext warmUpContext =
        new DecisionContext(true, true, false, Duration.ofSeconds(1), null, null, null);

    assertThat(
            RuleTable.decide(TestCluster.deadPrimary().withContext(_ -> warmUpContext).snapshot())
                .vetoes())
        .extracting(GuardVeto::reason)
        .singleElement()
        .asString()
        .startsWith("monitoring started less than 5");
  }

  @Test
  void controlDatabaseLossVetoesFailover() {
    assertThat(
            RuleTable.decide(TestCluster.deadPrimary().snapshot().ifControlDatabaseLost()).vetoes())
        .extracting(GuardVeto::guard)
        .containsExactly("control-database-down");
  }
}
