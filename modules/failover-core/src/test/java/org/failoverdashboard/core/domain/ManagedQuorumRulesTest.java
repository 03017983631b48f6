package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /** The primary committed alone until the change, and failed before the next probe. */
  @ParameterizedTest
  @CsvSource({"1099, true", "1100, false"})
  void failoverDuringAChangeNeedsAStandbyAtItsPosition(long position, boolean atRisk) {
    cluster.standbyNames("").writes("alpha", 1000);
    cluster.withQuorum(
        new SynchronousQuorum(
            2,
            cluster.node("alpha").id(),
            1,
            List.of(),
            false,
            new SynchronousQuorum.Applied(List.of("beta"), new Lsn(1100))));
    cluster.streams("beta", position).streams("gamma", 1000).refuses("alpha");

    assertThat(Optional.ofNullable(DecisionFacts.of(cluster.snapshot()).loss()))
        .map(DataLoss::isAtRisk)
        .contains(atRisk);
  }

  @Test
  void listThatConfirmsCommitsIsNotReplacedByOneThatCannot() {
    String current = ManagedStandbyNames.of(List.of("beta"));
    String streaming = ManagedStandbyNames.of(List.of("beta", "gamma"));
    cluster.standbyNames(current);
    cluster.sendsWithLag("alpha", 1200, "beta", 1200);
    ServerState primary =
        cluster.observations().primary().flatMap(NodeObservations::current).orElseThrow();

    assertThat(
            Stream.of(
                ManagedStandbyNames.of(List.of()),
                ManagedStandbyNames.of(List.of("renamed")),
                streaming,
                ""))
        .map(target -> ManagedQuorumRules.withoutStoppingCommits(primary, target))
        .containsExactly(current, current, streaming, "");
  }

  private Optional<SynchronousQuorum> afterChangeAt(long position) {
    ServerState primary =
        cluster.observations().primary().flatMap(NodeObservations::current).orElseThrow();
    return ManagedQuorumRules.afterChange(cluster.cluster(), primary, new Lsn(position));
  }
}
