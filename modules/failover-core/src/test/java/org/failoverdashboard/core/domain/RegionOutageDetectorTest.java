package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.domain.RegionOutageDetector.PrimaryFailure;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests how a region outage is distinguished from an isolated instance. */
class RegionOutageDetectorTest {
  /** The time at which the lost nodes of a {@link TestFleet} stop responding. */
  private static final long LOST = TestCluster.NOW - Duration.ofSeconds(2).toNanos();

  private static final String AP_IS_DARK =
      "in eu, and ap is not responding either, so this instance may have a network problem";
  private static final String EXPLAINED = "";

  static Stream<Arguments> cases() {
    return Stream.of(
        Arguments.of("a region is lost", world().lost("eu"), EXPLAINED),
        Arguments.of(
            "the lost region has most of the fleet",
            new TestFleet().clusters(9, "eu", "us").clusters(1, "us", "eu").lost("eu"),
            EXPLAINED),
        Arguments.of("a part of a region is lost", world().failing(0, 1, 2), EXPLAINED),
        Arguments.of(
            "regions that fail together are lost",
            world().domain("europe", "eu", "north").clusters(2, "north", "us").lost("eu", "north"),
            EXPLAINED),
        Arguments.of(
            "one region of a failure domain that holds them all is lost",
            world().domain("provider", "eu", "us", "ap").lost("eu"),
            EXPLAINED),
        Arguments.of(
            "standbys that have not noticed yet are ignored",
            world().lost("eu").streaming(0),
            EXPLAINED),
        Arguments.of(
            "a region that failed long ago is ignored",
            world().clusters(1, "ap", "old").longGone("old").lost("eu"),
            EXPLAINED),
        Arguments.of(
            "one of eleven failures is unrelated",
            new TestFleet().clusters(10, "eu", "us").clusters(5, "us", "ap").lost("eu").failing(10),
            EXPLAINED),
        Arguments.of(
            "one of ten failures is unrelated",
            new TestFleet().clusters(9, "eu", "us").clusters(5, "us", "ap").lost("eu").failing(9),
            EXPLAINED),
        Arguments.of(
            "of many places only the first are named",
            TestFleet.scattered(5).failing(0, 1, 2, 3, 4),
            "across several regions (region-0, region-1, region-2 and 2 more)"),
        Arguments.of(
            "the only other region is not yet due for a probe",
            new TestFleet().clusters(3, "eu", "us").askedEvery(1_800).lost("eu").unasked("us"),
            EXPLAINED),
        Arguments.of(
            "a streaming standby in the same region is ignored",
            new TestFleet().clusters(3, "eu", "eu").clusters(1, "us").failing(0, 1, 2).heard(0),
            EXPLAINED),
        Arguments.of(
            "messages within the silence limit are ignored",
            world().silenceLimit(3_000).lost("eu").heard(1),
            EXPLAINED),
        Arguments.of(
            "of few that fail, one fails elsewhere",
            world().lost("eu").failing(3),
            "across several regions (eu, us)"),
        Arguments.of(
            "of few that fail, one is in maintenance elsewhere",
            world().lost("eu").failing(3).maintenance(3),
            EXPLAINED),
        Arguments.of(
            "of few that fail, one is paused elsewhere",
            world().lost("eu").failing(3).paused(3),
            EXPLAINED),
        Arguments.of(
            "two regions are lost at once",
            world().lost("eu", "us"),
            "across several regions (eu, us)"),
        Arguments.of(
            "only the instance's own region responds",
            new TestFleet().clusters(4, "eu", "us", "ap").clusters(2, "us").lost("eu", "ap"),
            "in eu, and ap is not responding either, so this instance may have a"
                + " network problem"),
        Arguments.of(
            "another region has not responded since",
            world().lost("eu").unasked("ap"),
            "in eu, and ap is not responding either, so this instance may have a"
                + " network problem"),
        Arguments.of(
            "another region is not yet due for a probe",
            world().askedEvery(1_800).lost("eu").unasked("ap"),
            EXPLAINED),
        Arguments.of(
            "another region's probes are overdue",
            world().askedEvery(1_700).lost("eu").unasked("ap"),
            "in eu, and ap is not responding either, so this instance may have a"
                + " network problem"),
        Arguments.of(
            "standbys elsewhere still reach a primary",
            world().lost("eu").heard(1),
            "in eu, but standbys elsewhere still reach the primary of cluster-1, so"
                + " this instance may have a network problem"),
        Arguments.of(
            "there is one region only",
            new TestFleet().clusters(4, "eu", "eu").failing(0, 1, 2),
            "in eu, and there is no node elsewhere to confirm a region outage"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void recognizesRegionOutageOrExplainsWhyNot(String name, TestFleet fleet, String said) {
    RegionOutageDetector view = fleet.view();

    assertThat(view.unexplained(view.losses(TestCluster.NOW).values(), TestCluster.NOW).orElse(""))
        .isEqualTo(said);
  }

  @Test
  void hypotheticalRegionOutageExplainsItsFailures() {
    RegionOutageDetector supposed =
        world().view().without(node -> node.region().equals("eu"), TestCluster.NOW);

    assertThat(supposed.losses(TestCluster.NOW)).hasSize(3);
    assertThat(supposed.unexplained(supposed.losses(TestCluster.NOW).values(), TestCluster.NOW))
        .isEmpty();
  }

  @Test
  void recentFailureElsewhereLeavesHypotheticalOutageUnexplained() {
    RegionOutageDetector supposed =
        new TestFleet()
            .clusters(3, "eu", "us", "ap")
            .lost("ap")
            .view()
            .without(node -> node.region().equals("eu"), TestCluster.NOW);

    assertThat(supposed.unexplained(supposed.losses(TestCluster.NOW).values(), TestCluster.NOW))
        .contains(AP_IS_DARK);
  }

  @Test
  void responsesCountFromFirstPrimaryFailureInRegion() {
    RegionOutageDetector view = world().lost("eu").unasked("ap").view();
    PrimaryFailure first = new PrimaryFailure("eu", LOST - 1);
    PrimaryFailure next = new PrimaryFailure("eu", LOST);

    assertThat(view.unexplained(List.of(first, next), TestCluster.NOW)).isEmpty();
    assertThat(view.unexplained(List.of(next, first), TestCluster.NOW)).isEmpty();
    assertThat(view.unexplained(List.of(next), TestCluster.NOW)).contains(AP_IS_DARK);
  }

  @Test
  void unrelatedFailureDoesNotSetOutageStart() {
    List<PrimaryFailure> together =
        new ArrayList<>(Collections.nCopies(9, new PrimaryFailure("eu", LOST)));
    together.add(new PrimaryFailure("us", LOST - 1));

    assertThat(world().lost("eu").unasked("ap").view().unexplained(together, TestCluster.NOW))
        .contains(AP_IS_DARK);
  }

  @Test
  void noProbeIsOverdueInFirstHalfSecond() {
    RegionOutageDetector view = world().lost("eu").unasked("ap").view();
    long since = TestCluster.NOW - Duration.ofMillis(500).toNanos();

    assertThat(euLost(view, since + 1, TestCluster.NOW)).isEmpty();
    assertThat(euLost(view, since, TestCluster.NOW)).contains(AP_IS_DARK);
  }

  @Test
  void responseIsOverdueQuarterSecondAfterProbeIsDue() {
    RegionOutageDetector view = world().askedEvery(1_750).lost("eu").unasked("ap").view();
    long due = LOST - 1 + Duration.ofSeconds(2).toNanos();

    assertThat(euLost(view, LOST, due - 1)).isEmpty();
    assertThat(euLost(view, LOST, due)).contains(AP_IS_DARK);
  }

  @Test
  void failuresUpToTenSecondsEarlierBelongToOutage() {
    RegionOutageDetector view =
        new TestFleet().clusters(3, "eu", "us", "ap").lost("eu", "ap").view();
    long since = LOST + Duration.ofSeconds(10).toNanos();

    assertThat(euLost(view, since, since)).contains(AP_IS_DARK);
    assertThat(euLost(view, since + 1, since + 1)).isEmpty();
  }

  private static Optional<String> euLost(
      RegionOutageDetector view, long sinceNanos, long nowNanos) {
    return view.unexplained(List.of(new PrimaryFailure("eu", sinceNanos)), nowNanos);
  }

  /** Three clusters with primaries in eu, and one each in us and ap. */
  private static TestFleet world() {
    return new TestFleet().clusters(3, "eu", "us").clusters(1, "us", "ap").clusters(1, "ap", "eu");
  }
}
