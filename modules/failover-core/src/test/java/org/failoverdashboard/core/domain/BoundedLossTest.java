package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.GatedList;
import org.failoverdashboard.common.postgres.ManagedStandbyNames;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.monitoring.api.observations.ServerState;
import org.failoverdashboard.regions.api.inventory.SynchronousQuorum;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a failover may conclude from a list with the lease gate. */
final class BoundedLossTest {
  private static final long LIMIT = 4096;
  private static final GatedList LIST = new GatedList("beta", List.of("gamma"), LIMIT);

  private final TestCluster cluster =
      new TestCluster().withNode("delta").standbyNames(LIST.setting());

  private DataLoss loss(StandbyPosition... positions) {
    List<StandbyPosition> all = List.of(positions);
    return DataLossEstimator.of(
        cluster.topology(), all, CandidateSelector.of(cluster.topology(), all).getFirst());
  }

  private StandbyPosition at(String standby, long position) {
    return cluster.standbyPosition(standby, position);
  }

  private static Policy bounded(long limit) {
    return Policy.DEFAULT
        .with(PolicyField.SYNCHRONOUS_GOAL, SynchronousGoal.BOUNDED)
        .with(PolicyField.MAX_LOSS_BYTES, limit);
  }

  @ParameterizedTest(name = "local {0}, distant {1}, read {2}: {3}")
  @CsvSource({
    "beta, gamma,       beta gamma,       Unwaited",
    "beta, gamma,       gamma,            Bounded",
    "beta, gamma,       beta,             AtRisk",
    "beta, gamma delta, beta gamma delta, Unwaited",
    "beta, gamma delta, gamma delta,      Bounded",
    "beta, gamma delta, beta gamma,       AtRisk",
    "    , gamma,       beta gamma,       Bounded",
    "    , gamma,       beta,             AtRisk"
  })
  void lossIsBoundedOnlyIfEveryDistantStandbyIsRead(
      String local, String distant, String read, String expected) {
    cluster.standbyNames(new GatedList(local, List.of(distant.split(" ")), LIMIT).setting());

    DataLoss loss =
        loss(Stream.of(read.split(" ")).map(it -> at(it, 900)).toArray(StandbyPosition[]::new));

    assertThat(loss.getClass().getSimpleName()).isEqualTo(expected);
  }

  @Test
  void boundedLossStatesItsLimitAndRisksNoSplitBrain() {
    DataLoss loss = loss(at("gamma", 900));

    assertThat(loss).isEqualTo(new DataLoss.Bounded(100, LIMIT));
    assertThat(loss.splitBrainRisk()).isEmpty();
    assertThat(loss.delaysFailover(true)).isFalse();
    assertThat(loss.delaysFailover(false)).isTrue();
  }

  @Test
  void candidateBehindADistantStandbyHasNoBound() {
    cluster.neverPromote("gamma");

    assertThat(loss(at("gamma", 900), at("delta", 800))).isInstanceOf(DataLoss.AtRisk.class);
  }

  @Test
  void roleThatSkipsTheWaitBreaksTheBound() {
    cluster.withExemptions("ROLE importer");

    assertThat(loss(at("gamma", 900)).describe()).contains("does not cover ROLE importer");
  }

  @ParameterizedTest
  @CsvSource({"beta", "gamma"})
  void secondReceiverWithAListedNameBreaksTheBound(String duplicate) {
    cluster.withReceivers("beta", "gamma", duplicate);

    assertThat(loss(at("gamma", 900))).isInstanceOf(DataLoss.AtRisk.class);
  }

  @Test
  void enforcedLimitAcceptsOnlyAProvenBoundWithinIt() {
    assertThat(DataLossEstimator.isAllowed(new DataLoss.Bounded(0, LIMIT), bounded(LIMIT)))
        .isTrue();
    assertThat(DataLossEstimator.isAllowed(new DataLoss.Bounded(0, LIMIT), bounded(LIMIT - 1)))
        .isFalse();
    assertThat(DataLossEstimator.isAllowed(new DataLoss.AtRisk(1, "unknown"), bounded(LIMIT)))
        .isFalse();
  }

  @Test
  void changeThatAddsAGateRecordsNoGuarantee() {
    String plain = ManagedStandbyNames.of(List.of("beta", "gamma"));
    cluster.standbyNames(plain).writes("alpha", 1000);
    cluster.withQuorum(
        new SynchronousQuorum(1, cluster.node("alpha").id(), 1, List.of("beta", "gamma"), true));
    ServerState primary =
        cluster.observations().primary().flatMap(NodeObservations::current).orElseThrow();

    assertThat(ManagedQuorumRules.beforeChange(cluster.cluster(), primary, plain).standbys())
        .isNotEmpty();
    assertThat(
            ManagedQuorumRules.beforeChange(cluster.cluster(), primary, LIST.setting()).standbys())
        .isEmpty();
  }
}
