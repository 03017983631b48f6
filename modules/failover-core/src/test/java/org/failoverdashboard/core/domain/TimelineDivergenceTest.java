package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.domain.RuleTableTest.rule;

import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;

/** Standbys whose timelines have parted, or whose primary was never seen. */
final class TimelineDivergenceTest {
  @Test
  void requiresOperatorForDivergedHistories() {
    TestCluster cluster = TestCluster.deadPrimary().receivesNothing("gamma", 900, 2);
    assertThat(RuleTable.decide(cluster.snapshot()).reason())
        .contains("alpha was on timeline 1, beta is on timeline 1, gamma is on timeline 2");

    assertThat(rule(cluster.failoverRequested("competing-histories", "loss-not-allowed")))
        .as("overridden without a target")
        .isEqualTo("competing-histories");
    assertThat(rule(cluster.failoverRequestedTo("gamma", "loss-not-allowed")))
        .as("a target without the override")
        .isEqualTo("competing-histories");

    Decision requestedDecision =
        RuleTable.decide(
            cluster
                .failoverRequestedTo("gamma", "competing-histories", "loss-not-allowed")
                .snapshot());
    assertThat(requestedDecision.rule()).isEqualTo("ordered");
    assertThat(requestedDecision.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
  }

  @Test
  void reportsForkFromTimelineHistory() {
    TestCluster cluster =
        TestCluster.deadPrimary()
            .receivesNothing("gamma", 0x2000, 2)
            .withHistory("alpha", 1, "")
            .withHistory("gamma", 2, "1\t0/300\tno recovery target specified");

    assertThat(RuleTable.decide(cluster.snapshot()).reason())
        .endsWith("gamma diverges from alpha on timeline 1 at 0/00000300");
    assertThat(
            RuleTable.decide(TestCluster.deadPrimary().receivesNothing("gamma", 900, 2).snapshot())
                .reason())
        .endsWith("gamma: the point of divergence from alpha is unknown");
  }

  @Test
  void detectsDivergenceWithSameTimelineId() {
    TestCluster cluster =
        new TestCluster()
            .writes("alpha", 0x1000, 2)
            .refuses("alpha")
            .receivesNothing("beta", 0x1000, 2)
            .receivesNothing("gamma", 0x1000, 2)
            .withDiagnosis(Kind.PRIMARY_DEAD)
            .withHistory("alpha", 2, "1\t0/400\tx")
            .withHistory("beta", 2, "1\t0/400\tx");
    assertThat(rule(cluster)).isEqualTo("primary-dead");

    cluster.withHistory("gamma", 2, "1\t0/300\tx");

    assertThat(rule(cluster)).isEqualTo("competing-histories");
    assertThat(RuleTable.decide(cluster.snapshot()).reason())
        .endsWith("gamma diverges from alpha on timeline 1 at 0/00000300");
  }

  @Test
  void divergenceOnEarlierTimelineDoesNotBlockFailover() {
    TestCluster cluster =
        new TestCluster()
            .standbyNames("ANY 1 (beta)")
            .writes("alpha", 0x1000, 2)
            .refuses("alpha")
            .receivesNothing("beta", 0x1000, 2)
            .receivesNothing("gamma", 0x900, 1)
            .withDiagnosis(Kind.PRIMARY_DEAD)
            .withHistory("alpha", 2, "1\t0/400\tx")
            .withHistory("gamma", 1, "");

    assertThat(rule(cluster)).isEqualTo("primary-dead");
  }

  @Test
  void standbyOnEarlierTimelineDoesNotBlockFailover() {
    TestCluster cluster =
        TestCluster.healthy()
            .writes("alpha", 1000, 2)
            .refuses("alpha")
            .receivesNothing("beta", 1000, 2)
            .receivesNothing("gamma", 5000, 1)
            .standbyNames("ANY 1 (beta)");

    assertThat(rule(cluster)).isNotEqualTo("competing-histories");
  }

  @Test
  void requiresLossOverrideWhenPrimaryWasNeverSeen() {
    TestCluster cluster =
        new TestCluster()
            .refuses("alpha")
            .receivesNothing("beta", 900)
            .receivesNothing("gamma", 1000)
            .withDiagnosis(Kind.PRIMARY_DEAD)
            .failoverRequested("primary-never-seen", "loss-not-allowed");

    Decision decision = RuleTable.decide(cluster.snapshot());

    assertThat(decision.rule()).isEqualTo("ordered");
    assertThat(decision.bestCandidate().orElseThrow().node().name()).isEqualTo("gamma");
    assertThat(decision.reason())
        .contains("an unknown amount of data is at risk: the primary was never reached");
  }

  @Test
  void nodesOfOtherClustersAreIneligibleWhenPrimaryWasNeverSeen() {
    TestCluster cluster =
        new TestCluster()
            .refuses("alpha")
            .receivesNothing("beta", 900)
            .foreignStandby("gamma", 1000)
            .withDiagnosis(Kind.PRIMARY_DEAD)
            .failoverRequested("primary-never-seen", "loss-not-allowed");

    assertThat(rule(cluster)).isEqualTo("no-candidate");
  }
}
