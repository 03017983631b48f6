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
  void admitsLimitedNumberOfFailoversInImportanceOrder() {
    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(number -> assertThat(isAdmitted(cluster(number, "mails" + number))).isTrue());
    Cluster lateCluster = cluster(100, "late", "tier-2");
    Cluster importantCluster = cluster(101, "later", "production", "tier-1");

    assertThat(isAdmitted(lateCluster)).isFalse();
    assertThat(isAdmitted(importantCluster)).isFalse();
    failoverQueue.releaseSlot(cluster(0, "mails0").id());

    assertThat(isAdmitted(lateCluster)).as("a place is free, and the other goes first").isFalse();
    assertThat(isAdmitted(importantCluster)).isTrue();
    failoverQueue.releaseSlot(cluster(1, "mails1").id());
    assertThat(isAdmitted(lateCluster)).isTrue();
  }

  @Test
  void admitsTwiceAsManyInEachPeriodWhileFailoversWaitForTheNetwork() {
    List<Long> admitted = new ArrayList<>();
    for (int period = 0; period < 6; period++) {
      admitted.add(
          IntStream.range(0, 300)
              .filter(n -> isAdmitted(cluster(n, "c%03d".formatted(n))))
              .count());
      now += FailoverQueue.SLOT_TIMEOUT.toNanos() + 1;
    }

    assertThat(admitted).containsExactly(8L, 24L, 56L, 120L, 248L, 300L);
  }

  @Test
  void hungFailoverLosesItsSlot() {
    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(number -> isAdmitted(cluster(number, "hangs")));
    Cluster next = cluster(100, "next");
    assertThat(isAdmitted(next)).isFalse();

    now += FailoverQueue.SLOT_TIMEOUT.toNanos() + 1;

    assertThat(isAdmitted(next)).isTrue();
  }

  /** It was lost a moment ago, and its rules have not decided yet. */
  @Test
  void brieflyReservesSlotsForImportantClusters() {
    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(
            number -> fleet.add(withDeadPrimary(cluster(number, "orders" + number, "tier-1"))));
    Cluster untaggedCluster = cluster(100, "mails");

    now = TestCluster.NOW;
    assertThat(isAdmitted(untaggedCluster)).isFalse();

    now += FailoverQueue.RESERVATION_WINDOW.toNanos();
    assertThat(isAdmitted(untaggedCluster)).isTrue();
  }

  /** Each asks again before its turn can come, and the last ones do not ask all the time. */
  @Test
  void queueDelayGrowsWithQueuePosition() {
    List<Duration> delays =
        IntStream.range(0, 3 * FailoverQueue.MAX_CONCURRENT)
            .mapToObj(number ->
                failoverQueue.tryAdmit(cluster(number, "c%02d".formatted(number)), fleet, now))
            .toList();

    assertThat(delays).isSorted();
    assertThat(delays.getLast())
        .isEqualTo(delays.get(FailoverQueue.MAX_CONCURRENT).multipliedBy(2));
  }

  @Test
  void slotIsHeldUntilItExpires() {
    fillAllSlots();

    now += FailoverQueue.SLOT_TIMEOUT.toNanos();

    assertThat(isAdmitted(cluster(100, "next"))).isFalse();
    assertThat(isAdmitted(cluster(0, "begun"))).as("it asks again").isTrue();
  }

  @Test
  void removesClusterFromQueueWhenItStopsRetrying() {
    fillAllSlots();
    Duration delay = Duration.ZERO;
    for (int number = 0; number < FailoverQueue.MAX_CONCURRENT; number++) {
      delay = failoverQueue.tryAdmit(cluster(50 + number, "orders" + number, "tier-1"), fleet, now);
    }
    Cluster untaggedCluster = cluster(100, "mails");

    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(number -> failoverQueue.releaseSlot(cluster(number, "begun").id()));
    now += delay.plus(FailoverQueue.SLOT_TIMEOUT).toNanos();
    assertThat(isAdmitted(untaggedCluster)).isFalse();

    now++;
    assertThat(isAdmitted(untaggedCluster)).isTrue();
  }

  @Test
  void reservesNoSecondSlotForAStartedFailover() {
    now = TestCluster.NOW;
    for (int number = 1; number < FailoverQueue.MAX_CONCURRENT; number++) {
      Cluster importantCluster = cluster(number, "orders" + number, "tier-1");
      fleet.add(withDeadPrimary(importantCluster));
      assertThat(isAdmitted(importantCluster)).isTrue();
    }

    assertThat(isAdmitted(cluster(100, "mails"))).isTrue();
  }

  static Stream<Arguments> ineligibleCases() {
    return Stream.of(
        Arguments.of(
            "whose primary only rejects this program",
            TestCluster.healthy().fails("alpha", FailureKind.AUTHENTICATION),
            Diagnosis.Kind.PRIMARY_REJECTING),
        Arguments.of(
            "with an unknown failure time", new TestCluster(), Diagnosis.Kind.PRIMARY_SUSPECTED),
        Arguments.of(
            "that has had its moment",
            TestCluster.healthy().refusesFor("alpha", FailoverQueue.RESERVATION_WINDOW),
            Diagnosis.Kind.PRIMARY_DEAD));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("ineligibleCases")
  void reservesNoSlotForAnIneligibleCluster(
      String description, TestCluster template, Diagnosis.Kind kind) {
    now = TestCluster.NOW;
    for (int number = 0; number < FailoverQueue.MAX_CONCURRENT; number++) {
      Cluster importantCluster = cluster(number, "orders" + number, "tier-1");
      fleet.add(
          new ClusterObserved(
              new ClusterObservations(importantCluster, template.observations().nodes()),
              new Diagnosis(kind, importantCluster.primary(), "as the test says")));
    }

    assertThat(isAdmitted(cluster(100, "mails"))).isTrue();
  }

  private void fillAllSlots() {
    IntStream.range(0, FailoverQueue.MAX_CONCURRENT)
        .forEach(number -> assertThat(isAdmitted(cluster(number, "begun"))).isTrue());
  }

  private boolean isAdmitted(Cluster cluster) {
    return failoverQueue.tryAdmit(cluster, fleet, now).isZero();
  }

  private static ClusterObserved withDeadPrimary(Cluster cluster) {
    List<NodeObservations> nodes = TestCluster.deadPrimary().observations().nodes();
    return new ClusterObserved(
        new ClusterObservations(cluster, nodes),
        new Diagnosis(Diagnosis.Kind.PRIMARY_DEAD, cluster.primary(), "as the test says"));
  }

  public static Cluster cluster(int number, String name, String... tags) {
    Cluster template = TestCluster.deadPrimary().cluster();
    return new Cluster(
        new ClusterId(new UUID(9, number)),
        name,
        template.policy(),
        template.nodes(),
        template.term(),
        template.primary(),
        false,
        null,
        List.of(tags),
        1);
  }
}
