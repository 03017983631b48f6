package org.failoverdashboard.web.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.fixtures.Records.with;
import static org.failoverdashboard.web.Clusters.ordersCluster;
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
  private static final long NANOS_PER_MS = 1_000_000;

  private final UpdateThrottle updateThrottle = new UpdateThrottle(Duration.ofMillis(100));

  @Test
  void firstClusterViewIsDueImmediately() {
    recordChange(viewAtPosition(1_000), 0);

    assertThat(updateThrottle.takeDue(0))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(viewAtPosition(1_000));
  }

  @Test
  void metricsWaitForBudgetAndOnlyTheNewestAreSent() {
    recordAndSend(viewAtPosition(1_000), 0);
    recordChange(viewAtPosition(2_000), 10 * NANOS_PER_MS);
    recordChange(viewAtPosition(3_000), 20 * NANOS_PER_MS);

    assertThat(updateThrottle.takeDue(500 * NANOS_PER_MS)).isEmpty();
    assertThat(updateThrottle.hasPendingNumbers()).isTrue();
    assertThat(updateThrottle.takeNumberUpdates(10))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(viewAtPosition(3_000));
    assertThat(updateThrottle.hasPendingNumbers()).isFalse();
  }

  @Test
  void longestWaitingMetricsAreSentFirst() {
    for (int cluster = 0; cluster < 3; cluster++) {
      recordAndSend(cluster(cluster, 1_000), 0);
      recordChange(cluster(cluster, 2_000), 10 * NANOS_PER_MS);
    }
    recordChange(cluster(0, 3_000), 20 * NANOS_PER_MS);

    assertThat(updateThrottle.takeNumberUpdates(1))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(cluster(0, 3_000));
    assertThat(updateThrottle.takeNumberUpdates(2))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(cluster(1, 2_000), cluster(2, 2_000));
  }

  @Test
  void snapshotResendsOnlyPendingViewsInFull() {
    recordAndSend(cluster(0, 1_000), 0);
    recordAndSend(cluster(1, 1_000), 0);
    recordChange(clusterWithDeadPrimary(1), 10 * NANOS_PER_MS);

    updateThrottle.clear();
    recordChange(cluster(0, 2_000), 20 * NANOS_PER_MS);
    recordChange(cluster(1, 1_000), 20 * NANOS_PER_MS);

    assertThat(updateThrottle.takeDue(20 * NANOS_PER_MS))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(cluster(1, 1_000));
    assertThat(updateThrottle.takeNumberUpdates(10))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(cluster(0, 2_000));
  }

  @Test
  void textChangesAreThrottledAndOnlyNewestIsSent() {
    recordAndSend(viewWithEvidence("one"), 0);
    recordChange(viewWithEvidence("two"), 10 * NANOS_PER_MS);
    recordChange(viewWithEvidence("three"), 20 * NANOS_PER_MS);

    assertThat(updateThrottle.takeDue(99 * NANOS_PER_MS)).isEmpty();
    assertThat(updateThrottle.nanosUntilDue(20 * NANOS_PER_MS)).hasValue(80 * NANOS_PER_MS);
    assertThat(updateThrottle.takeDue(100 * NANOS_PER_MS))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(viewWithEvidence("three"));
    assertThat(updateThrottle.nanosUntilDue(100 * NANOS_PER_MS)).isEmpty();
  }

  @Test
  void stateChangeIsDueImmediatelyDespiteLaterMetrics() {
    recordAndSend(viewAtPosition(1_000), 0);
    ClusterView standbyDown = ordersCluster(1, Clusters.primary(), standby(2, NodeState.DOWN));

    recordChange(standbyDown, 10 * NANOS_PER_MS);

    assertThat(updateThrottle.takeDue(10 * NANOS_PER_MS))
        .extracting(UpdateThrottle.Due::view)
        .containsExactly(standbyDown);
  }

  @Test
  void newTermIsDueImmediately() {
    recordAndSend(viewAtPosition(1_000), 0);

    recordChange(
        ordersCluster(2, Clusters.primary(), standby(2, NodeState.STREAMING)), 10 * NANOS_PER_MS);

    assertThat(updateThrottle.takeDue(10 * NANOS_PER_MS)).hasSize(1);
  }

  /** Both changes wait for the feed's thread while it sends what it took before them. */
  @Test
  void lateViewDoesNotReplaceNewerOne() {
    recordChange(cluster(0, 1_000), 0);
    updateThrottle.takeDue(30 * NANOS_PER_MS);

    recordChange(clusterWithDeadPrimary(0), 10 * NANOS_PER_MS);
    updateThrottle.enqueueUrgent(due(clusterWithDeadPrimary(0), 20 * NANOS_PER_MS));

    assertThat(updateThrottle.takeDue(31 * NANOS_PER_MS))
        .containsExactly(due(clusterWithDeadPrimary(0), 20 * NANOS_PER_MS));
  }

  @Test
  void resentViewKeepsItsNewestTimestamp() {
    recordAndSend(clusterWithDeadPrimary(0), 20 * NANOS_PER_MS);

    updateThrottle.enqueueUrgent(due(cluster(0, 1_000), 10 * NANOS_PER_MS));

    assertThat(updateThrottle.takeDue(30 * NANOS_PER_MS))
        .containsExactly(due(clusterWithDeadPrimary(0), 20 * NANOS_PER_MS));
  }

  @Test
  void olderViewIsNotSentAfterSnapshot() {
    recordAndSend(cluster(0, 1_000), 0);
    recordChange(clusterWithDeadPrimary(0), 20 * NANOS_PER_MS);
    updateThrottle.clear();

    updateThrottle.enqueueUrgent(due(cluster(0, 1_000), 10 * NANOS_PER_MS));

    assertThat(updateThrottle.takeDue(30 * NANOS_PER_MS))
        .containsExactly(due(clusterWithDeadPrimary(0), 20 * NANOS_PER_MS));
  }

  private static ClusterView cluster(int number, long position) {
    return ordersCluster(
        new UUID(2, number),
        Diagnosis.Kind.HEALTHY,
        1,
        Clusters.node(1, "primary", NodeState.PRIMARY, position, null, null));
  }

  private static ClusterView clusterWithDeadPrimary(int number) {
    return ordersCluster(
        new UUID(2, number),
        Diagnosis.Kind.PRIMARY_DEAD,
        1,
        Clusters.node(1, "primary", NodeState.DOWN, 1_000, null, null));
  }

  private static ClusterView viewWithEvidence(String evidence) {
    ClusterView view = viewAtPosition(1_000);
    return with(
        view,
        ClusterView::diagnosis,
        new Diagnosis(Diagnosis.Kind.HEALTHY, view.primary(), evidence));
  }

  private void recordChange(ClusterView view, long nanos) {
    updateThrottle.enqueue(due(view, nanos));
  }

  private static UpdateThrottle.Due due(ClusterView view, long nanos) {
    return new UpdateThrottle.Due(view, Instant.EPOCH.plusNanos(nanos), nanos);
  }

  private void recordAndSend(ClusterView view, long nanos) {
    recordChange(view, nanos);
    updateThrottle.takeDue(nanos);
  }

  /** The cluster with its primary at that position of the log. */
  private static ClusterView viewAtPosition(long position) {
    return ordersCluster(
        1,
        Clusters.node(1, "primary", NodeState.PRIMARY, position, null, null),
        standby(2, NodeState.STREAMING));
  }
}
