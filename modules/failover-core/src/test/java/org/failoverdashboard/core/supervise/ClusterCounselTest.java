package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.fleet.Precedence;
import org.failoverdashboard.core.supervise.fleet.PrecedenceTest;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.junit.jupiter.api.Test;

/** {@code beta} was promoted, and {@code gamma} follows it. */
class ClusterCounselTest {
  private final TestCluster cluster = TestCluster.dead();
  private final FakeRoom room = new FakeRoom(cluster);
  private final Situation situation = room.situation();
  private final ClusterCounsel counsel =
      new ClusterCounsel(cluster.cluster().id(), room.means(), situation);

  @Test
  void reportsLeadershipOnlyWhileHoldingTheLease() {
    assertThat(counsel.leading()).isTrue();

    room.records.leads = 2;

    assertThat(counsel.leading()).isFalse();
  }

  @Test
  void freesTheQueueSlotOnceWritable() {
    situation.forOthers(cluster.cluster());
    for (int number = 1; number < Precedence.AT_ONCE; number++) {
      situation.forOthers(PrecedenceTest.cluster(number, "a%d".formatted(number)));
    }
    Cluster next = PrecedenceTest.cluster(Precedence.AT_ONCE, "next");
    assertThat(situation.forOthers(next)).isPositive();

    counsel.leads(cluster.node("beta"));

    assertThat(situation.forOthers(next)).isZero();
  }

  @Test
  void promotedNodeIsNotItsOwnWitness() throws InterruptedException {
    cluster.writes("beta", 1100, 2);

    assertThat(counsel.dead(cluster.node("beta"))).isFalse();

    assertThat(room.looked).containsOnly(List.of("gamma"));
  }

  @Test
  void waitsWhenTheClusterIsNotObserved() throws InterruptedException {
    room.blind = true;
    long asked = room.nanos;

    counsel.dead(cluster.node("beta"));

    assertThat(Duration.ofNanos(room.nanos - asked)).hasSeconds(5);
  }

  @Test
  void probesTheNewPrimary() {
    counsel.leads(cluster.node("beta"));

    assertThat(room.looked).containsExactly(List.of("beta"));
  }

  @Test
  void registersTheNewUpstreamOfARepointedStandby() {
    counsel.streams(cluster.node("gamma"), cluster.node("beta"));

    assertThat(room.streaming)
        .containsExactly(
            cluster.node("gamma").id() + " from " + cluster.node("beta").replicationAddress());
  }
}
