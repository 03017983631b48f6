package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.failoverdashboard.common.postgres.ConnectionString;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code beta} leads on timeline 2, which it was promoted to at 0/3E8; {@code alpha} led before.
 */
class RepointCandidateTest {
  private static final String PROMOTED = "1\t0/3E8\tno recovery target specified";

  private static TestCluster failedOver() {
    return TestCluster.healthy()
        .published("beta")
        .writes("beta", 2000, 2)
        .history("beta", 2, PROMOTED)
        .refuses("alpha")
        .history("gamma", 1, "");
  }

  static Stream<Arguments> standbys() {
    return Stream.of(
        Arguments.of("receives nothing", failedOver().receivesNothing("gamma", 900), true),
        Arguments.of("was cut", failedOver().cut("gamma", 900), true),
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
        Arguments.of("is a stranger", failedOver().stranger("gamma", 900), false),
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
  @MethodSource("standbys")
  void detectsDisconnectedStandby(String what, TestCluster cluster, boolean lost) {
    assertThat(RepointCandidate.disconnected(cluster.observations())).hasSize(lost ? 1 : 0);
  }

  static Stream<Arguments> feeders() {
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
  @MethodSource("feeders")
  void detectsCascadingStandby(String by, TestCluster cluster, boolean cascade) {
    assertThat(RepointCandidate.cascades(cluster.observations()))
        .extracting(each -> each.upstreamStandby().orElseThrow().name())
        .isEqualTo(cascade ? List.of("alpha") : List.of());
  }

  static Stream<Arguments> upstreams() {
    TestCluster left = failedOver().receivesNothing("gamma", 900);
    TestCluster onIt = failedOver().receivesNothing("gamma", 2000, 2);
    return Stream.of(
        Arguments.of(left, "host=alpha", true),
        Arguments.of(left, "host=somewhere", true),
        Arguments.of(left, "host=beta", true),
        Arguments.of(onIt, "host=alpha", true),
        Arguments.of(onIt, "postgresql://u:p@alpha/", true),
        Arguments.of(onIt, "host=somewhere", false),
        Arguments.of(onIt, "host=beta", false),
        Arguments.of(
            failedOver().streams("alpha", 2000, 2, "beta").receivesNothing("gamma", 900),
            "host=alpha",
            true),
        Arguments.of(
            failedOver().streams("alpha", 2000, 2, "beta").replaysItsOwn("gamma", 900, 1),
            "host=alpha",
            false),
        Arguments.of(
            failedOver().streams("alpha", 2000, 2, "beta").receivesNothing("gamma", 2000, 2),
            "host=alpha",
            false),
        Arguments.of(withoutFeeder(), "host=beta", true),
        Arguments.of(withoutFeeder(), "host=alpha", false));
  }

  @ParameterizedTest
  @MethodSource("upstreams")
  void detectsWrongUpstream(TestCluster cluster, String upstream, boolean misled) {
    long later = TestCluster.NOW + Duration.ofMinutes(1).toNanos();
    assertThat(only(cluster).hasWrongUpstream(ConnectionString.parse(upstream), later))
        .isEqualTo(misled);
  }

  /** Gamma streamed from beta, which is lost; alpha leads. */
  private static TestCluster withoutFeeder() {
    return TestCluster.healthy().refuses("beta").receivesNothing("gamma", 1000);
  }

  /** Beta is known as "beta", and gamma calls it "localhost". */
  @Test
  void identifiesUpstreamByItsLastSenders() {
    ConnectionString upstream = ConnectionString.parse("host=localhost");
    long later = TestCluster.NOW + Duration.ofMinutes(1).toNanos();
    TestCluster fed =
        new TestCluster()
            .writes("alpha", 1000)
            .relays("beta", 1000, "gamma")
            .streams("gamma", 1000, 1, "localhost")
            .refuses("beta")
            .receivesNothing("gamma", 1000);

    assertThat(only(fed).hasWrongUpstream(upstream, later)).isTrue();
    assertThat(only(fed).hasWrongUpstream(upstream, TestCluster.NOW)).as("it may return").isFalse();
    assertThat(only(fed).hasWrongUpstream(ConnectionString.parse("host=archive"), later))
        .as("people have turned it since")
        .isFalse();
  }

  /** By a name that leads to whoever is there. */
  @Test
  void keepsStandbyThatChangedUpstream() {
    TestCluster fedSince =
        new TestCluster()
            .writes("alpha", 1000)
            .relays("beta", 1000, "gamma")
            .refusesFor("beta", Duration.ofMinutes(2))
            .streams("gamma", 1000, 1, "standbys")
            .receivesNothing("gamma", 1000);
    long later = TestCluster.NOW + Duration.ofMinutes(1).toNanos();

    assertThat(only(fedSince).hasWrongUpstream(ConnectionString.parse("host=standbys"), later))
        .isFalse();
  }

  /** But not while commits wait. */
  @Test
  void waitsForUpstreamInRestartOrMaintenance() {
    ConnectionString upstream = ConnectionString.parse("host=beta");
    long soon = TestCluster.NOW + Duration.ofSeconds(5).toNanos();
    long later = TestCluster.NOW + Duration.ofMinutes(1).toNanos();
    TestCluster alone =
        new TestCluster()
            .synchronous("")
            .writes("alpha", 1000)
            .streams("beta", 1000)
            .refuses("beta")
            .receivesNothing("gamma", 1000);

    assertThat(only(alone).hasWrongUpstream(upstream, soon)).isFalse();
    assertThat(only(alone).hasWrongUpstream(upstream, later)).isTrue();
    assertThat(only(alone.maintenance("beta")).hasWrongUpstream(upstream, later)).isFalse();
    assertThat(only(withoutFeeder()).hasWrongUpstream(upstream, soon)).isTrue();
    assertThat(only(withoutFeeder()).hasWrongUpstream(upstream, TestCluster.NOW)).isFalse();
  }

  @Test
  void waitsFourSecondsForUpstreamWhileCommitsStall() {
    ConnectionString upstream = ConnectionString.parse("host=beta");
    TestCluster cluster =
        TestCluster.healthy()
            .refusesFor("beta", Duration.ofSeconds(4))
            .receivesNothing("gamma", 1000);

    assertThat(only(cluster).hasWrongUpstream(upstream, TestCluster.NOW - 1)).isFalse();
    assertThat(only(cluster).hasWrongUpstream(upstream, TestCluster.NOW)).isTrue();
  }

  @Test
  void upstreamThatRejectsProbesIsNotLost() {
    long later = TestCluster.NOW + Duration.ofMinutes(1).toNanos();
    TestCluster cluster =
        TestCluster.healthy()
            .fails("beta", FailureKind.AUTHENTICATION)
            .receivesNothing("gamma", 1000);

    assertThat(only(cluster).hasWrongUpstream(ConnectionString.parse("host=beta"), later))
        .isFalse();
  }

  /** As where all servers are given the same list of hosts. */
  @Test
  void standbyIsNeverItsOwnUpstream() {
    TestCluster cluster = failedOver().readOnly("alpha", 1000, 1).streams("gamma", 900, 1, "alpha");

    assertThat(only(cluster).isCascade(ConnectionString.parse("host=alpha,gamma"))).isFalse();
  }

  @Test
  void recognizesPrimaryAliasThroughSenderList() {
    TestCluster cluster = TestCluster.healthy().streams("gamma", 1000, 1, "db");
    assertThat(RepointCandidate.direct(cluster.observations()))
        .extracting(each -> each.node().name())
        .containsExactly("beta");

    assertThat(RepointCandidate.direct(cluster.sends("alpha", 1, "gamma", "quorum").observations()))
        .extracting(each -> each.node().name())
        .containsExactly("beta", "gamma");
  }

  @Test
  void firstTimelineNeedsNoHistoryFile() {
    assertThat(only(withoutFeeder()).obstacle(Set.of())).isEmpty();
  }

  static Stream<Arguments> histories() {
    TestCluster cut = failedOver().receivesNothing("gamma", 900);
    return Stream.of(
        Arguments.of(cut, List.of(), ""),
        Arguments.of(
            failedOver().receivesNothing("gamma", 1001), List.of(), "diverges from that of beta"),
        // It has received the page in which the new timeline begins, and replayed up to there.
        Arguments.of(failedOver().cut("gamma", 8192, 1000), List.of(), ""),
        Arguments.of(
            failedOver().cut("gamma", 8192, 1001), List.of(), "diverges from that of beta"),
        // Its replay is late: what it has received tells.
        Arguments.of(
            failedOver().cut("gamma", 81920, 900), List.of(), "diverges from that of beta"),
        Arguments.of(failedOver().receivesNothing("gamma", 900, 3), List.of(), "beta never was on"),
        Arguments.of(
            failedOver().receivesNothing("gamma", 1500, 2).history("gamma", 2, PROMOTED),
            List.of(),
            ""),
        Arguments.of(
            failedOver().receivesNothing("gamma", 1500, 2).history("gamma", 2, PROMOTED),
            List.of(2),
            "two servers were promoted to its timeline 2"),
        Arguments.of(
            failedOver().receivesNothing("gamma", 1500, 2).history("gamma", 2, "1\t0/3E7\t"),
            List.of(),
            "diverges from that of beta"),
        Arguments.of(failedOver().receivesNothing("gamma", 1500, 2), List.of(), "REPLICATION"));
  }

  @ParameterizedTest
  @MethodSource("histories")
  void allowsRepointingOnlyWithoutDivergence(
      TestCluster cluster, List<Integer> ambiguous, String obstacle) {
    assertThat(only(cluster).obstacle(Set.copyOf(ambiguous)).orElse(""))
        .contains(obstacle)
        .matches(said -> said.isEmpty() == obstacle.isEmpty());
  }

  static Stream<Arguments> strays() {
    return Stream.of(
        Arguments.of(
            "has less than the primary", failedOver().receivesNothing("gamma", 900), false),
        Arguments.of("has a part of one record more", failedOver().cut("gamma", 8192, 1000), false),
        Arguments.of("went on with the old one", failedOver().receivesNothing("gamma", 1001), true),
        Arguments.of(
            "follows somebody who was promoted",
            failedOver().receivesNothing("gamma", 1500, 2).history("gamma", 2, "1\t0/3E7\t"),
            false),
        Arguments.of(
            "followed somebody who was promoted before",
            failedOver()
                .writes("beta", 2000, 3)
                .history("beta", 3, "1\t0/3E8\t")
                .receivesNothing("gamma", 1500, 2)
                .history("gamma", 2, "1\t0/3E8\t"),
            false));
  }

  @ParameterizedTest(name = "one that {0}: {2}")
  @MethodSource("strays")
  void detectsDivergenceOnFormerPrimaryTimeline(String what, TestCluster cluster, boolean astray) {
    assertThat(only(cluster).hasDiverged(Set.of())).isEqualTo(astray);
    assertThat(only(cluster).hasDiverged(Set.of(1))).isFalse();
  }

  static Stream<Arguments> whoElseHoldsIt() {
    TestCluster more = failedOver().receivesNothing("gamma", 1001);
    return Stream.of(
        Arguments.of("the old primary is gone", more, false),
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
  @MethodSource("whoElseHoldsIt")
  void allowsRebuildOnlyWithoutLosingCommits(String where, TestCluster cluster, boolean spare) {
    RepointCandidate gamma =
        RepointCandidate.disconnected(cluster.observations()).stream()
            .filter(lost -> lost.node().name().equals("gamma"))
            .findFirst()
            .orElseThrow();

    assertThat(gamma.isSafeToRebuild(Set.of())).isEqualTo(spare);
    assertThat(gamma.isSafeToRebuild(Set.of(2))).isEqualTo(spare);
    assertThat(gamma.isSafeToRebuild(Set.of(1))).as("its failover lost nothing").isTrue();
  }

  /** PostgreSQL refuses what was left before its position; only numbers used twice fool it. */
  @Test
  void allowsEarlierTimelineWhenHistoryIsUnreadable() {
    TestCluster unread =
        TestCluster.healthy()
            .published("beta")
            .writes("beta", 2000, 3)
            .refuses("alpha")
            .receivesNothing("gamma", 900, 2);

    assertThat(only(unread).obstacle(Set.of())).isEmpty();
  }

  private static RepointCandidate only(TestCluster cluster) {
    return RepointCandidate.disconnected(cluster.observations()).getFirst();
  }
}
