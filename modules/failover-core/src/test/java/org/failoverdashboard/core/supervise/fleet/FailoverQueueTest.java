package org.failoverdashboard.core.supervise.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Which of many lost clusters begin, and which wait. */
public class FailoverQueueTest {
  private final FailoverQueue failoverQueue = new FailoverQueue();
  private final List<ClusterObserved> fleet = new ArrayList<>();
  private long now = TestCluster.NOW + Duration.ofSeconds(10).toNanos();

  @Test
  void admitsALimitedNumberByImportance() {
    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(number -> assertThat(mayBegin(cluster(number, "mails" + number))).isTrue());
    Cluster late = cluster(100, "late", "tier-2");
    Cluster later = cluster(101, "later", "production", "tier-1");

    assertThat(mayBegin(late)).isFalse();
    assertThat(mayBegin(later)).isFalse();
    failoverQueue.ended(cluster(0, "mails0").id());

    assertThat(mayBegin(late)).as("a place is free, and the other goes first").isFalse();
    assertThat(mayBegin(later)).isTrue();
    failoverQueue.ended(cluster(1, "mails1").id());
    assertThat(mayBegin(late)).isTrue();
  }

  @Test
  void hungFailoverLosesItsSlot() {
    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(number -> mayBegin(cluster(number, "hangs")));
    Cluster next = cluster(100, "next");
    assertThat(mayBegin(next)).isFalse();

    now += FailoverQueue.SLOT_TIMEOUT.toNanos() + 1;

    assertThat(mayBegin(next)).isTrue();
  }

  /** It was lost a moment ago, and its rules have not decided yet. */
  @Test
  void brieflyReservesSlotsForImportantClusters() {
    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(number -> fleet.add(lost(cluster(number, "orders" + number, "tier-1"))));
    Cluster mails = cluster(100, "mails");

    now = TestCluster.NOW;
    assertThat(mayBegin(mails)).isFalse();

    now += FailoverQueue.EXPECTED.toNanos();
    assertThat(mayBegin(mails)).isTrue();
  }

  /** Each asks again before its turn can come, and the last ones do not ask all the time. */
  @Test
  void waitGrowsWithTheQueuePosition() {
    List<Duration> waits =
        IntStream.range(0, 3 * FailoverQueue.MAX_CONCURRENT)
            .mapToObj(number ->
                failoverQueue.tryAdmit(cluster(number, "c%02d".formatted(number)), fleet, now))
            .toList();

    assertThat(waits).isSorted();
    assertThat(waits.getLast()).isEqualTo(waits.get(FailoverQueue.MAX_CONCURRENT).multipliedBy(2));
  }

  @Test
  void slotIsHeldUntilItExpires() {
    takeAllPlaces();

    now += FailoverQueue.SLOT_TIMEOUT.toNanos();

    assertThat(mayBegin(cluster(100, "next"))).isFalse();
    assertThat(mayBegin(cluster(0, "begun"))).as("it asks again").isTrue();
  }

  @Test
  void dropsAClusterThatStopsRetrying() {
    takeAllPlaces();
    Duration wait = Duration.ZERO;
    for (int number = 0; number < FailoverQueue.MAX_CONCURRENT; number++) {
      wait = failoverQueue.tryAdmit(cluster(50 + number, "orders" + number, "tier-1"), fleet, now);
    }
    Cluster mails = cluster(100, "mails");

    now += wait.plus(FailoverQueue.SLOT_TIMEOUT).toNanos();
    assertThat(mayBegin(mails)).isFalse();

    now++;
    assertThat(mayBegin(mails)).isTrue();
  }

  @Test
  void reservesNoSecondSlotForAStartedFailover() {
    now = TestCluster.NOW;
    for (int number = 1; number < FailoverQueue.MAX_CONCURRENT; number++) {
      Cluster orders = cluster(number, "orders" + number, "tier-1");
      fleet.add(lost(orders));
      assertThat(mayBegin(orders)).isTrue();
    }

    assertThat(mayBegin(cluster(100, "mails"))).isTrue();
  }

  static Stream<Arguments> notExpected() {
    return Stream.of(
        Arguments.of(
            "whose primary only rejects this program",
            TestCluster.healthy().fails("alpha", FailureKind.AUTHENTICATION),
            Diagnosis.Kind.PRIMARY_REJECTING),
        Arguments.of(
            "of which nobody knows since when it is lost",
            new TestCluster(),
            Diagnosis.Kind.PRIMARY_SUSPECTED),
        Arguments.of(
            "that has had its moment",
            TestCluster.healthy().refusesFor("alpha", FailoverQueue.EXPECTED),
            Diagnosis.Kind.PRIMARY_DEAD));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("notExpected")
  void reservesNoSlotForAnIneligibleCluster(String which, TestCluster like, Diagnosis.Kind kind) {
    now = TestCluster.NOW;
    for (int number = 0; number < FailoverQueue.MAX_CONCURRENT; number++) {
      Cluster orders = cluster(number, "orders" + number, "tier-1");
      fleet.add(
          new ClusterObserved(
              new ClusterObservations(orders, like.observations().nodes()),
              new Diagnosis(kind, orders.primary(), "as the test says")));
    }

    assertThat(mayBegin(cluster(100, "mails"))).isTrue();
  }

  private void takeAllPlaces() {
    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(number -> assertThat(mayBegin(cluster(number, "begun"))).isTrue());
  }

  private boolean mayBegin(Cluster cluster) {
    return failoverQueue.tryAdmit(cluster, fleet, now).isZero();
  }

  private static ClusterObserved lost(Cluster cluster) {
    List<NodeObservations> nodes = TestCluster.dead().observations().nodes();
    return new ClusterObserved(
        new ClusterObservations(cluster, nodes),
        new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, cluster.primary(), "as the test says"));
  }

  public static Cluster cluster(int number, String name, String... tags) {
    Cluster like = TestCluster.dead().cluster();
    return new Cluster(
        new ClusterId(new UUID(9, number)),
        name,
        like.policy(),
        like.nodes(),
        like.term(),
        like.primary(),
        false,
        null,
        List.of(tags),
        1);
  }
}
