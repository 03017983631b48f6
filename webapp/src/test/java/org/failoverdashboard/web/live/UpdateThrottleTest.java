package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.web.Clusters.orders;
import static org.failoverdashboard.web.Clusters.standby;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.views.ClusterView;
import org.failoverdashboard.monitoring.api.views.NodeState;
import org.failoverdashboard.web.Clusters;
import org.junit.jupiter.api.Test;

class UpdateThrottleTest {
  private static final long MS = 1_000_000;

  private final UpdateThrottle updateThrottle = new UpdateThrottle(Duration.ofMillis(100));

  @Test
  void theFirstViewOfAClusterGoesAtOnce() {
    changed(at(1_000), 0);

    assertThat(updateThrottle.due(0))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(at(1_000));
  }

  @Test
  void numbersWaitUntilThereIsRoomAndOnlyTheNewestGo() {
    sent(at(1_000), 0);
    changed(at(2_000), 10 * MS);
    changed(at(3_000), 20 * MS);

    assertThat(updateThrottle.due(500 * MS)).isEmpty();
    assertThat(updateThrottle.numbersWait()).isTrue();
    assertThat(updateThrottle.numbers(10))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(at(3_000));
    assertThat(updateThrottle.numbersWait()).isFalse();
  }

  @Test
  void numbersThatWaitForTheLongestTimeGoFirst() {
    for (int cluster = 0; cluster < 3; cluster++) {
      sent(cluster(cluster, 1_000), 0);
      changed(cluster(cluster, 2_000), 10 * MS);
    }
    changed(cluster(0, 3_000), 20 * MS);

    assertThat(updateThrottle.numbers(1))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(cluster(0, 3_000));
    assertThat(updateThrottle.numbers(2))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(cluster(1, 2_000), cluster(2, 2_000));
  }

  @Test
  void afterASnapshotOnlyWhatWaitedBeforeItGoesAgainAsAWhole() {
    sent(cluster(0, 1_000), 0);
    sent(cluster(1, 1_000), 0);
    changed(down(1), 10 * MS);

    updateThrottle.clear();
    changed(cluster(0, 2_000), 20 * MS);
    changed(cluster(1, 1_000), 20 * MS);

    assertThat(updateThrottle.due(20 * MS))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(cluster(1, 1_000));
    assertThat(updateThrottle.numbers(10))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(cluster(0, 2_000));
  }

  @Test
  void wordsGoOnceInAWhileAndOnlyTheNewest() {
    sent(saying("one"), 0);
    changed(saying("two"), 10 * MS);
    changed(saying("three"), 20 * MS);

    assertThat(updateThrottle.due(99 * MS)).isEmpty();
    assertThat(updateThrottle.nextDue(20 * MS)).hasValue(80 * MS);
    assertThat(updateThrottle.due(100 * MS))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(saying("three"));
    assertThat(updateThrottle.nextDue(100 * MS)).isEmpty();
  }

  @Test
  void aChangeOfStateGoesAtOnceEvenWhenNumbersFollowIt() {
    sent(at(1_000), 0);
    ClusterView down = orders(1, Clusters.primary(), standby(2, NodeState.DOWN));

    changed(down, 10 * MS);

    assertThat(updateThrottle.due(10 * MS))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(down);
  }

  @Test
  void aNewTermGoesAtOnce() {
    sent(at(1_000), 0);

    changed(orders(2, Clusters.primary(), standby(2, NodeState.STREAMING)), 10 * MS);

    assertThat(updateThrottle.due(10 * MS)).hasSize(1);
  }

  /** Both changes wait for the feed's thread while it sends what it took before them. */
  @Test
  void aViewThatLeftLateDoesNotTakeThePlaceOfANewerOne() {
    changed(cluster(0, 1_000), 0);
    updateThrottle.due(30 * MS);

    changed(down(0), 10 * MS);
    updateThrottle.again(due(down(0), 20 * MS));

    assertThat(updateThrottle.due(31 * MS)).containsExactly(due(down(0), 20 * MS));
  }

  @Test
  void aViewThatGoesAgainIsNotDatedBeforeItWasKnown() {
    sent(down(0), 20 * MS);

    updateThrottle.again(due(cluster(0, 1_000), 10 * MS));

    assertThat(updateThrottle.due(30 * MS)).containsExactly(due(down(0), 20 * MS));
  }

  @Test
  void aViewThatWentWithASnapshotIsNotFollowedByAnOlderOne() {
    sent(cluster(0, 1_000), 0);
    changed(down(0), 20 * MS);
    updateThrottle.clear();

    updateThrottle.again(due(cluster(0, 1_000), 10 * MS));

    assertThat(updateThrottle.due(30 * MS)).containsExactly(due(down(0), 20 * MS));
  }

  private static ClusterView cluster(int number, long position) {
    return orders(
        new UUID(2, number),
        Diagnosis.Kind.HEALTHY,
        1,
        Clusters.node(1, "primary", NodeState.PRIMARY, position, null, null));
  }

  private static ClusterView down(int number) {
    return orders(
        new UUID(2, number),
        Diagnosis.Kind.PRIMARY_DEAD,
        1,
        Clusters.node(1, "primary", NodeState.DOWN, 1_000, null, null));
  }

  private static ClusterView saying(String evidence) {
    ClusterView view = at(1_000);
    return new ClusterView(
        view.id(),
        view.name(),
        view.term(),
        view.primary(),
        new Diagnosis(Diagnosis.Kind.HEALTHY, view.primary(), evidence),
        view.paused(),
        view.tags(),
        view.nodes(),
        view.since());
  }

  private void changed(ClusterView view, long nanos) {
    updateThrottle.changed(due(view, nanos));
  }

  private static UpdateThrottle.Due due(ClusterView view, long nanos) {
    return new UpdateThrottle.Due(view, Instant.EPOCH.plusNanos(nanos), nanos);
  }

  private void sent(ClusterView view, long nanos) {
    changed(view, nanos);
    updateThrottle.due(nanos);
  }

  /** The cluster with its primary at that position of the log. */
  private static ClusterView at(long position) {
    return orders(
        1,
        Clusters.node(1, "primary", NodeState.PRIMARY, position, null, null),
        standby(2, NodeState.STREAMING));
  }
}
