package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ReturnedPrimaries;
import org.junit.jupiter.api.Test;

/** The lease gate confirms commits, but replaces no distant standby. Only beta is local. */
class GatedClusterRulesTest {
  private static final long LIMIT = 4 << 20;
  private static final GatedList LIST = new GatedList("beta", List.of("gamma"), LIMIT);
  private static final GatedList TWO_DISTANT =
      new GatedList("beta", List.of("gamma", "delta"), LIMIT);

  @Test
  void lastDistantStandbyCannotStop() {
    GatedList withoutLocal = new GatedList(null, List.of("gamma"), LIMIT);

    assertThat(blocker(cluster(LIST), "gamma")).get().asString().contains("would block commits");
    assertThat(blocker(cluster(withoutLocal), "gamma")).isPresent();
    assertThat(blocker(cluster(TWO_DISTANT), "gamma")).isEmpty();
    assertThat(blocker(cluster(LIST).synchronousGoal("bounded", "continue"), "gamma")).isEmpty();
  }

  @Test
  void localStandbyCanStopUnlessNeitherGateNorLeaderReplacesIt() {
    assertThat(blocker(cluster(LIST), "beta")).isEmpty();
    assertThat(blocker(cluster(LIST).paused(), "beta")).isEmpty();
    assertThat(blocker(withoutGate(), "beta")).isEmpty();
    assertThat(blocker(withoutGate().paused(), "beta")).isPresent();
  }

  @Test
  void restartWaitsOnlyForARemovalThatWillHappen() {
    assertThat(awaitsRemoval(cluster(LIST), "beta")).isTrue();
    assertThat(awaitsRemoval(cluster(LIST).maintenance("gamma"), "beta")).isTrue();
    assertThat(awaitsRemoval(cluster(TWO_DISTANT), "gamma")).isTrue();
    assertThat(awaitsRemoval(cluster(LIST), "gamma")).isFalse();
  }

  @Test
  void commitsAreForecastToContinueWithoutTheLocalStandby() {
    assertThat(shortfall(cluster(LIST).refuses("beta"))).isEmpty();
    assertThat(shortfall(cluster(LIST).refuses("beta").controlDatabaseDown())).isEmpty();
    assertThat(shortfall(withoutGate().refuses("beta"))).isEmpty();
    assertThat(shortfall(withoutGate().refuses("beta").controlDatabaseDown())).isPresent();
  }

  @Test
  void commitsAreForecastToWaitWithoutADistantStandby() {
    assertThat(shortfall(cluster(LIST).refuses("gamma")))
        .contains("would wait for gamma, without which the lease gate confirms nothing");
    assertThat(shortfall(cluster(TWO_DISTANT).refuses("gamma"))).isEmpty();
  }

  @Test
  void switchoverKeepsTheLastDistantStandbyAttachedUntilWritesStop() {
    TestCluster cluster = cluster(LIST);
    SwitchoverPlan plan = SwitchoverPlan.of(cluster.observations(), cluster.node("beta"));

    assertThat(plan.spareStandbys(List.of(cluster.node("gamma")), true)).isEmpty();
    assertThat(plan.possibleRelays()).isEmpty();
  }

  @Test
  void formerPrimaryCannotCommitWithItsGateOnceTheDistantStandbyHasLeft() {
    TestCluster distantPromoted = cluster(LIST).writes("gamma", 1100, 2).withPrimary("gamma");
    TestCluster localPromoted = cluster(LIST).writes("beta", 1100, 2).withPrimary("beta");

    assertThat(ReturnedPrimaries.onlyAwaitFencing(distantPromoted.observations())).isTrue();
    assertThat(ReturnedPrimaries.onlyAwaitFencing(localPromoted.observations())).isFalse();
  }

  private static TestCluster cluster(GatedList list) {
    TestCluster cluster =
        TestCluster.healthy()
            .region("beta", "region-alpha")
            .synchronousGoal("bounded", "block")
            .maxLossBytes(LIMIT);
    if (list.distant().contains("delta")) {
      cluster.withNode("delta").streams("delta", 1000);
    }
    return cluster.gated(list, list.names());
  }

  private static TestCluster withoutGate() {
    return cluster(LIST).gated(LIST, LIST.standbys());
  }

  private static Optional<String> blocker(TestCluster cluster, String standby) {
    return MaintenanceRules.quorumBlocker(cluster.observations(), node(cluster, standby));
  }

  private static boolean awaitsRemoval(TestCluster cluster, String standby) {
    cluster.maintenance(standby);
    return MaintenanceRules.awaitsRemovalFromQuorum(cluster.observations(), node(cluster, standby));
  }

  private static Optional<String> shortfall(TestCluster cluster) {
    return SynchronousQuorumCheck.whyPrimaryWaits(cluster.snapshot(), cluster.node("alpha").id());
  }

  private static NodeObservations node(TestCluster cluster, String name) {
    return cluster.observations().node(cluster.node(name).id()).orElseThrow();
  }
}
