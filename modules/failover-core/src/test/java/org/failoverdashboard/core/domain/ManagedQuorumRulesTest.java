package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.junit.jupiter.api.Test;

class ManagedQuorumRulesTest {
  private final TestCluster cluster = TestCluster.healthy();

  /** Under write load, the first probe of the new list finds the standby behind the primary. */
  @Test
  void changeIsSettledOnlyWhenAFailoverCanRelyOnTheNewList() {
    cluster.standbyNames(ManagedStandbyNames.of(List.of("beta")));

    cluster.sendsWithLag("alpha", 1200, "beta", 1150);
    assertThat(afterChangeAt(1100)).isEmpty();

    cluster.sendsWithLag("alpha", 1300, "beta", 1250);
    assertThat(afterChangeAt(1100)).map(SynchronousQuorum::standbys).contains(List.of("beta"));
  }

  private Optional<SynchronousQuorum> afterChangeAt(long position) {
    ServerState primary =
        cluster.observations().primary().flatMap(NodeObservations::current).orElseThrow();
    return ManagedQuorumRules.afterChange(cluster.cluster(), primary, new Lsn(position));
  }
}
