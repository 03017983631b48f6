package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.PreFailoverTopology;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.StandbyPosition;
import org.failoverdashboard.core.api.SynchronousCommitConfig;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DataLossEstimatorTest {
  private final TestCluster cluster = new TestCluster();

  @ParameterizedTest(name = "{0}, read {1}: {2}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ANY 1 (alpha, beta, gamma)     | beta gamma | none
          ANY 1 (alpha, beta, gamma)     | beta       | at risk
          ANY 2 (beta, gamma)            | beta       | none
          FIRST 1 (beta, gamma)          | beta       | at risk
          FIRST 2 (beta, gamma)          | gamma      | none
          2 (beta, gamma)                | gamma      | none
          beta, gamma                    | beta gamma | none
          beta, gamma                    | beta       | at risk
          beta                           | beta       | none
          beta                           | gamma      | at risk
          *                              | beta gamma | at risk
          *                              | beta       | at risk
          ANY 1 (*)                      | beta gamma | at risk
          ANY 1 ("*")                    | beta gamma | at risk
          ANY 2 (beta, *)                | beta gamma | at risk
          ANY 1 ("beta", "gamma")        | beta gamma | none
          ANY 1 (BETA, Gamma)            | beta gamma | none
          ANY 1 ("BETA", gamma)          | beta gamma | none
          ANY 1 (beta, gamma, elsewhere) | beta gamma | at risk
          ''                             | beta gamma | at risk
          """)
  void lossIsRuledOutOnlyWhenKnownPositionsOverlapEveryQuorum(
      String setting, String nodeNames, String expected) {
    cluster.standbyNames(setting);
    List<StandbyPosition> positions =
        List.of(nodeNames.split(" ")).stream()
            .map(name -> cluster.standbyPosition(name, 1000))
            .toList();

    DataLoss loss = DataLossEstimator.of(cluster.topology(), positions, bestCandidate(positions));

    assertThat(loss.isAtRisk() ? "at risk" : "none").isEqualTo(expected);
  }

  @Test
  void asynchronousReplicationPutsDataAtRisk() {
    cluster.standbyNames("");

    assertThat(
            DataLossEstimator.of(
                    cluster.topology(), standbyPositions(), bestCandidate(standbyPositions()))
                .describe())
        .endsWith("replication is asynchronous");
  }

  /** The standbys may still lack commits from before the change. */
  @Test
  void recentlyEnabledSynchronousReplicationLeavesDataAtRisk() {
    cluster.standbyNames("").writes("alpha", 900).standbyNames("ANY 1 (beta, gamma)");
    cluster.writes("alpha", 1000).streams("beta", 500).streams("gamma", 500).refuses("alpha");

    DecisionFacts facts = DecisionFacts.of(cluster.snapshot());

    assertThat(facts.loss()).isInstanceOf(DataLoss.AtRisk.class);
    assertThat(Objects.requireNonNull(facts.loss()).describe()).contains("only recently");
  }

  /** A standby's settings say nothing of what its primary waited for. */
  @Test
  void synchronousSettingsAreUnknownIfPrimaryWasOnlySeenAsStandby() {
    PreFailoverTopology preFailoverTopology =
        DecisionFacts.topology(TestCluster.healthy().withPrimary("beta").snapshot()).orElseThrow();

    assertThat(preFailoverTopology.waited()).isEqualTo(SynchronousCommitConfig.UNKNOWN);
  }

  @Test
  void standbyOnEarlierTimelineDoesNotCountTowardQuorum() {
    List<StandbyPosition> positions =
        List.of(cluster.standbyPosition("beta", 1000), cluster.standbyPosition("gamma", 900, 0));

    assertThat(
            DataLossEstimator.of(
                cluster.topology(), positions, bestCandidate(positions.subList(0, 1))))
        .isInstanceOf(DataLoss.AtRisk.class);
  }

  /** Choosing a timeline discards the other, whatever its length. */
  @Test
  void choosingAmongDivergedTimelinesPutsDataAtRisk() {
    cluster.standbyNames("ANY 2 (beta, gamma)").failoverRequestedTo("gamma", "competing-histories");
    List<StandbyPosition> positions =
        List.of(cluster.standbyPosition("beta", 1000), cluster.standbyPosition("gamma", 1200, 2));

    assertThat(
            DataLossEstimator.of(cluster.topology(), positions, bestCandidate(positions))
                .isAtRisk())
        .isTrue();
  }

  @Test
  void extraWalOnIneligibleStandbyIsAtRisk() {
    cluster.neverPromote("gamma");
    List<StandbyPosition> positions =
        List.of(cluster.standbyPosition("beta", 700), cluster.standbyPosition("gamma", 1100));

    DataLoss loss = DataLossEstimator.of(cluster.topology(), positions, bestCandidate(positions));

    assertThat(loss).isInstanceOf(DataLoss.AtRisk.class);
    assertThat(loss.bytes()).isEqualTo(400);
  }

  @Test
  void bytesAtRiskUsePrimarysLastPosition() {
    cluster.standbyNames("");
    List<StandbyPosition> positions = List.of(cluster.standbyPosition("beta", 750));

    assertThat(
            DataLossEstimator.of(cluster.topology(), positions, bestCandidate(positions)).bytes())
        .isEqualTo(250);
  }

  /** The ineligible standby has WAL from after the primary's last probe. */
  @Test
  void bytesAtRiskUseMostAdvancedStandby() {
    cluster.standbyNames("").neverPromote("gamma");
    List<StandbyPosition> positions =
        List.of(cluster.standbyPosition("beta", 700), cluster.standbyPosition("gamma", 5000));

    assertThat(
            DataLossEstimator.of(cluster.topology(), positions, bestCandidate(positions)).bytes())
        .isEqualTo(4300);
  }

  @ParameterizedTest(name = "synchronous_commit {0}: {1}")
  @CsvSource({
    "on, none",
    "remote_apply, none",
    "remote_write, at risk",
    "local, at risk",
    "off, at risk",
    "unread, at risk"
  })
  void commitsWithoutRemoteFlushAreAtRisk(String level, String expected) {
    cluster.synchronousCommit(level);

    DataLoss loss = lossWithBothStandbys();

    assertThat(loss.isAtRisk() ? "at risk" : "none").isEqualTo(expected);
    assertThat(loss.describe())
        .contains(
            expected.equals("none")
                ? "no acknowledged commit is lost"
                : level.equals("unread") ? "cannot read" : level);
  }

  @Test
  void duplicateReceiverNameIncreasesSynchronousStandbyCount() {
    assertThat(lossWithBothStandbys().isAtRisk()).isFalse();

    cluster.withReceivers("beta", "BETA", "gamma");

    assertThat(lossWithBothStandbys()).isInstanceOf(DataLoss.AtRisk.class);
    assertThat(lossWithBothStandbys().describe())
        .contains("synchronous standbys: 3, positions known: 2");
  }

  /** It confirmed more than it shows. */
  @ParameterizedTest
  @EnumSource(names = "WHOLE", mode = EnumSource.Mode.EXCLUDE)
  void incompletePositionDoesNotCountTowardQuorum(StandbyPosition.Extent extent) {
    StandbyPosition betaPosition =
        new StandbyPosition(cluster.node("beta"), new Lsn(900), 1, false, extent, null);
    List<StandbyPosition> positions = List.of(betaPosition, cluster.standbyPosition("gamma", 1000));

    DataLoss loss =
        DataLossEstimator.of(cluster.topology(), positions, bestCandidate(positions.subList(1, 2)));

    assertThat(loss.describe())
        .contains(
            "synchronous standbys: 2, positions known: 1, confirmations per commit: 1);" + " beta ",
            "0/00000384");
  }

  /** A receiver stops only when replay requests more WAL. A cascading one confirms nothing. */
  @ParameterizedTest
  @CsvSource({"gamma, false", "alpha, true"})
  void runningWalReceiverRisksDataOnlyIfConnectedToFormerPrimary(String sender, boolean atRisk) {
    List<StandbyPosition> positions =
        List.of(receivingPosition("beta", 900, sender), cluster.standbyPosition("gamma", 1000));

    DataLoss loss = DataLossEstimator.of(cluster.topology(), positions, bestCandidate(positions));

    assertThat(bestCandidate(positions).node().name()).isEqualTo("gamma");
    assertThat(loss.isAtRisk()).isEqualTo(atRisk);
    assertThat(loss.describe().contains("beta still receives WAL from ")).isEqualTo(atRisk);
  }

  /** Its extra WAL was never acknowledged, or the other standby would have it too. */
  @Test
  void runningWalReceiverRisksNoDataWhenAllStandbysMustConfirm() {
    cluster.standbyNames("ANY 2 (beta, gamma)");
    List<StandbyPosition> positions =
        List.of(receivingPosition("beta", 2000, "alpha"), cluster.standbyPosition("gamma", 1000));

    assertThat(
            DataLossEstimator.of(cluster.topology(), positions, bestCandidate(positions))
                .isAtRisk())
        .isFalse();
  }

  @Test
  void standbysAreMatchedByApplicationName() {
    cluster.standbyNames("ANY 1 (db_alpha, db_beta, db_gamma)");
    assertThat(lossWithBothStandbys().describe())
        .contains(
            "positions known: 0",
            "no standby has the application_name db_alpha or db_beta or db_gamma");

    cluster
        .withReceiverName("alpha", "db_alpha")
        .withReceiverName("beta", "DB_beta")
        .withReceiverName("gamma", "db_gamma");
    assertThat(lossWithBothStandbys().isAtRisk()).isFalse();
  }

  /** Alpha was never a standby, so it does not report the name pg_alpha. */
  @Test
  void primaryNameIsInferredFromStandbyNamingPattern() {
    cluster.standbyNames("ANY 1 (pg_alpha, pg_beta, pg_gamma)");
    cluster.withReceiverName("beta", "pg_beta").withReceiverName("gamma", "pg_gamma");
    assertThat(lossWithBothStandbys().isAtRisk()).isFalse();

    cluster.standbyNames("ANY 1 (archive, pg_beta, pg_gamma)");
    assertThat(lossWithBothStandbys().isAtRisk())
        .as("an unknown receiver may have confirmed commits")
        .isTrue();
    cluster
        .standbyNames("ANY 1 (pg_alpha, pg_beta, pg_gamma)")
        .withReceiverName("gamma", "gamma_pg");
    assertThat(lossWithBothStandbys().isAtRisk()).as("they follow no rule").isTrue();
  }

  @Test
  void twoNodesWithSameApplicationNameCountSeparately() {
    cluster.standbyNames("walreceiver").withReceiverName("beta", "walreceiver");
    assertThat(lossWithBothStandbys().isAtRisk()).isFalse();

    cluster.withReceiverName("gamma", "walreceiver").withReceivers("walreceiver");
    assertThat(lossWithBothStandbys().isAtRisk()).isFalse();
    List<StandbyPosition> singlePosition = standbyPositions().subList(0, 1);
    assertThat(
            DataLossEstimator.of(cluster.topology(), singlePosition, bestCandidate(singlePosition)))
        .isInstanceOf(DataLoss.AtRisk.class);

    cluster.withReceivers("walreceiver", "walreceiver", "walreceiver");
    assertThat(lossWithBothStandbys()).isInstanceOf(DataLoss.AtRisk.class);
  }

  /** A copy of the primary that was given no name of its own reports under the primary's. */
  @Test
  void receiverWithPrimarysNameIncreasesSynchronousStandbyCount() {
    cluster.withReceivers("alpha", "beta", "gamma");

    assertThat(lossWithBothStandbys().describe())
        .contains("synchronous standbys: 3, positions known: 2");
  }

  @Test
  void receiverOutsideSynchronousStandbyNamesRisksNoData() {
    cluster.withReceivers("beta", "gamma", "backup", "backup");

    assertThat(lossWithBothStandbys().isAtRisk()).isFalse();
  }

  @Test
  void lossIsUnknownWhenPrimaryWasNeverSeen() {
    DataLoss loss =
        DataLossEstimator.of(
            topologyWithUnobservedPrimary(), standbyPositions(), bestCandidate(standbyPositions()));

    assertThat(loss.describe())
        .contains("an unknown amount of data is at risk", "was never reached");
  }

  private PreFailoverTopology topologyWithUnobservedPrimary() {
    PreFailoverTopology topology = cluster.topology();
    return new PreFailoverTopology(
        topology.cluster(),
        topology.oldPrimary(),
        new Lsn(1000),
        1,
        SynchronousCommitConfig.UNKNOWN,
        false,
        null);
  }

  private DataLoss lossWithBothStandbys() {
    return DataLossEstimator.of(
        cluster.topology(), standbyPositions(), bestCandidate(standbyPositions()));
  }

  private List<StandbyPosition> standbyPositions() {
    return List.of(cluster.standbyPosition("beta", 1000), cluster.standbyPosition("gamma", 1000));
  }

  @Test
  void lossWithinByteLimitIsRefusedWhilePrimaryMayBeRunning() {
    DataLoss risk = new DataLoss.AtRisk(10, "replication is asynchronous");
    cluster.maxLossBytes(100);
    assertThat(refusalRule(risk)).isEmpty();

    cluster.primaryMayBeAlive();

    assertThat(refusalRule(risk)).contains("silent-without-quorum");
    assertThat(refusalRule(new DataLoss.None())).isEmpty();
    assertThat(refusalRule(new DataLoss.AtRisk(101, "too much"))).contains("loss-not-allowed");
  }

  @Test
  void asynchronousSubscriptionCountsAgainstTheLossLimit() {
    DataLoss loss = new DataLoss.Unwaited(10, List.of("ROLE app", "SUBSCRIPTION feed"));
    assertThat(refusalRule(loss)).contains("loss-not-allowed");
    assertThat(DataLossEstimator.whyNotAllowed(loss, Policy.DEFAULT))
        .endsWith(": ALTER SUBSCRIPTION feed SET (synchronous_commit = on)");
    assertThat(refusalRule(new DataLoss.Unwaited(10, List.of("ROLE app")))).isEmpty();

    cluster.maxLossBytes(10);
    assertThat(refusalRule(loss)).isEmpty();
  }

  /** Exempt clients could keep committing alongside the new primary. */
  @ParameterizedTest
  @CsvSource({
    "ROLE app, silent-without-quorum",
    "ROLE batch (remote_write),",
    "SUBSCRIPTION feed,"
  })
  void asynchronousRolesBlockFailoverWhilePrimaryMayBeRunning(
      String exemption, @Nullable String rule) {
    DataLoss loss = new DataLoss.Unwaited(0, List.of(exemption));
    cluster.maxLossBytes(100);
    assertThat(refusalRule(loss)).isEmpty();

    cluster.primaryMayBeAlive();

    assertThat(refusalRule(loss)).isEqualTo(Optional.ofNullable(rule));
    assertThat(refusalRule(new DataLoss.Unwaited(0, List.of()))).isEmpty();
  }

  @Test
  void policyCanAcceptSplitBrainRisk() {
    cluster.maxLossBytes(100).primaryMayBeAlive().onSilenceWithoutQuorum(FailureResponse.FAIL_OVER);

    assertThat(refusalRule(new DataLoss.AtRisk(10, "replication is asynchronous"))).isEmpty();
    assertThat(refusalRule(new DataLoss.Unwaited(0, List.of("ROLE app")))).isEmpty();
  }

  @Test
  void dataLossAndSplitBrainNeedSeparateOverrides() {
    DataLoss risk = new DataLoss.AtRisk(10, "replication is asynchronous");
    cluster.primaryMayBeAlive();

    assertThat(refusalRule(risk)).contains("loss-not-allowed");
    assertThat(refusalRule(cluster.failoverRequested("loss-not-allowed"), risk))
        .contains("silent-without-quorum");
    assertThat(refusalRule(cluster.failoverRequested("silent-without-quorum"), risk))
        .contains("loss-not-allowed");
    assertThat(
            refusalRule(
                cluster.failoverRequested("loss-not-allowed", "silent-without-quorum"), risk))
        .isEmpty();
  }

  private Optional<String> refusalRule(DataLoss loss) {
    return refusalRule(cluster, loss);
  }

  private static Optional<String> refusalRule(TestCluster cluster, DataLoss loss) {
    return DataLossEstimator.refused(loss, cluster.topology(), cluster.cluster().policy())
        .map(FailoverRefusal::rule);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "249, false", "250, true", "251, true"})
  void lossIsAllowedUpToPolicyLimit(long limit, boolean allowed) {
    cluster.maxLossBytes(limit);

    DataLoss loss = new DataLoss.AtRisk(250, "replication is asynchronous");

    assertThat(DataLossEstimator.isAllowed(loss, cluster.cluster().policy())).isEqualTo(allowed);
  }

  @Test
  void recentChangeLosesNothingOnceAStandbyHasReachedIt() {
    cluster.standbyNames("").writes("alpha", 900).standbyNames("ANY 1 (beta, gamma)");
    cluster.writes("alpha", 1000).streams("beta", 1000).streams("gamma", 500).refuses("alpha");

    assertThat(DecisionFacts.of(cluster.snapshot()).loss()).isInstanceOf(DataLoss.Unwaited.class);
  }

  @Test
  void zeroLossPolicyRefusesUnknownLoss() {
    DataLoss unknownLoss = new DataLoss.AtRisk(0, "replication is asynchronous");

    assertThat(DataLossEstimator.isAllowed(unknownLoss, cluster.maxLossBytes(0).cluster().policy()))
        .isFalse();
    assertThat(DataLossEstimator.isAllowed(new DataLoss.None(), cluster.cluster().policy()))
        .isTrue();
  }

  private PromotionCandidate bestCandidate(List<StandbyPosition> positions) {
    return CandidateSelector.of(cluster.topology(), positions).getFirst();
  }

  private StandbyPosition receivingPosition(String name, long position, String sender) {
    return new StandbyPosition(
        cluster.node(name),
        new Lsn(position),
        1,
        false,
        StandbyPosition.Extent.WHOLE,
        "it sleeps",
        cluster.node(sender).replicationAddress());
  }
}
