package org.failoverdashboard.core.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.TestFleet;
import org.failoverdashboard.core.api.MassFailure;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the mass-failover circuit breaker. Times are seconds from an arbitrary origin. */
class MassFailureDetectorTest {
  private static final long ORIGIN = -987_654_321_000_000L;

  private static final String WHERE =
      "in eu, and there is no node elsewhere to confirm a region outage";

  private final MassFailureDetector massFailures =
      new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);

  @ParameterizedTest(name = "{0} of {1}: {2}")
  @CsvSource({"2, 2, false", "3, 3, true", "3, 9, true", "3, 10, false", "4, 12, true"})
  void tripsWhenThirdOfFleetFailsAtOnce(int failing, int watched, boolean storm) {
    assertThat(massFailures.update(fleet(clusters(failing), watched), at(0)).isPresent())
        .isEqualTo(storm);
    assertThat(massFailures.isTripped()).isEqualTo(storm);
  }

  @Test
  void reportsFailureCountAndDuration() {
    massFailures.update(fleet(clusters(3), 9), at(0));

    assertThat(massFailures.update(fleet(clusters(4), 9), at(2)))
        .contains(new MassFailure(4, 9, Duration.ofSeconds(2), WHERE));
  }

  @Test
  void recoveredClustersDoNotCount() {
    massFailures.update(fleet(clusters(0, 1), 9), at(0));
    massFailures.update(fleet(clusters(1, 2), 9), at(1));

    assertThat(massFailures.update(fleet(clusters(2, 3), 9), at(2))).isEmpty();
  }

  @Test
  void staysTrippedWhileEnoughClustersFail() {
    massFailures.update(fleet(clusters(3), 9), at(0));
    for (int second = 1; second < 90; second++) {
      assertThat(massFailures.update(fleet(clusters(3), 9), at(second))).isPresent();
    }
  }

  @Test
  void resetsWhenTooFewClustersStillFail() {
    massFailures.update(fleet(clusters(3), 9), at(0));

    assertThat(massFailures.update(fleet(clusters(1), 9), at(1))).isEmpty();
    assertThat(massFailures.isTripped()).isFalse();
  }

  @Test
  void resetsAfterLongGapBetweenUpdates() {
    massFailures.update(fleet(clusters(3), 9), at(0));

    assertThat(massFailures.update(fleet(clusters(1), 9), at(60))).isEmpty();
  }

  @Test
  void releaseExcludesCurrentFailures() {
    massFailures.update(fleet(clusters(3), 9), at(0));

    massFailures.release();

    assertThat(massFailures.isTripped()).isFalse();
    assertThat(massFailures.update(fleet(clusters(3), 9), at(1))).isEmpty();
    assertThat(massFailures.update(fleet(clusters(3), 9), at(100))).isEmpty();
  }

  @Test
  void newMassFailureTripsAgainAfterRelease() {
    massFailures.update(fleet(clusters(3), 9), at(0));
    massFailures.release();
    massFailures.update(fleet(clusters(0, 3), 9), at(1));
    massFailures.update(fleet(clusters(3, 6), 9), at(2));

    assertThat(massFailures.isTripped()).isTrue();
  }

  @Test
  void clusterCountsAgainAfterRecovery() {
    massFailures.update(fleet(clusters(3), 9), at(0));
    massFailures.release();
    massFailures.update(fleet(List.of(), 9), at(1));

    assertThat(massFailures.update(fleet(clusters(3), 9), at(2))).isPresent();
  }

  @Test
  void releaseHasNoEffectUnlessTripped() {
    massFailures.update(fleet(clusters(2), 9), at(0));

    assertThat(massFailures.release()).isFalse();

    assertThat(massFailures.update(fleet(clusters(3), 9), at(1))).isPresent();
    assertThat(massFailures.release()).isTrue();
  }

  @Test
  void reportsStateAsOfLastUpdate() {
    massFailures.update(fleet(clusters(2), 9), at(0));
    assertThat(massFailures.massFailure(at(1))).isEmpty();

    massFailures.update(fleet(clusters(4), 9), at(2));

    assertThat(massFailures.massFailure(at(5)))
        .contains(new MassFailure(4, 9, Duration.ofSeconds(3), WHERE));
  }

  @ParameterizedTest(name = "{0} fail, {1} more supposed of {2}: {3}")
  @CsvSource({
    "0, 3, 9, true",
    "0, 2, 9, false",
    "2, 3, 9, true",
    "2, 2, 9, false",
    "0, 3, 10, false"
  })
  void predictionDoesNotTripBreaker(int failing, int supposed, int watched, boolean storm) {
    massFailures.update(fleet(clusters(failing), watched), at(0));

    assertThat(massFailures.predict(fleet(clusters(supposed), watched), at(1)).isPresent())
        .isEqualTo(storm);
    assertThat(massFailures.isTripped()).isFalse();
    assertThat(massFailures.update(fleet(clusters(failing), watched), at(2))).isEmpty();
  }

  @Test
  void predictionExcludesRecoveredClusters() {
    massFailures.update(fleet(clusters(0, 2), 9), at(0));

    assertThat(massFailures.predict(fleet(clusters(2, 3), 9), at(1))).isEmpty();
  }

  @Test
  void trippedBreakerIsPredictedToStayTripped() {
    massFailures.update(fleet(clusters(3), 9), at(0));

    assertThat(massFailures.predict(fleet(clusters(4), 9), at(2)))
        .contains(new MassFailure(4, 9, Duration.ofSeconds(2), WHERE));
  }

  @Test
  void predictionExcludesReleasedFailures() {
    massFailures.update(fleet(clusters(3), 9), at(0));
    massFailures.release();

    assertThat(massFailures.predict(fleet(clusters(3), 9), at(1))).isEmpty();
  }

  @Test
  void longStandingFailureDoesNotCount() {
    massFailures.update(fleet(clusters(1), 9), at(0));
    for (int second = 1; second <= 70; second++) {
      massFailures.update(fleet(clusters(1), 9), at(second));
    }

    assertThat(massFailures.update(fleet(clusters(3), 9), at(71))).isEmpty();
    assertThat(massFailures.update(fleet(clusters(4), 9), at(72)).orElseThrow().failing())
        .isEqualTo(3);
  }

  /** Some clusters of the first region may be impossible to fail over. */
  @Test
  void laterSecondRegionOutageDoesNotTrip() {
    for (int second = 0; second < 20; second++) {
      assertThat(massFailures.update(threeRegions().lost("eu").view(), later(second))).isEmpty();
    }

    assertThat(massFailures.update(threeRegions().longGone("eu").lost("us").view(), later(20)))
        .isEmpty();
  }

  /** The single cluster cannot be failed over, so it keeps failing. */
  @Test
  void regionOutageAfterEarlierSingleFailureDoesNotTrip() {
    for (int second = 0; second < 20; second++) {
      assertThat(massFailures.update(oneElsewhere().failing(4).view(), later(second))).isEmpty();
    }

    assertThat(massFailures.update(oneElsewhere().failing(4).lost("eu").view(), later(20)))
        .isEmpty();
  }

  @ParameterizedTest(name = "after {0} s: {1}")
  @CsvSource({"10, true", "11, false"})
  void conflictingEvidenceTripsOnlyEarlyInRegionOutage(int seconds, boolean storm) {
    massFailures.update(threeRegions().lost("eu").view(), later(0));
    massFailures.update(threeRegions().lost("eu").view(), later(5));

    RegionOutageDetector doubtful = threeRegions().lost("eu").unasked("ap").view();

    assertThat(massFailures.update(doubtful, later(seconds)).isPresent()).isEqualTo(storm);
  }

  @ParameterizedTest(name = "after {0} s: {1}")
  @CsvSource({"11, true", "60, true", "61, false"})
  void unexplainedFailureCountsForOneMinute(int seconds, boolean storm) {
    for (int second = 0; second < seconds; second++) {
      massFailures.update(fleet(clusters(1), 9), at(second));
    }

    assertThat(massFailures.update(fleet(clusters(3), 9), at(seconds)).isPresent())
        .isEqualTo(storm);
  }

  private static TestFleet oneElsewhere() {
    return new TestFleet().clusters(4, "eu", "us").clusters(1, "us").clusters(1, "ap", "us");
  }

  /** Three of nine trip the breaker; three of ten do not. */
  @Test
  void pausedAndMaintainedClustersAreExcluded() {
    TestFleet fleet = TestFleet.scattered(10).failing(0, 1, 2);
    assertThat(massFailures.update(fleet.view(), TestCluster.NOW)).isEmpty();

    MassFailure massFailure =
        massFailures.update(fleet.paused(9).view(), TestCluster.NOW + 1).orElseThrow();
    assertThat(massFailure.watched()).isEqualTo(9);

    assertThat(massFailures.update(fleet.maintenance(0, 1, 2).view(), later(11))).isEmpty();
  }

  private static TestFleet threeRegions() {
    return new TestFleet().clusters(4, "eu", "us").clusters(4, "us", "ap").clusters(4, "ap", "eu");
  }

  private static long later(int seconds) {
    return TestCluster.NOW + Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void resetsWhenRegionOutageExplainsRemainingFailures() {
    TestFleet world = new TestFleet().clusters(3, "eu", "us").clusters(2, "us", "ap");
    massFailures.update(world.failing(3, 4).lost("eu").view(), TestCluster.NOW);
    assertThat(massFailures.isTripped()).isTrue();

    TestFleet left = new TestFleet().clusters(3, "eu", "us").clusters(2, "us", "ap").lost("eu");
    massFailures.update(left.view(), TestCluster.NOW + 1);

    assertThat(massFailures.isTripped()).isFalse();
  }

  /** Creates a single-region fleet in which the given clusters have lost their primaries. */
  private static RegionOutageDetector fleet(List<ClusterId> failing, int watched) {
    Set<ClusterId> all = new LinkedHashSet<>(failing);
    all.addAll(clusters(1_000, 1_000 + watched));
    return new RegionOutageDetector(
        all.stream().limit(watched).map(id -> cluster(id, failing.contains(id))).toList(),
        Map.of());
  }

  private static ClusterObserved cluster(ClusterId id, boolean failing) {
    Cluster like = TestCluster.healthy().region("alpha", "eu").cluster();
    Node primary = like.nodes().getFirst();
    Cluster cluster =
        new Cluster(id, "c", like.policy(), List.of(primary), 1, primary.id(), false, 1);
    return new ClusterObserved(
        new ClusterObservations(cluster, List.of(NodeObservations.none(primary))),
        new Diagnosis(failing ? Kind.PRIMARY_DEAD : Kind.HEALTHY, primary.id(), ""));
  }

  private static List<ClusterId> clusters(int count) {
    return clusters(0, count);
  }

  private static List<ClusterId> clusters(int from, int until) {
    return IntStream.range(from, until).mapToObj(n -> new ClusterId(new UUID(0, n))).toList();
  }

  private static long at(long second) {
    return ORIGIN + Duration.ofSeconds(second).toNanos();
  }
}
