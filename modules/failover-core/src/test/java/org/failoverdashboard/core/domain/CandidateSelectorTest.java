package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.PromotionCandidate;
import org.failoverdashboard.core.api.StandbyPosition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CandidateSelectorTest {
  private final TestCluster cluster = new TestCluster();

  @Test
  void ranksByWalPositionFirst() {
    assertThat(
            rankedNames(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 901)))
        .containsExactly("gamma", "beta");
  }

  @Test
  void prefersSynchronousStandbyOnTie() {
    cluster.standbyNames("gamma");

    assertThat(
            rankedNames(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .containsExactly("gamma", "beta");
  }

  @Test
  void breaksTieByRegionOrder() {
    cluster.regionOrder("region-gamma").priority("beta", 9);

    assertThat(
            rankedNames(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .containsExactly("gamma", "beta");
  }

  @Test
  void breaksTieByPriority() {
    cluster.priority("gamma", 1);

    assertThat(
            rankedNames(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .containsExactly("gamma", "beta");
  }

  @Test
  void prefersPrimaryRegionToSynchronousStatusOnTie() {
    cluster.region("gamma", "region-alpha").standbyNames("beta");
    StandbyPosition local = cluster.standbyPosition("gamma", 900);

    assertThat(rankingReason(cluster.standbyPosition("beta", 900), local))
        .isEqualTo("It holds as much as beta, and is in the primary's region.");
    assertThat(rankedNames(cluster.standbyPosition("beta", 901), local)).startsWith("beta");
    cluster.regionOrder("region-beta");
    assertThat(rankedNames(cluster.standbyPosition("beta", 900), local)).startsWith("beta");
  }

  @Test
  void breaksFinalTieByName() {
    cluster.inventoryOrder("gamma", "beta", "alpha");

    assertThat(
            rankedNames(
                cluster.standbyPosition("gamma", 900), cluster.standbyPosition("beta", 900)))
        .containsExactly("beta", "gamma");
  }

  @Test
  void prefersStandbyWithoutRecoveryDelayOnTie() {
    cluster.standbyNames("beta").regionOrder("region-beta").priority("beta", 9);

    assertThat(rankedNames(delayedPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .containsExactly("gamma", "beta");
    assertThat(rankedNames(delayedPosition("beta", 901), cluster.standbyPosition("gamma", 900)))
        .as("less is lost with it")
        .containsExactly("beta", "gamma");
  }

  @Test
  void rankingReasonExplainsWhyCandidateWon() {
    assertThat(
            rankingReason(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 916)))
        .isEqualTo("It holds 16 B more than beta.");
    assertThat(rankingReason(delayedPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .isEqualTo("beta would be kept in recovery: it is slow.");
    assertThat(
            rankingReason(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .contains("no preference is configured");
    assertThat(rankingReason(cluster.standbyPosition("beta", 900))).isNull();

    cluster.priority("beta", 9);
    assertThat(
            rankingReason(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .isEqualTo("It holds as much as gamma, and has the higher priority.");
    cluster.regionOrder("region-gamma");
    assertThat(
            rankingReason(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .isEqualTo("It holds as much as beta, and the policy prefers region-gamma.");
    assertThat(
            rankingReason(
                cluster.standbyPosition("beta", 916), cluster.standbyPosition("gamma", 900)))
        .isEqualTo(
            "It holds 16 B more than gamma, which is preferred;"
                + " set the policy field home to a daily time window to fail back automatically.");
    cluster.failbackMode("02:00-04:00");
    assertThat(
            rankingReason(
                cluster.standbyPosition("beta", 916), cluster.standbyPosition("gamma", 900)))
        .endsWith("which is preferred; failback is scheduled between 02:00 and 04:00 UTC.");
    cluster.regionOrder().priority("gamma", 10);
    assertThat(
            rankingReason(
                cluster.standbyPosition("beta", 916), cluster.standbyPosition("gamma", 900)))
        .isEqualTo("It holds 16 B more than gamma, which is preferred.");
    cluster.regionOrder().priority("gamma", 9);
    cluster.standbyNames("beta");
    assertThat(
            rankingReason(
                cluster.standbyPosition("beta", 900), cluster.standbyPosition("gamma", 900)))
        .isEqualTo("It is synchronous, and gamma is not.");
  }

  private @Nullable String rankingReason(StandbyPosition... positions) {
    return CandidateSelector.whyFirst(
        CandidateSelector.of(cluster.topology(), List.of(positions)),
        cluster.topology().cluster().policy());
  }

  private StandbyPosition delayedPosition(String name, long position) {
    return new StandbyPosition(
        cluster.node(name),
        new Lsn(position),
        1,
        false,
        StandbyPosition.Extent.WHOLE,
        "it is slow");
  }

  @Test
  void singleNodeClusterHasNoCandidate() {
    assertThat(CandidateSelector.whyNone(List.of())).isEqualTo("the cluster has no standby");
  }

  @Test
  void excludesFormerPrimaryFromCandidates() {
    assertThat(
            rankedNames(
                cluster.standbyPosition("alpha", 2000), cluster.standbyPosition("beta", 900)))
        .doesNotContain("alpha");
  }

  @Test
  void ranksIneligibleStandbyLast() {
    cluster.neverPromote("gamma");

    assertThat(
            rankedNames(
                cluster.standbyPosition("beta", 100), cluster.standbyPosition("gamma", 900)))
        .containsExactly("beta", "gamma");
  }

  @Test
  void givesReasonForEachIneligibleStandby() {
    assertThat(
            ineligibilityReason(cluster.neverPromote("beta"), cluster.standbyPosition("beta", 1)))
        .isEqualTo("is marked never to be promoted");
    assertThat(
            ineligibilityReason(
                new TestCluster().maintenance("beta"), cluster.standbyPosition("beta", 1)))
        .isEqualTo("is in maintenance");
    assertThat(ineligibilityReason(new TestCluster(), cluster.standbyPosition("beta", 1, 2)))
        .isEqualTo("is on timeline 2, the primary was on 1");
    assertThat(ineligibilityReason(new TestCluster(), cluster.standbyPosition("beta", 1, 0)))
        .isEqualTo("is on timeline 0, the primary was on 1");
    assertThat(ineligibilityReason(new TestCluster(), cluster.standbyPosition("gamma", 1)))
        .isEqualTo("is not available as a standby of this cluster");
    StandbyPosition pausedPosition =
        new StandbyPosition(
            cluster.node("beta"), cluster.standbyPosition("beta", 1).position(), 1, true);
    assertThat(ineligibilityReason(new TestCluster(), pausedPosition))
        .isEqualTo("has its replay paused");
    assertThat(
            ineligibilityReason(
                new TestCluster(), positionWithExtent(StandbyPosition.Extent.REPLAYING)))
        .isEqualTo("is still replaying its local WAL, at 0/00000001, and it is slow");
  }

  /** A user, or a policy that allows data loss, may have no better candidate. */
  @Test
  void standbyThatLostWalRemainsEligible() {
    StandbyPosition reducedPosition = positionWithExtent(StandbyPosition.Extent.LESS_THAN_BEFORE);

    assertThat(
            CandidateSelector.of(cluster.topology(), List.of(reducedPosition))
                .getFirst()
                .eligible())
        .isTrue();
  }

  private StandbyPosition positionWithExtent(StandbyPosition.Extent extent) {
    return new StandbyPosition(cluster.node("beta"), new Lsn(1), 1, false, extent, "it is slow");
  }

  private List<String> rankedNames(StandbyPosition... positions) {
    return CandidateSelector.of(cluster.topology(), List.of(positions)).stream()
        .map(candidate -> candidate.node().name())
        .toList();
  }

  private static String ineligibilityReason(TestCluster cluster, StandbyPosition standbyPosition) {
    return CandidateSelector.of(cluster.topology(), List.of(standbyPosition)).stream()
        .filter(candidate -> candidate.node().name().equals("beta"))
        .map(PromotionCandidate::blockedBy)
        .findFirst()
        .orElseThrow();
  }
}
