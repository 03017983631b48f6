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
  private static final long ORIGIN_NANOS = -987_654_321_000_000L;

  private static final String SINGLE_REGION_REASON =
      "in eu, and there is no node elsewhere to confirm a region outage";

  private final MassFailureDetector massFailures =
      new MassFailureDetector(MassFailureDetector.Limits.DEFAULT);

  @ParameterizedTest(name = "{0} of {1}: {2}")
  @CsvSource({"2, 2, false", "3, 3, true", "3, 9, true", "3, 10, false", "4, 12, true"})
  void breakerTripsWhenThirdOfFleetFailsAtOnce(int failingCount, int fleetSize, boolean tripped) {
    assertThat(
            massFailures.update(fleet(clusters(failingCount), fleetSize), nanosAt(0)).isPresent())
        .isEqualTo(tripped);
    assertThat(massFailures.isTripped()).isEqualTo(tripped);
  }

  @Test
  void reportsFailureCountAndDuration() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));

    assertThat(massFailures.update(fleet(clusters(4), 9), nanosAt(2)))
        .contains(new MassFailure(4, 9, Duration.ofSeconds(2), SINGLE_REGION_REASON));
  }

  @Test
  void recoveredClustersDoNotCountTowardMassFailure() {
    massFailures.update(fleet(clusters(0, 1), 9), nanosAt(0));
    massFailures.update(fleet(clusters(1, 2), 9), nanosAt(1));

    assertThat(massFailures.update(fleet(clusters(2, 3), 9), nanosAt(2))).isEmpty();
  }

  @Test
  void breakerStaysTrippedWhileEnoughClustersFail() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));
    for (int second = 1; second < 90; second++) {
      assertThat(massFailures.update(fleet(clusters(3), 9), nanosAt(second))).isPresent();
    }
  }

  @Test
  void breakerResetsWhenTooFewClustersStillFail() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));

    assertThat(massFailures.update(fleet(clusters(1), 9), nanosAt(1))).isEmpty();
    assertThat(massFailures.isTripped()).isFalse();
  }

  @Test
  void breakerResetsAfterLongGapBetweenUpdates() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));

    assertThat(massFailures.update(fleet(clusters(1), 9), nanosAt(60))).isEmpty();
  }

  @Test
  void releasedBreakerIgnoresAlreadyFailingClusters() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));

    massFailures.release();

    assertThat(massFailures.isTripped()).isFalse();
    assertThat(massFailures.update(fleet(clusters(3), 9), nanosAt(1))).isEmpty();
    assertThat(massFailures.update(fleet(clusters(3), 9), nanosAt(100))).isEmpty();
  }

  @Test
  void newMassFailureTripsBreakerAgainAfterRelease() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));
    massFailures.release();
    massFailures.update(fleet(clusters(0, 3), 9), nanosAt(1));
    massFailures.update(fleet(clusters(3, 6), 9), nanosAt(2));

    assertThat(massFailures.isTripped()).isTrue();
  }

  @Test
  void recoveredClusterCountsAgainWhenItFailsAfterRelease() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));
    massFailures.release();
    massFailures.update(fleet(List.of(), 9), nanosAt(1));

    assertThat(massFailures.update(fleet(clusters(3), 9), nanosAt(2))).isPresent();
  }

  @Test
  void releaseHasNoEffectUnlessBreakerIsTripped() {
    massFailures.update(fleet(clusters(2), 9), nanosAt(0));

    assertThat(massFailures.release()).isFalse();

    assertThat(massFailures.update(fleet(clusters(3), 9), nanosAt(1))).isPresent();
    assertThat(massFailures.release()).isTrue();
  }

  @Test
  void reportsMassFailureAsOfLastUpdate() {
    massFailures.update(fleet(clusters(2), 9), nanosAt(0));
    assertThat(massFailures.massFailure(nanosAt(1))).isEmpty();

    massFailures.update(fleet(clusters(4), 9), nanosAt(2));

    assertThat(massFailures.massFailure(nanosAt(5)))
        .contains(new MassFailure(4, 9, Duration.ofSeconds(3), SINGLE_REGION_REASON));
  }

  @ParameterizedTest(name = "{0} fail, {1} more supposed of {2}: {3}")
  @CsvSource({
    "0, 3, 9, true",
    "0, 2, 9, false",
    "2, 3, 9, true",
    "2, 2, 9, false",
    "0, 3, 10, false"
  })
  void predictionDoesNotTripBreaker(
      int failingCount, int predictedCount, int fleetSize, boolean tripped) {
    massFailures.update(fleet(clusters(failingCount), fleetSize), nanosAt(0));

    assertThat(
            massFailures
                .predict(fleet(clusters(predictedCount), fleetSize), nanosAt(1))
                .isPresent())
        .isEqualTo(tripped);
    assertThat(massFailures.isTripped()).isFalse();
    assertThat(massFailures.update(fleet(clusters(failingCount), fleetSize), nanosAt(2))).isEmpty();
  }

  @Test
  void predictionExcludesRecoveredClusters() {
    massFailures.update(fleet(clusters(0, 2), 9), nanosAt(0));

    assertThat(massFailures.predict(fleet(clusters(2, 3), 9), nanosAt(1))).isEmpty();
  }

  @Test
  void trippedBreakerIsPredictedToStayTripped() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));

    assertThat(massFailures.predict(fleet(clusters(4), 9), nanosAt(2)))
        .contains(new MassFailure(4, 9, Duration.ofSeconds(2), SINGLE_REGION_REASON));
  }

  @Test
  void predictionExcludesReleasedFailures() {
    massFailures.update(fleet(clusters(3), 9), nanosAt(0));
    massFailures.release();

    assertThat(massFailures.predict(fleet(clusters(3), 9), nanosAt(1))).isEmpty();
  }

  @Test
  void longStandingFailureDoesNotCountTowardMassFailure() {
    massFailures.update(fleet(clusters(1), 9), nanosAt(0));
    for (int second = 1; second <= 70; second++) {
      massFailures.update(fleet(clusters(1), 9), nanosAt(second));
    }

    assertThat(massFailures.update(fleet(clusters(3), 9), nanosAt(71))).isEmpty();
    assertThat(massFailures.update(fleet(clusters(4), 9), nanosAt(72)).orElseThrow().failing())
        .isEqualTo(3);
  }

  /** Some clusters of the first region may be impossible to fail over. */
  @Test
  void laterSecondRegionOutageDoesNotTripBreaker() {
    for (int second = 0; second < 20; second++) {
      assertThat(
              massFailures.update(
                  threeRegionFleet().loseRegions("eu").outageDetector(), nanosAfter(second)))
          .isEmpty();
    }

    assertThat(
            massFailures.update(
                threeRegionFleet().downForAnHour("eu").loseRegions("us").outageDetector(),
                nanosAfter(20)))
        .isEmpty();
  }

  /** The single cluster cannot be failed over, so it keeps failing. */
  @Test
  void regionOutageAfterEarlierSingleFailureDoesNotTripBreaker() {
    for (int second = 0; second < 20; second++) {
      assertThat(
              massFailures.update(
                  fleetWithOtherRegions().failPrimaries(4).outageDetector(), nanosAfter(second)))
          .isEmpty();
    }

    assertThat(
            massFailures.update(
                fleetWithOtherRegions().failPrimaries(4).loseRegions("eu").outageDetector(),
                nanosAfter(20)))
        .isEmpty();
  }

  @ParameterizedTest(name = "after {0} s: {1}")
  @CsvSource({"10, true", "11, false"})
  void conflictingEvidenceTripsBreakerOnlyEarlyInRegionOutage(int seconds, boolean tripped) {
    massFailures.update(threeRegionFleet().loseRegions("eu").outageDetector(), nanosAfter(0));
    massFailures.update(threeRegionFleet().loseRegions("eu").outageDetector(), nanosAfter(5));

    RegionOutageDetector conflictingView =
        threeRegionFleet().loseRegions("eu").notProbedSinceOutage("ap").outageDetector();

    assertThat(massFailures.update(conflictingView, nanosAfter(seconds)).isPresent())
        .isEqualTo(tripped);
  }

  @ParameterizedTest(name = "after {0} s: {1}")
  @CsvSource({"11, true", "60, true", "61, false"})
  void unexplainedFailureCountsTowardMassFailureForOneMinute(int seconds, boolean tripped) {
    for (int second = 0; second < seconds; second++) {
      massFailures.update(fleet(clusters(1), 9), nanosAt(second));
    }

    assertThat(massFailures.update(fleet(clusters(3), 9), nanosAt(seconds)).isPresent())
        .isEqualTo(tripped);
  }

  private static TestFleet fleetWithOtherRegions() {
    return new TestFleet()
        .addClusters(4, "eu", "us")
        .addClusters(1, "us")
        .addClusters(1, "ap", "us");
  }

  /** Three of nine trip the breaker; three of ten do not. */
  @Test
  void pausedAndMaintenanceClustersDoNotCountTowardMassFailure() {
    TestFleet fleet = TestFleet.scattered(10).failPrimaries(0, 1, 2);
    assertThat(massFailures.update(fleet.outageDetector(), TestCluster.NOW)).isEmpty();

    MassFailure massFailure =
        massFailures.update(fleet.paused(9).outageDetector(), TestCluster.NOW + 1).orElseThrow();
    assertThat(massFailure.monitored()).isEqualTo(9);

    assertThat(massFailures.update(fleet.maintenance(0, 1, 2).outageDetector(), nanosAfter(11)))
        .isEmpty();
  }

  private static TestFleet threeRegionFleet() {
    return new TestFleet()
        .addClusters(4, "eu", "us")
        .addClusters(4, "us", "ap")
        .addClusters(4, "ap", "eu");
  }

  private static long nanosAfter(int seconds) {
    return TestCluster.NOW + Duration.ofSeconds(seconds).toNanos();
  }

  @Test
  void breakerResetsWhenRegionOutageExplainsRemainingFailures() {
    TestFleet testFleet = new TestFleet().addClusters(3, "eu", "us").addClusters(2, "us", "ap");
    massFailures.update(
        testFleet.failPrimaries(3, 4).loseRegions("eu").outageDetector(), TestCluster.NOW);
    assertThat(massFailures.isTripped()).isTrue();

    TestFleet left =
        new TestFleet().addClusters(3, "eu", "us").addClusters(2, "us", "ap").loseRegions("eu");
    massFailures.update(left.outageDetector(), TestCluster.NOW + 1);

    assertThat(massFailures.isTripped()).isFalse();
  }

  /** Creates a single-region fleet in which the given clusters have lost their primaries. */
  private static RegionOutageDetector fleet(List<ClusterId> failingClusters, int fleetSize) {
    Set<ClusterId> clusterIds = new LinkedHashSet<>(failingClusters);
    clusterIds.addAll(clusters(1_000, 1_000 + fleetSize));
    return new RegionOutageDetector(
        clusterIds.stream()
            .limit(fleetSize)
            .map(id -> cluster(id, failingClusters.contains(id)))
            .toList(),
        Map.of());
  }

  private static ClusterObserved cluster(ClusterId id, boolean failing) {
    Cluster template = TestCluster.healthy().region("alpha", "eu").cluster();
    Node primary = template.nodes().getFirst();
    Cluster cluster =
        new Cluster(id, "c", template.policy(), List.of(primary), 1, primary.id(), false, 1);
    return new ClusterObserved(
        new ClusterObservations(cluster, List.of(NodeObservations.none(primary))),
        new Diagnosis(failing ? Kind.PRIMARY_DEAD : Kind.HEALTHY, primary.id(), ""));
  }

  private static List<ClusterId> clusters(int count) {
    return clusters(0, count);
  }

  private static List<ClusterId> clusters(int from, int endExclusive) {
    return IntStream.range(from, endExclusive)
        .mapToObj(n -> new ClusterId(new UUID(0, n)))
        .toList();
  }

  private static long nanosAt(long second) {
    return ORIGIN_NANOS + Duration.ofSeconds(second).toNanos();
  }
}
