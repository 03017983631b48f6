package org.failoverdashboard.core.supervise.fleet;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Circumstances.Unfenced;
import org.failoverdashboard.core.supervise.FakeRoom;
import org.failoverdashboard.monitoring.api.observations.NodeObservations;
import org.failoverdashboard.regions.api.inventory.Cluster;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how an instance tracks running failovers, fencing and rejoins. */
class WorkUnderWayTest {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());
  private final Situation situation = room.situation();
  private final ClusterId cluster = room.seen.cluster().id();
  private final NodeId alpha = room.seen.node("alpha").id();
  private final NodeId beta = room.seen.node("beta").id();

  @ParameterizedTest(name = "after {0}: {1} s")
  @CsvSource({"1, 1", "2, 2", "3, 4", "4, 8", "5, 8"})
  void fenceRetriesBackOffUpToALimit(int failures, int seconds) {
    for (int failure = 0; failure < failures; failure++) {
      situation.notFenced(beta, "permission denied");
    }

    room.passes(Duration.ofSeconds(seconds).minusNanos(1));
    assertThat(unfenced()).containsExactly(new Unfenced(beta, "permission denied"));

    room.passes(Duration.ofNanos(1));
    assertThat(unfenced()).isEmpty();
  }

  @Test
  void abandonedFailoverFreesItsSlot() {
    for (int number = 0; number < Precedence.AT_ONCE; number++) {
      assertThat(situation.forOthers(PrecedenceTest.cluster(number, "begun"))).isZero();
    }
    Cluster next = PrecedenceTest.cluster(100, "next");
    assertThat(situation.forOthers(next)).isPositive();

    situation.failoverAbandoned(PrecedenceTest.cluster(0, "begun").id());

    assertThat(situation.forOthers(next)).isZero();
  }

  @ParameterizedTest(name = "begun {0}, leading {1}: {2}")
  @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
  void isActingOnlyAsLeaderWithARunningFailover(boolean begun, boolean leading, boolean acting) {
    if (begun) {
      situation.failoverBegan(cluster);
    }
    room.records.own = leading ? 1 : 2;

    assertThat(situation.isActing()).isEqualTo(acting);
    assertThat(situation.isActing(cluster)).isEqualTo(acting);
    assertThat(situation.isActing(PrecedenceTest.cluster(1, "another").id())).isFalse();
  }

  @Test
  void distinguishesRecentFromLongRunningRejoins() {
    assertThat(situation.workBegins(cluster, alpha)).isTrue();
    room.passes(Duration.ofSeconds(3));
    assertThat(situation.workBegins(cluster, beta)).isTrue();
    room.passes(Duration.ofSeconds(2));

    assertThat(situation.workedOnSince(Duration.ofSeconds(5))).containsExactly(beta);
    assertThat(situation.workedOnSince(Duration.ofSeconds(6))).containsOnly(alpha, beta);
  }

  @Test
  void nodeIsRebuiltOnlyIfRestartedAfterTheCommandBegan() {
    NodeObservations standby = room.seen.observations().node(beta).orElseThrow();
    NodeObservations primary = room.seen.observations().node(alpha).orElseThrow();
    // By its own clock it was started at the moment of its answer.
    long started = requireNonNull(standby.latest()).atNanos();

    assertThat(Situation.startedAsStandbySince(standby, started - 1)).isTrue();
    assertThat(Situation.startedAsStandbySince(standby, started)).isFalse();
    assertThat(Situation.startedAsStandbySince(standby, null)).isFalse();
    assertThat(Situation.startedAsStandbySince(primary, 0L)).isFalse();
  }

  private List<Unfenced> unfenced() {
    return situation.glance(room.observed()).circumstances().unfenced();
  }
}
