package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.monitoring.domain.ClusterDiagnoser;
import org.junit.jupiter.api.Test;

/** Alpha is the published primary, and beta takes writes. */
class SuccessionTest {
  private static final String LEFT_AT_1000 = "1\t0/3E8\tno recovery target specified";

  @Test
  void adoptsCaughtUpStandbyWithoutHistoryFile() {
    TestCluster cluster = TestCluster.dead().writes("beta", 1100, 2);

    assertThat(successor(cluster)).isEqualTo("beta");
  }

  @Test
  void requiresHistoryAfterRestart() {
    TestCluster cluster = TestCluster.dead().restarted("beta").writes("beta", 1100, 2);
    assertThat(successor(cluster)).isEqualTo("nobody");

    cluster.history("beta", 2, LEFT_AT_1000);

    assertThat(successor(cluster)).isEqualTo("beta");
  }

  @Test
  void rejectsNodeThatLacksWal() {
    TestCluster cluster =
        TestCluster.dead()
            .restarted("beta")
            .writes("beta", 1100, 2)
            .history("beta", 2, "1\t0/3E7\tno recovery target specified");

    assertThat(successor(cluster)).isEqualTo("nobody");
    assertThat(name(cluster.observations().withExternalManagement(true), Kind.PRIMARY_DEAD))
        .as("whoever decides has given them up")
        .isEqualTo("beta");
  }

  /** Both were on a timeline 2, and somebody tidied alpha's history file away. */
  @Test
  void timelineIdAloneDoesNotProveAncestry() {
    TestCluster cluster =
        TestCluster.healthy()
            .writes("alpha", 1000, 2)
            .refuses("alpha")
            .restarted("beta")
            .writes("beta", 1100, 3)
            .history("beta", 3, "1\t0/3E0\tx\n2\t0/3E8\tx")
            .receivesNothing("gamma", 1000, 2);
    assertThat(successor(cluster)).isEqualTo("nobody");

    assertThat(successor(cluster.history("alpha", 2, "1\t0/3DF\tx"))).isEqualTo("nobody");
    assertThat(successor(cluster.history("alpha", 2, "1\t0/3E0\tx"))).isEqualTo("beta");
  }

  /** It refused the program's password, went on serving, and was lost later. */
  @Test
  void rejectsNodeWhenStandbyHoldsMoreWal() {
    TestCluster cluster =
        TestCluster.dead()
            .restarted("beta")
            .writes("beta", 1100, 2)
            .history("beta", 2, LEFT_AT_1000)
            .receivesNothing("gamma", 1000);
    assertThat(successor(cluster)).isEqualTo("beta");

    assertThat(successor(cluster.receivesNothing("gamma", 1001))).isEqualTo("nobody");
  }

  /** The primary was seen in the middle of a record that it never wrote to its end. */
  @Test
  void ignoresIncompleteLastRecord() {
    TestCluster cluster =
        TestCluster.dead().writes("beta", 1100, 2).history("beta", 2, "1\t0/3D0\tx");

    assertThat(successor(cluster)).isEqualTo("beta");
  }

  /** Restored from a backup while nothing was written, it has everything, and is a copy still. */
  @Test
  void rejectsRestoredCopyWhenPrimaryRestarts() {
    TestCluster cluster =
        TestCluster.healthy()
            .restarted("beta")
            .writes("beta", 1100, 2)
            .history("beta", 2, LEFT_AT_1000)
            .writes("alpha", 1000)
            .refuses("alpha")
            .receivesNothing("gamma", 1000);

    assertThat(successor(cluster)).isEqualTo("nobody");
  }

  @Test
  void keepsBrieflyUnresponsivePrimary() {
    TestCluster cluster =
        TestCluster.dead().fails("alpha", FailureKind.CONNECTION_LOST).writes("beta", 1100, 2);

    assertThat(successor(cluster)).isEqualTo("nobody");
  }

  @Test
  void adoptsNodeThatPrimaryFollowsThroughCascade() {
    TestCluster cluster =
        new TestCluster()
            .writes("beta", 2000, 2)
            .streams("gamma", 2000, 2, "beta")
            .streams("alpha", 2000, 2, "gamma");

    assertThat(successor(cluster)).isEqualTo("beta");
  }

  @Test
  void identifiesUpstreamByNameWhenAddressDiffers() {
    TestCluster cluster =
        new TestCluster().sends("beta", 2, "alpha", "async").streams("alpha", 1000, 2, "10.0.0.7");
    assertThat(successor(cluster)).isEqualTo("beta");

    assertThat(successor(cluster.sends("beta", 2, "gamma", "async"))).isEqualTo("nobody");
  }

  /** The program was started after alpha's death, and knows of nothing before. */
  @Test
  void adoptsFollowedNodeWhenPrimaryWasNeverSeen() {
    TestCluster cluster =
        new TestCluster()
            .refusesForLong("alpha")
            .writes("beta", 2000, 2)
            .streams("gamma", 2000, 2, "beta");
    assertThat(successor(cluster)).isEqualTo("beta");

    assertThat(successor(cluster.receivesNothing("gamma", 1000))).isEqualTo("nobody");
  }

  /** The control database lost its last second, and the program was started anew. */
  @Test
  void prefersSuccessorOverPrimaryStartedAfterPromotion() {
    TestCluster cluster =
        new TestCluster()
            .writes("beta", 2000, 2)
            .streams("gamma", 2000, 2, "beta")
            .restarted("alpha")
            .writes("alpha", 1100);
    assertThat(successor(cluster)).isEqualTo("nobody");

    assertThat(successor(cluster.promoted("beta", 2, LEFT_AT_1000, Duration.ofSeconds(59))))
        .isEqualTo("beta");
    assertThat(successor(cluster.promoted("beta", 2, LEFT_AT_1000, Duration.ofSeconds(60))))
        .isEqualTo("nobody");
  }

  /** Both nodes that are left take writes, and nobody saw which of them began first. */
  @Test
  void treatsNodePromotedBeforePrimaryStartAsPossibleSuccessor() {
    TestCluster cluster =
        new TestCluster()
            .writes("beta", 2000, 2)
            .restarted("alpha")
            .writes("alpha", 1100)
            .promoted("beta", 2, LEFT_AT_1000, Duration.ofSeconds(59));
    assertThat(successor(cluster)).isEqualTo("nobody");
    assertThat(SuccessorDetector.possibleSuccessor(cluster.observations()))
        .hasValueSatisfying(node -> assertThat(node.node().name()).isEqualTo("beta"));

    assertThat(SuccessorDetector.possibleSuccessor(cluster.streams("gamma", 1100).observations()))
        .as("one follows alpha")
        .isEmpty();
    assertThat(
            SuccessorDetector.possibleSuccessor(
                cluster.restarted("gamma").streams("gamma", 1100).observations()))
        .as("one returned with alpha, and follows it")
        .isPresent();
  }

  /** Beta was promoted to try something, and gamma follows it; alpha is restarted hours later. */
  @Test
  void rejectsIndependentCopyWithFollower() {
    TestCluster copied =
        new TestCluster()
            .writes("alpha", 1000)
            .writes("beta", 2000, 2)
            .promoted("beta", 2, LEFT_AT_1000, Duration.ofSeconds(30))
            .streams("gamma", 2000, 2, "beta");
    ClusterObservations seen = again(copied.observations(), copied, "alpha");

    ClusterObservations refuses = again(seen, copied.refuses("alpha"), "alpha");
    assertThat(name(refuses, Kind.PRIMARY_DEAD)).isEqualTo("nobody");
    ClusterObservations restarted =
        again(refuses, copied.restarted("alpha").writes("alpha", 5000), "alpha");
    assertThat(name(restarted, Kind.TWO_PRIMARIES)).isEqualTo("nobody");

    assertThat(name(copied.refuses("alpha").observations(), Kind.PRIMARY_DEAD))
        .as("where nobody saw alpha write beside it")
        .isEqualTo("beta");
  }

  /** The program may not read history files, which say when beta was promoted. */
  @Test
  void rejectsIndependentCopyWithUnknownPromotionTime() {
    ClusterObservations refuses =
        new TestCluster()
            .writes("alpha", 1000)
            .writes("beta", 2000, 2)
            .streams("gamma", 2000, 2, "beta")
            .writes("alpha", 1100)
            .refusesForLong("alpha")
            .observations();

    assertThat(name(refuses, Kind.PRIMARY_DEAD)).isEqualTo("nobody");
    assertThat(name(refuses, Kind.PRIMARY_SUSPECTED)).isEqualTo("nobody");
    assertThat(SuccessorDetector.whyNoSuccessor(refuses))
        .contains("beta accepts writes on timeline 2", "alpha");

    assertThat(name(TestCluster.dead().writes("beta", 1100, 2).observations(), Kind.PRIMARY_DEAD))
        .as("promoted by hand after alpha's death")
        .isEqualTo("beta");
  }

  /** The observer was started after the promotion, in the middle of a switchover. */
  @Test
  void detectsExternalPromotionWhilePrimaryIsFenced() {
    TestCluster cluster = new TestCluster().readOnly("alpha", 1000, 1).writes("beta", 1100, 2);
    ClusterObservations seen = again(cluster.observations(), cluster, "alpha");

    assertThat(SuccessorDetector.externallyPromoted(seen).map(node -> node.node().name()))
        .contains("beta");
  }

  /** What is seen after one more look at that node, which finds what the last one did. */
  private static ClusterObservations again(
      ClusterObservations seen, TestCluster cluster, String node) {
    return cluster.observations().node(cluster.node(node).id()).stream()
        .flatMap(it -> Stream.ofNullable(it.latest()))
        .map(seen::after)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void keepsSuccessorWhenFormerPrimaryReturns() {
    ClusterObservations gone = TestCluster.dead().writes("beta", 1100, 2).observations();
    ClusterObservations kept =
        SuccessorDetector.withSuccessor(gone, Kind.PRIMARY_DEAD, TestCluster.NOW);
    ClusterObservations back =
        TestCluster.dead()
            .writes("beta", 1100, 2)
            .writes("alpha", 1200)
            .observations()
            .withSuccessor(kept.successor());

    assertThat(name(back, Kind.TWO_PRIMARIES)).isEqualTo("beta");
    assertThat(name(back.withSuccessor(null), Kind.TWO_PRIMARIES)).isEqualTo("nobody");
  }

  /** It would go on without the rows that were written meanwhile. */
  @Test
  void keepsSuccessorDuringItsRestart() {
    TestCluster cluster =
        TestCluster.healthy().writes("beta", 1100, 2).refusesFor("beta", Duration.ofMinutes(1));
    ClusterObservations old = cluster.writes("alpha", 1200).observations();
    ClusterObservations later = cluster.writes("alpha", 1200, 3).observations();

    assertThat(name(old.withSuccessor(cluster.node("beta").id()), Kind.HEALTHY)).isEqualTo("beta");
    assertThat(
            ClusterDiagnoser.diagnose(old.withSuccessor(cluster.node("beta").id()), TestCluster.NOW)
                .evidence())
        .contains("beta has replaced alpha", "adopting alpha");
    assertThat(name(later.withSuccessor(cluster.node("beta").id()), Kind.HEALTHY))
        .isEqualTo("nobody");
  }

  @Test
  void forgetsSuccessorThatWasReplaced() {
    TestCluster cluster =
        TestCluster.dead()
            .writes("beta", 1100, 2)
            .refusesFor("beta", Duration.ofMinutes(1))
            .writes("gamma", 1200, 3);

    assertThat(
            name(
                cluster.observations().withSuccessor(cluster.node("beta").id()), Kind.PRIMARY_DEAD))
        .isEqualTo("gamma");
  }

  @Test
  void forgetsSuccessorAfterDemotionOrNewTerm() {
    TestCluster cluster = TestCluster.healthy().streams("beta", 1100, 2, "alpha");
    ClusterObservations seen = cluster.observations().withSuccessor(cluster.node("beta").id());

    assertThat(name(seen, Kind.HEALTHY)).isEqualTo("nobody");
    assertThat(seen.with(cluster.cluster().withTerm(8, cluster.node("alpha").id())).successor())
        .isNull();
  }

  private static String successor(TestCluster cluster) {
    return name(cluster.observations(), cluster.snapshot().diagnosis().kind());
  }

  private static String name(ClusterObservations seen, Kind diagnosis) {
    return SuccessorDetector.of(seen, diagnosis, TestCluster.NOW)
        .map(node -> node.node().name())
        .orElse("nobody");
  }

  /** The primary and the middle of the cascade alpha, beta, gamma fail together. */
  private static TestCluster brokenCascade(long middle, long last) {
    return new TestCluster()
        .writes("alpha", 1000)
        .streams("beta", middle)
        .streams("gamma", last, 1, "beta")
        .refusesForLong("alpha")
        .refusesForLong("beta")
        .receivesNothing("gamma", last)
        .writes("gamma", 1100, 2);
  }

  @Test
  void adoptsAManualPromotionBehindAFailedCascade() {
    assertThat(name(brokenCascade(1000, 1000).observations(), Kind.PRIMARY_SUSPECTED))
        .isEqualTo("gamma");
  }

  @Test
  void rejectsAPromotionBehindACascadeThatLacksKnownWal() {
    assertThat(name(brokenCascade(999, 999).observations(), Kind.PRIMARY_SUSPECTED))
        .isEqualTo("nobody");
    ClusterObservations middleAhead = brokenCascade(1050, 1000).observations();
    assertThat(name(middleAhead, Kind.PRIMARY_SUSPECTED)).isEqualTo("nobody");
    assertThat(SuccessorDetector.whyNoSuccessor(middleAhead))
        .contains("lacks WAL that another standby");
  }

  @Test
  void rejectsAPromotionBehindACascadeWhileAStandbyStreamsFromThePrimary() {
    ClusterObservations seen =
        brokenCascade(1000, 1000).streams("beta", 1000, 1, "alpha").observations();

    assertThat(name(seen, Kind.PRIMARY_SUSPECTED)).isEqualTo("nobody");
    assertThat(SuccessorDetector.whyNoSuccessor(seen)).contains("alpha may still be running");
  }
}
