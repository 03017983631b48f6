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
  private static final long OUTAGE_START_NANOS = TestCluster.NOW - Duration.ofSeconds(2).toNanos();

  private static final String AP_UNRESPONSIVE_REASON =
      "in eu, and ap is not responding either, so this instance may have a network problem";
  private static final String NO_REASON = "";

  static Stream<Arguments> cases() {
    return Stream.of(
        Arguments.of("a region is lost", threeRegionFleet().loseRegions("eu"), NO_REASON),
        Arguments.of(
            "the lost region has most of the fleet",
            new TestFleet().addClusters(9, "eu", "us").addClusters(1, "us", "eu").loseRegions("eu"),
            NO_REASON),
        Arguments.of(
            "a part of a region is lost", threeRegionFleet().failPrimaries(0, 1, 2), NO_REASON),
        Arguments.of(
            "regions that fail together are lost",
            threeRegionFleet()
                .failureDomain("europe", "eu", "north")
                .addClusters(2, "north", "us")
                .loseRegions("eu", "north"),
            NO_REASON),
        Arguments.of(
            "one region of a failure domain that holds them all is lost",
            threeRegionFleet().failureDomain("provider", "eu", "us", "ap").loseRegions("eu"),
            NO_REASON),
        Arguments.of(
            "standbys that have not noticed yet are ignored",
            threeRegionFleet().loseRegions("eu").stillStreaming(0),
            NO_REASON),
        Arguments.of(
            "a region that failed long ago is ignored",
            threeRegionFleet().addClusters(1, "ap", "old").downForAnHour("old").loseRegions("eu"),
            NO_REASON),
        Arguments.of(
            "one of eleven failures is unrelated",
            new TestFleet()
                .addClusters(10, "eu", "us")
                .addClusters(5, "us", "ap")
                .loseRegions("eu")
                .failPrimaries(10),
            NO_REASON),
        Arguments.of(
            "one of ten failures is unrelated",
            new TestFleet()
                .addClusters(9, "eu", "us")
                .addClusters(5, "us", "ap")
                .loseRegions("eu")
                .failPrimaries(9),
            NO_REASON),
        Arguments.of(
            "of many places only the first are named",
            TestFleet.scattered(5).failPrimaries(0, 1, 2, 3, 4),
            "across several regions (region-0, region-1, region-2 and 2 more)"),
        Arguments.of(
            "the only other region is not yet due for a probe",
            new TestFleet()
                .addClusters(3, "eu", "us")
                .probeInterval(1_800)
                .loseRegions("eu")
                .notProbedSinceOutage("us"),
            NO_REASON),
        Arguments.of(
            "a streaming standby in the same region is ignored",
            new TestFleet()
                .addClusters(3, "eu", "eu")
                .addClusters(1, "us")
                .failPrimaries(0, 1, 2)
                .witnessedAlive(0),
            NO_REASON),
        Arguments.of(
            "messages within the unresponsive timeout are ignored",
            threeRegionFleet().silenceLimit(3_000).loseRegions("eu").witnessedAlive(1),
            NO_REASON),
        Arguments.of(
            "of few that fail, one fails elsewhere",
            threeRegionFleet().loseRegions("eu").failPrimaries(3),
            "across several regions (eu, us)"),
        Arguments.of(
            "of few that fail, one is in maintenance elsewhere",
            threeRegionFleet().loseRegions("eu").failPrimaries(3).maintenance(3),
            NO_REASON),
        Arguments.of(
            "of few that fail, one is paused elsewhere",
            threeRegionFleet().loseRegions("eu").failPrimaries(3).paused(3),
            NO_REASON),
        Arguments.of(
            "two regions are lost at once",
            threeRegionFleet().loseRegions("eu", "us"),
            "across several regions (eu, us)"),
        Arguments.of(
            "only the instance's own region responds",
            new TestFleet()
                .addClusters(4, "eu", "us", "ap")
                .addClusters(2, "us")
                .loseRegions("eu", "ap"),
            "in eu, and ap is not responding either, so this instance may have a"
                + " network problem"),
        Arguments.of(
            "another region has not responded since",
            threeRegionFleet().loseRegions("eu").notProbedSinceOutage("ap"),
            "in eu, and ap is not responding either, so this instance may have a"
                + " network problem"),
        Arguments.of(
            "another region is not yet due for a probe",
            threeRegionFleet().probeInterval(1_800).loseRegions("eu").notProbedSinceOutage("ap"),
            NO_REASON),
        Arguments.of(
            "another region's probes are overdue",
            threeRegionFleet().probeInterval(1_700).loseRegions("eu").notProbedSinceOutage("ap"),
            "in eu, and ap is not responding either, so this instance may have a"
                + " network problem"),
        Arguments.of(
            "standbys elsewhere still reach a primary",
            threeRegionFleet().loseRegions("eu").witnessedAlive(1),
            "in eu, but standbys elsewhere still reach the primary of cluster-1, so"
                + " this instance may have a network problem"),
        Arguments.of(
            "there is one region only",
            new TestFleet().addClusters(4, "eu", "eu").failPrimaries(0, 1, 2),
            "in eu, and there is no node elsewhere to confirm a region outage"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cases")
  void recognizesRegionOutageOrExplainsWhyNot(String name, TestFleet fleet, String expectedReason) {
    RegionOutageDetector view = fleet.outageDetector();

    assertThat(
            view.unexplainedReason(view.primaryFailures(TestCluster.NOW).values(), TestCluster.NOW)
                .orElse(""))
        .isEqualTo(expectedReason);
  }

  @Test
  void hypotheticalRegionOutageExplainsItsFailures() {
    RegionOutageDetector simulatedView =
        threeRegionFleet()
            .outageDetector()
            .without(node -> node.region().equals("eu"), TestCluster.NOW);

    assertThat(simulatedView.primaryFailures(TestCluster.NOW)).hasSize(3);
    assertThat(
            simulatedView.unexplainedReason(
                simulatedView.primaryFailures(TestCluster.NOW).values(), TestCluster.NOW))
        .isEmpty();
  }

  @Test
  void recentFailureElsewhereLeavesHypotheticalOutageUnexplained() {
    RegionOutageDetector simulatedView =
        new TestFleet()
            .addClusters(3, "eu", "us", "ap")
            .loseRegions("ap")
            .outageDetector()
            .without(node -> node.region().equals("eu"), TestCluster.NOW);

    assertThat(
            simulatedView.unexplainedReason(
                simulatedView.primaryFailures(TestCluster.NOW).values(), TestCluster.NOW))
        .contains(AP_UNRESPONSIVE_REASON);
  }

  @Test
  void onlyProbeResponsesAfterRegionsFirstPrimaryFailureCount() {
    RegionOutageDetector view =
        threeRegionFleet().loseRegions("eu").notProbedSinceOutage("ap").outageDetector();
    PrimaryFailure first = new PrimaryFailure("eu", OUTAGE_START_NANOS - 1);
    PrimaryFailure next = new PrimaryFailure("eu", OUTAGE_START_NANOS);

    assertThat(view.unexplainedReason(List.of(first, next), TestCluster.NOW)).isEmpty();
    assertThat(view.unexplainedReason(List.of(next, first), TestCluster.NOW)).isEmpty();
    assertThat(view.unexplainedReason(List.of(next), TestCluster.NOW))
        .contains(AP_UNRESPONSIVE_REASON);
  }

  @Test
  void unrelatedFailureDoesNotSetOutageStart() {
    List<PrimaryFailure> failures =
        new ArrayList<>(Collections.nCopies(9, new PrimaryFailure("eu", OUTAGE_START_NANOS)));
    failures.add(new PrimaryFailure("us", OUTAGE_START_NANOS - 1));

    assertThat(
            threeRegionFleet()
                .loseRegions("eu")
                .notProbedSinceOutage("ap")
                .outageDetector()
                .unexplainedReason(failures, TestCluster.NOW))
        .contains(AP_UNRESPONSIVE_REASON);
  }

  @Test
  void noProbeIsOverdueInFirstHalfSecondOfOutage() {
    RegionOutageDetector view =
        threeRegionFleet().loseRegions("eu").notProbedSinceOutage("ap").outageDetector();
    long sinceNanos = TestCluster.NOW - Duration.ofMillis(500).toNanos();

    assertThat(unexplainedEuFailure(view, sinceNanos + 1, TestCluster.NOW)).isEmpty();
    assertThat(unexplainedEuFailure(view, sinceNanos, TestCluster.NOW))
        .contains(AP_UNRESPONSIVE_REASON);
  }

  @Test
  void responseIsOverdueQuarterSecondAfterProbeIsDue() {
    RegionOutageDetector view =
        threeRegionFleet()
            .probeInterval(1_750)
            .loseRegions("eu")
            .notProbedSinceOutage("ap")
            .outageDetector();
    long dueNanos = OUTAGE_START_NANOS - 1 + Duration.ofSeconds(2).toNanos();

    assertThat(unexplainedEuFailure(view, OUTAGE_START_NANOS, dueNanos - 1)).isEmpty();
    assertThat(unexplainedEuFailure(view, OUTAGE_START_NANOS, dueNanos))
        .contains(AP_UNRESPONSIVE_REASON);
  }

  @Test
  void failuresUpToTenSecondsBeforeOutageBelongToIt() {
    RegionOutageDetector view =
        new TestFleet().addClusters(3, "eu", "us", "ap").loseRegions("eu", "ap").outageDetector();
    long sinceNanos = OUTAGE_START_NANOS + Duration.ofSeconds(10).toNanos();

    assertThat(unexplainedEuFailure(view, sinceNanos, sinceNanos)).contains(AP_UNRESPONSIVE_REASON);
    assertThat(unexplainedEuFailure(view, sinceNanos + 1, sinceNanos + 1)).isEmpty();
  }

  private static Optional<String> unexplainedEuFailure(
      RegionOutageDetector view, long sinceNanos, long nowNanos) {
    return view.unexplainedReason(List.of(new PrimaryFailure("eu", sinceNanos)), nowNanos);
  }

  /** Three clusters with primaries in eu, and one each in us and ap. */
  private static TestFleet threeRegionFleet() {
    return new TestFleet()
        .addClusters(3, "eu", "us")
        .addClusters(1, "us", "ap")
        .addClusters(1, "ap", "eu");
  }
}
