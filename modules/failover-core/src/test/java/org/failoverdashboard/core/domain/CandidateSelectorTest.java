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
    assertThat(order(cluster.reading("beta", 900), cluster.reading("gamma", 901)))
        .containsExactly("gamma", "beta");
  }

  @Test
  void prefersSynchronousStandbyOnTie() {
    cluster.synchronous("gamma");

    assertThat(order(cluster.reading("beta", 900), cluster.reading("gamma", 900)))
        .containsExactly("gamma", "beta");
  }

  @Test
  void breaksTieByRegionOrder() {
    cluster.regionOrder("region-gamma").priority("beta", 9);

    assertThat(order(cluster.reading("beta", 900), cluster.reading("gamma", 900)))
        .containsExactly("gamma", "beta");
  }

  @Test
  void breaksTieByPriority() {
    cluster.priority("gamma", 1);

    assertThat(order(cluster.reading("beta", 900), cluster.reading("gamma", 900)))
        .containsExactly("gamma", "beta");
  }

  @Test
  void breaksFinalTieByName() {
    cluster.listed("gamma", "beta", "alpha");

    assertThat(order(cluster.reading("gamma", 900), cluster.reading("beta", 900)))
        .containsExactly("beta", "gamma");
  }

  @Test
  void prefersStandbyWithoutRecoveryDelayOnTie() {
    cluster.synchronous("beta").regionOrder("region-beta").priority("beta", 9);

    assertThat(order(heldUp("beta", 900), cluster.reading("gamma", 900)))
        .containsExactly("gamma", "beta");
    assertThat(order(heldUp("beta", 901), cluster.reading("gamma", 900)))
        .as("less is lost with it")
        .containsExactly("beta", "gamma");
  }

  @Test
  void explainsRanking() {
    assertThat(why(cluster.reading("beta", 900), cluster.reading("gamma", 916)))
        .isEqualTo("It holds 16 B more than beta.");
    assertThat(why(heldUp("beta", 900), cluster.reading("gamma", 900)))
        .isEqualTo("beta would be kept in recovery: it is slow.");
    assertThat(why(cluster.reading("beta", 900), cluster.reading("gamma", 900)))
        .contains("no preference is configured");
    assertThat(why(cluster.reading("beta", 900))).isNull();

    cluster.priority("beta", 9);
    assertThat(why(cluster.reading("beta", 900), cluster.reading("gamma", 900)))
        .isEqualTo("It holds as much as gamma, and has the higher priority.");
    cluster.regionOrder("region-gamma");
    assertThat(why(cluster.reading("beta", 900), cluster.reading("gamma", 900)))
        .isEqualTo("It holds as much as beta, and the policy prefers region-gamma.");
    assertThat(why(cluster.reading("beta", 916), cluster.reading("gamma", 900)))
        .isEqualTo(
            "It holds 16 B more than gamma, which is preferred;"
                + " set the policy field home to a daily time window to fail back automatically.");
    cluster.home("02:00-04:00");
    assertThat(why(cluster.reading("beta", 916), cluster.reading("gamma", 900)))
        .endsWith("which is preferred; failback is scheduled between 02:00 and 04:00 UTC.");
    cluster.regionOrder().priority("gamma", 10);
    assertThat(why(cluster.reading("beta", 916), cluster.reading("gamma", 900)))
        .isEqualTo("It holds 16 B more than gamma, which is preferred.");
    cluster.regionOrder("region-gamma").priority("gamma", 0);
    cluster.synchronous("beta");
    assertThat(why(cluster.reading("beta", 900), cluster.reading("gamma", 900)))
        .isEqualTo("It is synchronous, and gamma is not.");
  }

  private @Nullable String why(StandbyPosition... readings) {
    return CandidateSelector.whyFirst(
        CandidateSelector.of(cluster.electorate(), List.of(readings)),
        cluster.electorate().cluster().policy());
  }

  private StandbyPosition heldUp(String name, long position) {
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
  void excludesFormerPrimary() {
    assertThat(order(cluster.reading("alpha", 2000), cluster.reading("beta", 900)))
        .doesNotContain("alpha");
  }

  @Test
  void ranksIneligibleStandbyLast() {
    cluster.neverPromote("gamma");

    assertThat(order(cluster.reading("beta", 100), cluster.reading("gamma", 900)))
        .containsExactly("beta", "gamma");
  }

  @Test
  void explainsEachIneligibility() {
    assertThat(barOf(cluster.neverPromote("beta"), cluster.reading("beta", 1)))
        .isEqualTo("is marked never to be promoted");
    assertThat(barOf(new TestCluster().maintenance("beta"), cluster.reading("beta", 1)))
        .isEqualTo("is in maintenance");
    assertThat(barOf(new TestCluster(), cluster.reading("beta", 1, 2)))
        .isEqualTo("is on timeline 2, the primary was on 1");
    assertThat(barOf(new TestCluster(), cluster.reading("beta", 1, 0)))
        .isEqualTo("is on timeline 0, the primary was on 1");
    assertThat(barOf(new TestCluster(), cluster.reading("gamma", 1)))
        .isEqualTo("is not available as a standby of this cluster");
    StandbyPosition paused =
        new StandbyPosition(cluster.node("beta"), cluster.reading("beta", 1).position(), 1, true);
    assertThat(barOf(new TestCluster(), paused)).isEqualTo("has its replay paused");
    assertThat(barOf(new TestCluster(), extent(StandbyPosition.Extent.REPLAYING)))
        .isEqualTo("is still replaying its local WAL, at 0/00000001, and it is slow");
  }

  /** A person, or a policy that allows it, may have nothing better. */
  @Test
  void standbyThatLostWalRemainsEligible() {
    StandbyPosition less = extent(StandbyPosition.Extent.LESS_THAN_BEFORE);

    assertThat(CandidateSelector.of(cluster.electorate(), List.of(less)).getFirst().eligible())
        .isTrue();
  }

  private StandbyPosition extent(StandbyPosition.Extent extent) {
    return new StandbyPosition(cluster.node("beta"), new Lsn(1), 1, false, extent, "it is slow");
  }

  private List<String> order(StandbyPosition... readings) {
    return CandidateSelector.of(cluster.electorate(), List.of(readings)).stream()
        .map(candidate -> candidate.node().name())
        .toList();
  }

  private static String barOf(TestCluster cluster, StandbyPosition standbyPosition) {
    return CandidateSelector.of(cluster.electorate(), List.of(standbyPosition)).stream()
        .filter(candidate -> candidate.node().name().equals("beta"))
        .map(PromotionCandidate::blockedBy)
        .findFirst()
        .orElseThrow();
  }
}
