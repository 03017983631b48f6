package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.junit.jupiter.api.Test;

class MaintenanceRulesTest {
  @Test
  void onlyLastSynchronousStandbyIsBlockedFromMaintenance() {
    TestCluster cluster =
        TestCluster.healthy().standbyNames("FIRST 1 (beta)").sendsTo("alpha", 1, "beta", "sync");

    assertThat(
            MaintenanceRules.quorumBlocker(cluster.observations(), node(cluster, "beta"))
                .orElseThrow())
        .contains("Stopping beta would block commits");
    assertThat(MaintenanceRules.quorumBlocker(cluster.observations(), node(cluster, "gamma")))
        .isEmpty();
  }

  @Test
  void asynchronousStandbyCanAlwaysStop() {
    TestCluster cluster =
        TestCluster.healthy().standbyNames("").sendsTo("alpha", 1, "beta", "async");

    assertThat(MaintenanceRules.quorumBlocker(cluster.observations(), node(cluster, "beta")))
        .isEmpty();
  }

  @Test
  void caughtUpRequiresStreamingCurrentTimelineWithLowLag() {
    assertThat(catchUpProblem(TestCluster.healthy())).isEmpty();
    assertThat(catchUpProblem(TestCluster.healthy().streams("beta", 900))).contains("behind");
    assertThat(catchUpProblem(TestCluster.healthy().writes("alpha", 1L << 30))).contains("behind");
    assertThat(catchUpProblem(TestCluster.healthy().writes("alpha", 1000, 2)))
        .contains("not streaming");
    assertThat(catchUpProblem(TestCluster.healthy().readOnly("beta", 1000, 1)))
        .contains("not rejoined");
    assertThat(catchUpProblem(TestCluster.healthy().refuses("beta")))
        .contains("refuses connections");
  }

  private static String catchUpProblem(TestCluster cluster) {
    return MaintenanceRules.notCaughtUp(
            cluster.observations(), node(cluster, "beta"), new Lsn(1000))
        .orElse("");
  }

  private static NodeObservations node(TestCluster cluster, String name) {
    return cluster.observations().node(cluster.node(name).id()).orElseThrow();
  }
}
