package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DataLoss;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests whether a node that a user declares the primary is published, and what data that loses. */
class AdoptionRulesTest {
  private static final String PROMOTION_HISTORY = "1\t0/3E8\tno recovery target specified";
  private static final String FENCED_NAMES = FencingStandbyNames.encode("ANY 1 (alpha, beta)", 7);

  @Test
  void refusesToAdoptStandby() {
    assertThat(refusalOf("beta", TestCluster.healthy()))
        .isEqualTo("beta is a standby: request a switchover or a failover to it");
  }

  @Test
  void refusalDistinguishesFencedFromReadOnlyNode() {
    assertThat(
            refusalOf(
                "beta", TestCluster.healthy().standbyNames(FENCED_NAMES).readOnly("beta", 9, 2)))
        .isEqualTo("beta is fenced: unfence it on its host and try again");
    assertThat(refusalOf("beta", TestCluster.healthy().readOnly("beta", 9, 2)))
        .startsWith("beta is configured as read-only")
        .contains("default_transaction_read_only");
  }

  @Test
  void refusalIncludesProbeFailure() {
    assertThat(refusalOf("beta", TestCluster.healthy().fails("beta", FailureKind.AUTHENTICATION)))
        .isEqualTo("beta rejects the monitoring role's login");
    assertThat(refusalOf("beta", TestCluster.healthy().refuses("beta")))
        .isEqualTo("beta refuses connections");
  }

  @Test
  void refusesToAdoptUnmonitoredNode() {
    NodeId unknownNode = new TestCluster().withNode("delta").node("delta").id();

    assertThat(AdoptionRules.decide(TestCluster.healthy().snapshot(), unknownNode))
        .returns(DecisionOutcome.REFUSE, Decision::outcome)
        .returns("this instance does not monitor that node", Decision::reason);
  }

  static Stream<Arguments> guardCases() {
    return Stream.of(
        Arguments.of("paused", twoPrimaries(1000).paused()),
        Arguments.of("not-leading", twoPrimaries(1000).nonLeader()),
        Arguments.of("control-database-down", twoPrimaries(1000).controlDatabaseDown()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("guardCases")
  void refusesAdoptionWhenClusterGuardApplies(String guard, TestCluster cluster) {
    Decision decision = adopt("beta", cluster);

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    assertThat(decision.rule()).isEqualTo("adoption-vetoed");
    assertThat(decision.vetoes()).extracting(GuardVeto::guard).containsExactly(guard);
  }

  static Stream<Arguments> fencedCases() {
    return Stream.of(
        Arguments.of("it is published", alphaFenced(), DecisionOutcome.ADOPT),
        Arguments.of(
            "no primary is published", alphaFenced().withPrimary(null), DecisionOutcome.ADOPT),
        Arguments.of(
            "no primary is published, and another node accepts writes",
            alphaFenced().withPrimary(null).writes("beta", 2000, 2),
            DecisionOutcome.REFUSE),
        Arguments.of(
            "another is published, and is gone",
            alphaFenced().withPrimary("beta").refuses("beta"),
            DecisionOutcome.REFUSE));
  }

  @ParameterizedTest(name = "{0}: {2}")
  @MethodSource("fencedCases")
  void adoptsFencedNodeUnlessReplaced(
      String description, TestCluster cluster, DecisionOutcome outcome) {
    assertThat(adopt("alpha", cluster).outcome()).isEqualTo(outcome);
  }

  static Stream<Arguments> unreplicatedDataCases() {
    String divergedMessage =
        "rows that alpha wrote after 0/000003E8 on timeline 1 exist only on that node";
    String unknownMessage =
        "alpha has to stay stopped: it is unknown which rows exist only on alpha";
    return Stream.of(
        Arguments.of(
            twoPrimaries(1500), "alpha also accepts writes and will be fenced: " + divergedMessage),
        Arguments.of(
            twoPrimaries(1500).refuses("alpha"), "alpha has to stay stopped: " + divergedMessage),
        Arguments.of(twoPrimaries(1500).readOnly("alpha", 1500, 1), divergedMessage),
        Arguments.of(
            twoPrimaries(1000).readOnly("alpha", 1000, 1), "no known data of alpha is missing"),
        Arguments.of(
            TestCluster.deadPrimary()
                .writes("beta", 2000, 2)
                .withHistory("beta", 2, PROMOTION_HISTORY),
            unknownMessage),
        Arguments.of(
            TestCluster.deadPrimary().writes("beta", 2000, 2).withHistory("alpha", 1, ""),
            unknownMessage));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("unreplicatedDataCases")
  void adoptionReportsDataHeldOnlyByPublishedPrimary(TestCluster cluster, String expectedMessage) {
    assertThat(adopt("beta", cluster))
        .returns(DecisionOutcome.ADOPT, Decision::outcome)
        .returns(cluster.node("beta").id(), Decision::subject)
        .returns("beta is the primary; " + expectedMessage, Decision::reason);
  }

  @Test
  void adoptionReportsOtherWritableNodes() {
    assertThat(adopt("alpha", twoPrimaries(1500)).reason())
        .startsWith("alpha is the primary; beta also accepts writes and will be fenced: ")
        .doesNotContain("gamma");
  }

  /** Its timeline is the later one: it would be followed when it returns. */
  @Test
  void warnsToKeepUnavailableSuccessorStopped() {
    TestCluster cluster =
        TestCluster.deadPrimary()
            .writes("beta", 2000, 2)
            .refuses("beta")
            .standbyNames(FENCED_NAMES)
            .readOnly("alpha", 1000, 1);

    assertThat(adopt("alpha", cluster).reason())
        .isEqualTo(
            "alpha is the primary; beta has to stay stopped: it is unknown which rows exist only on beta");
  }

  @Test
  void countsWalAfterTimelineForkAsAtRisk() {
    assertThat(adopt("beta", twoPrimaries(1500)).loss())
        .isEqualTo(new DataLoss.AtRisk(500, "some rows exist only on the published primary"));
    assertThat(adopt("beta", twoPrimaries(1000)).loss()).isNull();
    assertThat(adopt("alpha", twoPrimaries(1500)).loss()).isNull();
  }

  /** Beta was promoted at position 1000, and alpha has written up to there. */
  private static TestCluster twoPrimaries(long alphaPosition) {
    return TestCluster.healthy()
        .writes("alpha", alphaPosition)
        .withHistory("alpha", 1, "")
        .writes("beta", 2000, 2)
        .withHistory("beta", 2, PROMOTION_HISTORY);
  }

  private static TestCluster alphaFenced() {
    return TestCluster.healthy().standbyNames(FENCED_NAMES).readOnly("alpha", 1000, 1);
  }

  private static Decision adopt(String nodeName, TestCluster cluster) {
    return AdoptionRules.decide(cluster.snapshot(), cluster.node(nodeName).id());
  }

  private static String refusalOf(String nodeName, TestCluster cluster) {
    Decision decision = AdoptionRules.decide(cluster.snapshot(), cluster.node(nodeName).id());
    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
    return decision.reason();
  }
}
