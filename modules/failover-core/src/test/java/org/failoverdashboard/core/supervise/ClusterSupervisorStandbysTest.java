package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.fleet.Situation;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the supervisor polls and repoints standbys. */
class ClusterSupervisorStandbysTest {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());
  private final ClusterSupervisor supervisor = room.supervisor();

  /** Nothing may be pointed anywhere while standbys are cut. */
  @ParameterizedTest
  @ValueSource(strings = {"a running failover", "an order", "a suspicion"})
  void stopsRepointingWhenThePrimaryMayChange(String by) throws InterruptedException {
    room.seen
        .published("beta")
        .writes("beta", 2000, 2)
        .history("beta", 2, "1\t0/3E8\t")
        .refuses("alpha")
        .history("gamma", 1, "")
        .receivesNothing("gamma", 900);
    supervisor.consider();
    room.passes(Duration.ofSeconds(2));
    supervisor.consider();
    assertThat(room.servers.log).containsExactly("follow gamma");
    assertThat(room.cancelled).isEmpty();

    switch (by) {
      case "a running failover" -> supervisor.carryOn(room.claim());
      case "an order" -> supervisor.carryOut(room.order(PlacedOrder.Kind.ADOPT, "beta", "it is"));
      default -> room.diagnosed = Kind.PRIMARY_SUSPECTED;
    }
    supervisor.consider();

    assertThat(room.cancelled).startsWith(List.of("gamma"));
  }

  @Test
  void retriesAFailedReattachAfterOneSecond() throws InterruptedException {
    room.seen.refusesForLong("alpha").cut("beta", 1000).cut("gamma", 1000);
    for (int times = 0; times < 2; times++) {
      room.servers.failing.add("restore gamma");
      supervisor.consider();
      room.servers.failing.clear();
      room.servers.log.clear();

      room.passes(Duration.ofMillis(900));
      supervisor.consider();
      assertThat(room.servers.log).isEmpty();

      room.passes(Duration.ofMillis(100));
      supervisor.consider();
      assertThat(room.servers.log).containsExactly("restore beta", "restore gamma");
    }
  }

  /** Their answers may prove it dead at once. */
  @Test
  void pollsFastWhenThePrimaryRefusesConnections() throws InterruptedException {
    room.seen.refuses("alpha");
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    Situation situation = room.situation();
    room.nanos = TestCluster.NOW + Duration.ofMillis(100).toNanos();
    ClusterSupervisor justNow = room.supervisor(situation);

    justNow.consider();
    justNow.consider();

    assertThat(room.slept).containsExactly(Duration.ofMillis(2));
  }

  @Test
  void cancelsUpstreamQueriesWhenTheClaimFails() throws InterruptedException {
    room.seen = TestCluster.dead();
    room.records.down.add("claim");

    supervisor.consider();

    assertThat(room.cancelled).containsExactly(List.of("beta", "gamma"));
  }

  /** Nothing of them runs for the first time when it counts. */
  @Test
  void warmUpCoversDetectionFailoverAndSwitchover() throws InterruptedException {
    FakeRoom both = new FakeRoom(room.seen);
    Rehearsal.of(room.seen.electorate(), both, both);
    Rehearsal.of(room.seen.electorate(), room.seen.node("beta"), both, both);

    supervisor.rehearse();

    assertThat(room.diagnoses).anyMatch(Kind::lost);
    assertThat(room.begun).isEqualTo(both.begun);
  }
}
