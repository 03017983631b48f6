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
  private static final String FORK_AT_1000_HISTORY = "1\t0/3E8\tno recovery target specified";

  @Test
  void adoptsCaughtUpStandbyWithoutHistoryFile() {
    TestCluster cluster = TestCluster.deadPrimary().writes("beta", 1100, 2);

    assertThat(successor(cluster)).isEqualTo("beta");
  }

  @Test
  void adoptingRestartedNodeRequiresTimelineHistory() {
    TestCluster cluster = TestCluster.deadPrimary().restarted("beta").writes("beta", 1100, 2);
    assertThat(successor(cluster)).isEqualTo("nobody");

    cluster.withHistory("beta", 2, FORK_AT_1000_HISTORY);

    assertThat(successor(cluster)).isEqualTo("beta");
  }

  @Test
  void nodeThatLacksWalIsNotSuccessor() {
    TestCluster cluster =
        TestCluster.deadPrimary()
            .restarted("beta")
            .writes("beta", 1100, 2)
            .withHistory("beta", 2, "1\t0/3E7\tno recovery target specified");

    assertThat(successor(cluster)).isEqualTo("nobody");
    assertThat(
            successorName(cluster.observations().withExternalManagement(true), Kind.PRIMARY_DEAD))
        .as("the external manager has accepted their loss")
        .isEqualTo("beta");
  }

  /** Both nodes were on a timeline 2, and alpha's history file was deleted. */
  @Test
  void timelineIdAloneDoesNotProveAncestry() {
    TestCluster cluster =
        TestCluster.healthy()
            .writes("alpha", 1000, 2)
            .refuses("alpha")
            .restarted("beta")
            .writes("beta", 1100, 3)
            .withHistory("beta", 3, "1\t0/3E0\tx\n2\t0/3E8\tx")
            .receivesNothing("gamma", 1000, 2);
    assertThat(successor(cluster)).isEqualTo("nobody");

    assertThat(successor(cluster.withHistory("alpha", 2, "1\t0/3DF\tx"))).isEqualTo("nobody");
    assertThat(successor(cluster.withHistory("alpha", 2, "1\t0/3E0\tx"))).isEqualTo("beta");
  }

  /** It refused the program's password, went on serving, and was lost later. */
  @Test
  void nodeIsNotSuccessorWhenStandbyHoldsMoreWal() {
    TestCluster cluster =
        TestCluster.deadPrimary()
            .restarted("beta")
            .writes("beta", 1100, 2)
            .withHistory("beta", 2, FORK_AT_1000_HISTORY)
            .receivesNothing("gamma", 1000);
    assertThat(successor(cluster)).isEqualTo("beta");

    assertThat(successor(cluster.receivesNothing("gamma", 1001))).isEqualTo("nobody");
  }

  /** The primary was seen in the middle of a record that it never wrote to its end. */
  @Test
  void incompleteLastWalRecordDoesNotDisqualifySuccessor() {
    TestCluster cluster =
        TestCluster.deadPrimary().writes("beta", 1100, 2).withHistory("beta", 2, "1\t0/3D0\tx");

    assertThat(successor(cluster)).isEqualTo("beta");
  }

  /** Restored from a backup while nothing was written, it has everything, and is a copy still. */
  @Test
  void restoredCopyIsNotSuccessorWhenPrimaryRestarts() {
    TestCluster cluster =
        TestCluster.healthy()
            .restarted("beta")
            .writes("beta", 1100, 2)
            .withHistory("beta", 2, FORK_AT_1000_HISTORY)
            .writes("alpha", 1000)
            .refuses("alpha")
            .receivesNothing("gamma", 1000);

    assertThat(successor(cluster)).isEqualTo("nobody");
  }

  @Test
  void brieflyUnresponsivePrimaryHasNoSuccessor() {
    TestCluster cluster =
        TestCluster.deadPrimary()
            .fails("alpha", FailureKind.CONNECTION_LOST)
            .writes("beta", 1100, 2);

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
        new TestCluster()
            .sendsTo("beta", 2, "alpha", "async")
            .streams("alpha", 1000, 2, "10.0.0.7");
    assertThat(successor(cluster)).isEqualTo("beta");

    assertThat(successor(cluster.sendsTo("beta", 2, "gamma", "async"))).isEqualTo("nobody");
  }

  /** The program was started after alpha's death, and knows of nothing before. */
  @Test
  void adoptsNodeWithStandbysWhenPrimaryWasNeverSeen() {
    TestCluster cluster =
        new TestCluster()
            .refusesPastSilenceLimit("alpha")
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

    assertThat(
            successor(
                cluster.promotedAfter("beta", 2, FORK_AT_1000_HISTORY, Duration.ofSeconds(59))))
        .isEqualTo("beta");
    assertThat(
            successor(
                cluster.promotedAfter("beta", 2, FORK_AT_1000_HISTORY, Duration.ofSeconds(60))))
        .isEqualTo("nobody");
  }

  /** Both remaining nodes accept writes, and it was not observed which of them started first. */
  @Test
  void treatsNodePromotedBeforePrimaryStartAsPossibleSuccessor() {
    TestCluster cluster =
        new TestCluster()
            .writes("beta", 2000, 2)
            .restarted("alpha")
            .writes("alpha", 1100)
            .promotedAfter("beta", 2, FORK_AT_1000_HISTORY, Duration.ofSeconds(59));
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
  void independentCopyWithItsOwnStandbyIsNotSuccessor() {
    TestCluster withCopy =
        new TestCluster()
            .writes("alpha", 1000)
            .writes("beta", 2000, 2)
            .promotedAfter("beta", 2, FORK_AT_1000_HISTORY, Duration.ofSeconds(30))
            .streams("gamma", 2000, 2, "beta");
    ClusterObservations observations = probeAgain(withCopy.observations(), withCopy, "alpha");

    ClusterObservations afterRefusal = probeAgain(observations, withCopy.refuses("alpha"), "alpha");
    assertThat(successorName(afterRefusal, Kind.PRIMARY_DEAD)).isEqualTo("nobody");
    ClusterObservations afterRestart =
        probeAgain(afterRefusal, withCopy.restarted("alpha").writes("alpha", 5000), "alpha");
    assertThat(successorName(afterRestart, Kind.TWO_PRIMARIES)).isEqualTo("nobody");

    assertThat(successorName(withCopy.refuses("alpha").observations(), Kind.PRIMARY_DEAD))
        .as("alpha was not observed accepting writes at the same time")
        .isEqualTo("beta");
  }

  /** The program may not read history files, which say when beta was promoted. */
  @Test
  void independentCopyWithUnknownPromotionTimeIsNotSuccessor() {
    ClusterObservations afterRefusal =
        new TestCluster()
            .writes("alpha", 1000)
            .writes("beta", 2000, 2)
            .streams("gamma", 2000, 2, "beta")
            .writes("alpha", 1100)
            .refusesPastSilenceLimit("alpha")
            .observations();

    assertThat(successorName(afterRefusal, Kind.PRIMARY_DEAD)).isEqualTo("nobody");
    assertThat(successorName(afterRefusal, Kind.PRIMARY_SUSPECTED)).isEqualTo("nobody");
    assertThat(SuccessorDetector.whyNoSuccessor(afterRefusal))
        .contains("beta accepts writes on timeline 2", "alpha");

    assertThat(
            successorName(
                TestCluster.deadPrimary().writes("beta", 1100, 2).observations(),
                Kind.PRIMARY_DEAD))
        .as("promoted by hand after alpha's death")
        .isEqualTo("beta");
  }

  /** The instance started after the promotion, in the middle of a switchover. */
  @Test
  void detectsExternalPromotionWhilePrimaryIsFenced() {
    TestCluster cluster = new TestCluster().readOnly("alpha", 1000, 1).writes("beta", 1100, 2);
    ClusterObservations observations = probeAgain(cluster.observations(), cluster, "alpha");

    assertThat(SuccessorDetector.externallyPromoted(observations).map(node -> node.node().name()))
        .contains("beta");
  }

  /** Returns the observations after another probe of that node with the same result. */
  private static ClusterObservations probeAgain(
      ClusterObservations observations, TestCluster cluster, String node) {
    return cluster.observations().node(cluster.node(node).id()).stream()
        .flatMap(it -> Stream.ofNullable(it.latest()))
        .map(observations::after)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void keepsSuccessorWhenFormerPrimaryReturns() {
    ClusterObservations afterFailure =
        TestCluster.deadPrimary().writes("beta", 1100, 2).observations();
    ClusterObservations withSuccessor =
        SuccessorDetector.withSuccessor(afterFailure, Kind.PRIMARY_DEAD, TestCluster.NOW);
    ClusterObservations afterReturn =
        TestCluster.deadPrimary()
            .writes("beta", 1100, 2)
            .writes("alpha", 1200)
            .observations()
            .withSuccessor(withSuccessor.successor());

    assertThat(successorName(afterReturn, Kind.TWO_PRIMARIES)).isEqualTo("beta");
    assertThat(successorName(afterReturn.withSuccessor(null), Kind.TWO_PRIMARIES))
        .isEqualTo("nobody");
  }

  /** Otherwise the former primary would continue without the rows written to the successor. */
  @Test
  void keepsSuccessorDuringItsRestart() {
    TestCluster cluster =
        TestCluster.healthy().writes("beta", 1100, 2).refusesFor("beta", Duration.ofMinutes(1));
    ClusterObservations oldTimeline = cluster.writes("alpha", 1200).observations();
    ClusterObservations newTimeline = cluster.writes("alpha", 1200, 3).observations();

    assertThat(successorName(oldTimeline.withSuccessor(cluster.node("beta").id()), Kind.HEALTHY))
        .isEqualTo("beta");
    assertThat(
            ClusterDiagnoser.diagnose(
                    oldTimeline.withSuccessor(cluster.node("beta").id()), TestCluster.NOW)
                .evidence())
        .contains("beta has replaced alpha", "adopting alpha");
    assertThat(successorName(newTimeline.withSuccessor(cluster.node("beta").id()), Kind.HEALTHY))
        .isEqualTo("nobody");
  }

  @Test
  void forgetsSuccessorThatWasReplaced() {
    TestCluster cluster =
        TestCluster.deadPrimary()
            .writes("beta", 1100, 2)
            .refusesFor("beta", Duration.ofMinutes(1))
            .writes("gamma", 1200, 3);

    assertThat(
            successorName(
                cluster.observations().withSuccessor(cluster.node("beta").id()), Kind.PRIMARY_DEAD))
        .isEqualTo("gamma");
  }

  @Test
  void forgetsSuccessorAfterDemotionOrNewTerm() {
    TestCluster cluster = TestCluster.healthy().streams("beta", 1100, 2, "alpha");
    ClusterObservations observations =
        cluster.observations().withSuccessor(cluster.node("beta").id());

    assertThat(successorName(observations, Kind.HEALTHY)).isEqualTo("nobody");
    assertThat(
            observations
                .with(cluster.cluster().withTerm(8, cluster.node("alpha").id()))
                .successor())
        .isNull();
  }

  private static String successor(TestCluster cluster) {
    return successorName(cluster.observations(), cluster.snapshot().diagnosis().kind());
  }

  private static String successorName(ClusterObservations observations, Kind diagnosis) {
    return SuccessorDetector.of(observations, diagnosis, TestCluster.NOW)
        .map(node -> node.node().name())
        .orElse("nobody");
  }

  /** The primary and the middle of the cascade alpha, beta, gamma fail together. */
  private static TestCluster brokenCascade(long middlePosition, long last) {
    return new TestCluster()
        .writes("alpha", 1000)
        .streams("beta", middlePosition)
        .streams("gamma", last, 1, "beta")
        .refusesPastSilenceLimit("alpha")
        .refusesPastSilenceLimit("beta")
        .receivesNothing("gamma", last)
        .writes("gamma", 1100, 2);
  }

  @Test
  void adoptsManuallyPromotedCascadingStandbyWhoseUpstreamFailed() {
    assertThat(successorName(brokenCascade(1000, 1000).observations(), Kind.PRIMARY_SUSPECTED))
        .isEqualTo("gamma");
  }

  @Test
  void promotedCascadingStandbyLackingKnownWalIsNotSuccessor() {
    assertThat(successorName(brokenCascade(999, 999).observations(), Kind.PRIMARY_SUSPECTED))
        .isEqualTo("nobody");
    ClusterObservations middleAhead = brokenCascade(1050, 1000).observations();
    assertThat(successorName(middleAhead, Kind.PRIMARY_SUSPECTED)).isEqualTo("nobody");
    assertThat(SuccessorDetector.whyNoSuccessor(middleAhead))
        .contains("lacks WAL that another standby");
  }

  @Test
  void promotedCascadingStandbyIsNotSuccessorWhilePrimaryStillStreams() {
    ClusterObservations observations =
        brokenCascade(1000, 1000).streams("beta", 1000, 1, "alpha").observations();

    assertThat(successorName(observations, Kind.PRIMARY_SUSPECTED)).isEqualTo("nobody");
    assertThat(SuccessorDetector.whyNoSuccessor(observations))
        .contains("alpha may still be running");
  }
}
