package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.TestCluster.failedOver;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.TimelineProof;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code beta} leads on timeline 2, which it was promoted to at 0/3E8; {@code alpha} led before.
 */
class RepointCandidateTest {
  private static final String PROMOTION_HISTORY = "1\t0/3E8\tno recovery target specified";

  static Stream<Arguments> standbyCases() {
    return Stream.of(
        Arguments.of("receives nothing", failedOver().receivesNothing("gamma", 900), true),
        Arguments.of("was cut", failedOver().detached("gamma", 900), true),
        Arguments.of(
            "streams from the old primary",
            failedOver().readOnly("alpha", 1000, 1).streams("gamma", 900, 1, "alpha"),
            true),
        Arguments.of("follows", failedOver().streams("gamma", 2000, 2, "beta"), false),
        Arguments.of("follows by an alias", failedOver().streams("gamma", 2000, 2, "db"), false),
        Arguments.of(
            "is about to follow its cascade to the new timeline",
            failedOver().streams("alpha", 2000, 2, "beta").streams("gamma", 900, 1, "alpha"),
            false),
        Arguments.of("does not answer", failedOver().refuses("gamma"), false),
        Arguments.of("is a stranger", failedOver().foreignStandby("gamma", 900), false),
        Arguments.of(
            "is in maintenance",
            failedOver().receivesNothing("gamma", 900).maintenance("gamma"),
            false),
        Arguments.of("is paused", failedOver().receivesNothing("gamma", 900).paused(), false),
        Arguments.of(
            "has no primary to follow",
            failedOver().receivesNothing("gamma", 900).readOnly("beta", 2000, 2),
            false));
  }

  @ParameterizedTest(name = "one that {0}: {2}")
  @MethodSource("standbyCases")
  void detectsDisconnectedStandby(String description, TestCluster cluster, boolean disconnected) {
    assertThat(RepointCandidate.disconnected(cluster.observations())).hasSize(disconnected ? 1 : 0);
  }

  static Stream<Arguments> cascadeCases() {
    return Stream.of(
        Arguments.of(
            "alpha",
            failedOver().streams("alpha", 2000, 2, "beta").streams("gamma", 2000, 2, "alpha"),
            true),
        Arguments.of(
            "alpha, on the old timeline still",
            failedOver().streams("alpha", 2000, 2, "beta").streams("gamma", 900, 1, "alpha"),
            false),
        Arguments.of(
            "alpha, in maintenance",
            failedOver()
                .streams("alpha", 2000, 2, "beta")
                .streams("gamma", 2000, 2, "alpha")
                .maintenance("gamma"),
            false),
        Arguments.of(
            "the primary",
            failedOver().streams("alpha", 2000, 2, "beta").streams("gamma", 2000, 2, "beta"),
            false),
        Arguments.of("nobody", failedOver().receivesNothing("gamma", 900), false));
  }

  @ParameterizedTest(name = "fed by {0}: {2}")
  @MethodSource("cascadeCases")
  void detectsCascadingStandby(String description, TestCluster cluster, boolean cascading) {
    assertThat(RepointCandidate.cascades(cluster.observations()))
        .extracting(candidate -> candidate.upstreamStandby().orElseThrow().name())
        .isEqualTo(cascading ? List.of("alpha") : List.of());
  }

  static Stream<Arguments> upstreamCases() {
    TestCluster left = failedOver().receivesNothing("gamma", 900);
    TestCluster onNewTimeline = failedOver().receivesNothing("gamma", 2000, 2);
    return Stream.of(
        Arguments.of(left, "host=alpha", true),
        Arguments.of(left, "host=somewhere", true),
        Arguments.of(left, "host=beta", true),
        Arguments.of(onNewTimeline, "host=alpha", true),
        Arguments.of(onNewTimeline, "postgresql://u:p@alpha/", true),
        Arguments.of(onNewTimeline, "host=somewhere", false),
        Arguments.of(onNewTimeline, "host=beta", false),
        Arguments.of(
            failedOver().streams("alpha", 2000, 2, "beta").receivesNothing("gamma", 900),
            "host=alpha",
            true),
        Arguments.of(
            failedOver().streams("alpha", 2000, 2, "beta").replaysLocalWal("gamma", 900, 1),
            "host=alpha",
            false),
        Arguments.of(
            failedOver().streams("alpha", 2000, 2, "beta").receivesNothing("gamma", 2000, 2),
            "host=alpha",
            false),
        Arguments.of(withLostUpstream(), "host=beta", true),
        Arguments.of(withLostUpstream(), "host=alpha", false));
  }

  @ParameterizedTest
  @MethodSource("upstreamCases")
  void detectsWrongUpstream(TestCluster cluster, String upstream, boolean wrongUpstream) {
    long laterNanos = TestCluster.NOW + Duration.ofMinutes(1).toNanos();
    assertThat(
            firstCandidate(cluster).hasWrongUpstream(ConnectionString.parse(upstream), laterNanos))
        .isEqualTo(wrongUpstream);
  }

  /** Gamma streamed from beta, which is lost; alpha leads. */
  private static TestCluster withLostUpstream() {
    return TestCluster.healthy().refuses("beta").receivesNothing("gamma", 1000);
  }

  /** Beta is known as "beta", and gamma calls it "localhost". */
  @Test
  void identifiesUpstreamByItsLastKnownWalSenders() {
    ConnectionString upstream = ConnectionString.parse("host=localhost");
    long laterNanos = TestCluster.NOW + Duration.ofMinutes(1).toNanos();
    TestCluster cascadingCluster =
        new TestCluster()
            .writes("alpha", 1000)
            .cascadesTo("beta", 1000, "gamma")
            .streams("gamma", 1000, 1, "localhost")
            .refuses("beta")
            .receivesNothing("gamma", 1000);

    assertThat(firstCandidate(cascadingCluster).hasWrongUpstream(upstream, laterNanos)).isTrue();
    assertThat(firstCandidate(cascadingCluster).hasWrongUpstream(upstream, TestCluster.NOW))
        .as("it may return")
        .isFalse();
    assertThat(
            firstCandidate(cascadingCluster)
                .hasWrongUpstream(ConnectionString.parse("host=archive"), laterNanos))
        .as("an operator has repointed it since")
        .isFalse();
  }

  /** The standby connects through a host name that can resolve to different nodes. */
  @Test
  void doesNotRepointStandbyThatChangedItsUpstream() {
    TestCluster changedUpstream =
        new TestCluster()
            .writes("alpha", 1000)
            .cascadesTo("beta", 1000, "gamma")
            .refusesFor("beta", Duration.ofMinutes(2))
            .streams("gamma", 1000, 1, "standbys")
            .receivesNothing("gamma", 1000);
    long laterNanos = TestCluster.NOW + Duration.ofMinutes(1).toNanos();

    assertThat(
            firstCandidate(changedUpstream)
                .hasWrongUpstream(ConnectionString.parse("host=standbys"), laterNanos))
        .isFalse();
  }

  /** But not while commits wait. */
  @Test
  void doesNotRepointWhileUpstreamRestartsOrIsInMaintenance() {
    ConnectionString upstream = ConnectionString.parse("host=beta");
    long soonNanos = TestCluster.NOW + Duration.ofSeconds(5).toNanos();
    long laterNanos = TestCluster.NOW + Duration.ofMinutes(1).toNanos();
    TestCluster asyncCluster =
        new TestCluster()
            .standbyNames("")
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .refuses("beta")
            .receivesNothing("gamma", 1000);

    assertThat(firstCandidate(asyncCluster).hasWrongUpstream(upstream, soonNanos)).isFalse();
    assertThat(firstCandidate(asyncCluster).hasWrongUpstream(upstream, laterNanos)).isTrue();
    assertThat(
            firstCandidate(asyncCluster.maintenance("beta")).hasWrongUpstream(upstream, laterNanos))
        .isFalse();
    assertThat(firstCandidate(withLostUpstream()).hasWrongUpstream(upstream, soonNanos)).isTrue();
    assertThat(firstCandidate(withLostUpstream()).hasWrongUpstream(upstream, TestCluster.NOW))
        .isFalse();
  }

  @Test
  void waitsFourSecondsForUpstreamWhileCommitsStall() {
    ConnectionString upstream = ConnectionString.parse("host=beta");
    TestCluster cluster =
        TestCluster.healthy()
            .refusesFor("beta", Duration.ofSeconds(4))
            .receivesNothing("gamma", 1000);

    assertThat(firstCandidate(cluster).hasWrongUpstream(upstream, TestCluster.NOW - 1)).isFalse();
    assertThat(firstCandidate(cluster).hasWrongUpstream(upstream, TestCluster.NOW)).isTrue();
  }

  @Test
  void upstreamThatRejectsProbesIsNotLost() {
    long laterNanos = TestCluster.NOW + Duration.ofMinutes(1).toNanos();
    TestCluster cluster =
        TestCluster.healthy()
            .fails("beta", FailureKind.AUTHENTICATION)
            .receivesNothing("gamma", 1000);

    assertThat(
            firstCandidate(cluster)
                .hasWrongUpstream(ConnectionString.parse("host=beta"), laterNanos))
        .isFalse();
  }

  /** As where all servers are given the same list of hosts. */
  @Test
  void standbyIsNeverItsOwnUpstream() {
    TestCluster cluster = failedOver().readOnly("alpha", 1000, 1).streams("gamma", 900, 1, "alpha");

    assertThat(firstCandidate(cluster).isCascade(ConnectionString.parse("host=alpha,gamma")))
        .isFalse();
  }

  @Test
  void recognizesPrimarysAlternateAddressFromItsWalSenders() {
    TestCluster cluster = TestCluster.healthy().streams("gamma", 1000, 1, "db");
    assertThat(RepointCandidate.direct(cluster.observations()))
        .extracting(candidate -> candidate.node().name())
        .containsExactly("beta");

    assertThat(
            RepointCandidate.direct(cluster.sendsTo("alpha", 1, "gamma", "quorum").observations()))
        .extracting(candidate -> candidate.node().name())
        .containsExactly("beta", "gamma");
  }

  @Test
  void firstTimelineNeedsNoHistoryFile() {
    assertThat(firstCandidate(withLostUpstream()).obstacle(Set.of())).isEmpty();
  }

  @Test
  void standbyThatDivergedOnThePrimarysTimelineIsNotRepointed() {
    TestCluster cluster = TestCluster.healthy().replaysLocalWal("gamma", 1500, 1);
    ClusterObservations observations =
        cluster
            .observations()
            .withTimelineProof(
                cluster.node("gamma").id(),
                new TimelineProof(TimelineProof.Status.DIVERGED, 1, Lsn.ZERO));

    assertThat(RepointCandidate.disconnected(observations).getFirst().obstacle(Set.of()))
        .contains("it has replayed WAL that alpha lacks");
  }

  static Stream<Arguments> historyCases() {
    TestCluster disconnected = failedOver().receivesNothing("gamma", 900);
    return Stream.of(
        Arguments.of(disconnected, List.of(), ""),
        Arguments.of(
            failedOver().receivesNothing("gamma", 1001), List.of(), "diverges from that of beta"),
        // It has received the page in which the new timeline begins, and replayed up to there.
        Arguments.of(failedOver().detached("gamma", 8192, 1000), List.of(), ""),
        Arguments.of(
            failedOver().detached("gamma", 8192, 1001), List.of(), "diverges from that of beta"),
        // Its replay lags, so the received position decides.
        Arguments.of(
            failedOver().detached("gamma", 81920, 900), List.of(), "diverges from that of beta"),
        Arguments.of(failedOver().receivesNothing("gamma", 900, 3), List.of(), "beta never was on"),
        Arguments.of(
            failedOver()
                .receivesNothing("gamma", 1500, 2)
                .withHistory("gamma", 2, PROMOTION_HISTORY),
            List.of(),
            ""),
        Arguments.of(
            failedOver()
                .receivesNothing("gamma", 1500, 2)
                .withHistory("gamma", 2, PROMOTION_HISTORY),
            List.of(2),
            "two servers were promoted to its timeline 2"),
        Arguments.of(
            failedOver().receivesNothing("gamma", 1500, 2).withHistory("gamma", 2, "1\t0/3E7\t"),
            List.of(),
            "diverges from that of beta"),
        Arguments.of(failedOver().receivesNothing("gamma", 1500, 2), List.of(), "REPLICATION"));
  }

  @ParameterizedTest
  @MethodSource("historyCases")
  void allowsRepointingOnlyWithoutDivergence(
      TestCluster cluster, List<Integer> ambiguousTimelines, String obstacle) {
    assertThat(firstCandidate(cluster).obstacle(Set.copyOf(ambiguousTimelines)).orElse(""))
        .contains(obstacle)
        .matches(message -> message.isEmpty() == obstacle.isEmpty());
  }

  static Stream<Arguments> divergenceCases() {
    return Stream.of(
        Arguments.of(
            "has less than the primary", failedOver().receivesNothing("gamma", 900), false),
        Arguments.of(
            "has a part of one record more", failedOver().detached("gamma", 8192, 1000), false),
        Arguments.of("went on with the old one", failedOver().receivesNothing("gamma", 1001), true),
        Arguments.of(
            "follows another promoted node",
            failedOver().receivesNothing("gamma", 1500, 2).withHistory("gamma", 2, "1\t0/3E7\t"),
            false),
        Arguments.of(
            "followed a node that was promoted earlier",
            failedOver()
                .writes("beta", 2000, 3)
                .withHistory("beta", 3, "1\t0/3E8\t")
                .receivesNothing("gamma", 1500, 2)
                .withHistory("gamma", 2, "1\t0/3E8\t"),
            false));
  }

  @ParameterizedTest(name = "one that {0}: {2}")
  @MethodSource("divergenceCases")
  void detectsDivergenceOnFormerPrimaryTimeline(
      String description, TestCluster cluster, boolean diverged) {
    assertThat(firstCandidate(cluster).hasDiverged(Set.of())).isEqualTo(diverged);
    assertThat(firstCandidate(cluster).hasDiverged(Set.of(1))).isFalse();
  }

  static Stream<Arguments> rebuildCases() {
    TestCluster gammaAhead = failedOver().receivesNothing("gamma", 1001);
    return Stream.of(
        Arguments.of("the old primary is gone", gammaAhead, false),
        Arguments.of(
            "the old primary is back",
            failedOver().receivesNothing("gamma", 1001).readOnly("alpha", 1001, 1),
            true),
        Arguments.of(
            "the old primary is back with less",
            failedOver().receivesNothing("gamma", 1001).readOnly("alpha", 1000, 1),
            false),
        Arguments.of(
            "the old primary was made a standby",
            failedOver().receivesNothing("gamma", 1001).streams("alpha", 2000, 2, "beta"),
            false),
        Arguments.of(
            "another standby has as much",
            failedOver().receivesNothing("gamma", 1001).receivesNothing("alpha", 1001),
            false));
  }

  @ParameterizedTest(name = "where {0}: {2}")
  @MethodSource("rebuildCases")
  void allowsRebuildOnlyWithoutLosingCommits(
      String description, TestCluster cluster, boolean safeToRebuild) {
    RepointCandidate gamma =
        RepointCandidate.disconnected(cluster.observations()).stream()
            .filter(candidate -> candidate.node().name().equals("gamma"))
            .findFirst()
            .orElseThrow();

    assertThat(gamma.isSafeToRebuild(Set.of())).isEqualTo(safeToRebuild);
    assertThat(gamma.isSafeToRebuild(Set.of(2))).isEqualTo(safeToRebuild);
    assertThat(gamma.isSafeToRebuild(Set.of(1))).as("its failover lost nothing").isTrue();
  }

  /** PostgreSQL refuses what was left before its position; only numbers used twice fool it. */
  @Test
  void allowsRepointingFromEarlierTimelineWhenHistoryIsUnreadable() {
    TestCluster unreadableHistory =
        TestCluster.healthy()
            .withPrimary("beta")
            .writes("beta", 2000, 3)
            .refuses("alpha")
            .receivesNothing("gamma", 900, 2);

    assertThat(firstCandidate(unreadableHistory).obstacle(Set.of())).isEmpty();
  }

  private static RepointCandidate firstCandidate(TestCluster cluster) {
    return RepointCandidate.disconnected(cluster.observations()).getFirst();
  }
}
