package org.failoverdashboard.core.supervise.fleet;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.DecisionContext.Unfenced;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how an instance tracks running failovers, fencing and rejoins. */
class WorkUnderWayTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final ClusterId cluster = fixture.testCluster.cluster().id();
  private final NodeId alpha = fixture.testCluster.node("alpha").id();
  private final NodeId beta = fixture.testCluster.node("beta").id();

  @ParameterizedTest(name = "after {0}: {1} s")
  @CsvSource({"1, 1", "2, 2", "3, 4", "4, 8", "5, 8"})
  void fenceRetriesBackOffUpToMaximumDelay(int failures, int seconds) {
    for (int failure = 0; failure < failures; failure++) {
      snapshotFactory.notFenced(beta, "permission denied");
    }

    fixture.advance(Duration.ofSeconds(seconds).minusNanos(1));
    assertThat(unfencedNodes()).containsExactly(new Unfenced(beta, "permission denied"));

    fixture.advance(Duration.ofNanos(1));
    assertThat(unfencedNodes()).isEmpty();
  }

  @Test
  void abandonedFailoverFreesItsQueueSlot() {
    for (int number = 0; number < FailoverQueue.MAX_CONCURRENT; number++) {
      assertThat(snapshotFactory.queueDelay(FailoverQueueTest.cluster(number, "begun"))).isZero();
    }
    Cluster next = FailoverQueueTest.cluster(100, "next");
    assertThat(snapshotFactory.queueDelay(next)).isPositive();

    snapshotFactory.failoverAbandoned(FailoverQueueTest.cluster(0, "begun").id());

    assertThat(snapshotFactory.queueDelay(next)).isZero();
  }

  @ParameterizedTest(name = "begun {0}, leading {1}: {2}")
  @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
  void instanceIsActingOnlyAsLeaderWithRunningFailover(
      boolean failoverStarted, boolean leading, boolean acting) {
    if (failoverStarted) {
      snapshotFactory.failoverBegan(cluster);
    }
    fixture.repository.ownToken = leading ? 1 : 2;

    assertThat(snapshotFactory.isActing()).isEqualTo(acting);
    assertThat(snapshotFactory.isActing(cluster)).isEqualTo(acting);
    assertThat(snapshotFactory.isActing(FailoverQueueTest.cluster(1, "another").id())).isFalse();
  }

  @Test
  void distinguishesRecentFromLongRunningRejoins() {
    assertThat(snapshotFactory.tryStartRejoin(cluster, alpha)).isTrue();
    fixture.advance(Duration.ofSeconds(3));
    assertThat(snapshotFactory.tryStartRejoin(cluster, beta)).isTrue();
    fixture.advance(Duration.ofSeconds(2));

    assertThat(snapshotFactory.rejoiningSince(Duration.ofSeconds(5))).containsExactly(beta);
    assertThat(snapshotFactory.rejoiningSince(Duration.ofSeconds(6))).containsOnly(alpha, beta);
  }

  @Test
  void nodeCountsAsRebuiltOnlyIfRestartedAfterRejoinBegan() {
    NodeObservations standby = fixture.testCluster.observations().node(beta).orElseThrow();
    NodeObservations primary = fixture.testCluster.observations().node(alpha).orElseThrow();
    // By its own clock it was started at the moment of its answer.
    long startedNanos = requireNonNull(standby.latest()).atNanos();

    assertThat(SnapshotFactory.startedAsStandbySince(standby, startedNanos - 1)).isTrue();
    assertThat(SnapshotFactory.startedAsStandbySince(standby, startedNanos)).isFalse();
    assertThat(SnapshotFactory.startedAsStandbySince(standby, null)).isFalse();
    assertThat(SnapshotFactory.startedAsStandbySince(primary, 0L)).isFalse();
  }

  private List<Unfenced> unfencedNodes() {
    return snapshotFactory.localSnapshot(fixture.observed()).circumstances().unfenced();
  }
}
