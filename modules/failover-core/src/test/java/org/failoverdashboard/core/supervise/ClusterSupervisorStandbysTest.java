package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the supervisor polls and repoints standbys. */
class ClusterSupervisorStandbysTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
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
    supervisor.evaluate();
    room.advance(Duration.ofSeconds(2));
    supervisor.evaluate();
    assertThat(room.servers.log).containsExactly("follow gamma");
    assertThat(room.cancelled).isEmpty();

    switch (by) {
      case "a running failover" -> supervisor.resume(room.claim());
      case "an order" ->
          supervisor.submit(room.order(PendingOperation.Kind.ADOPT, "beta", "it is"));
      default -> room.diagnosed = Kind.PRIMARY_SUSPECTED;
    }
    supervisor.evaluate();

    assertThat(room.cancelled).startsWith(List.of("gamma"));
  }

  @Test
  void retriesAFailedReattachAfterOneSecond() throws InterruptedException {
    room.seen.refusesForLong("alpha").cut("beta", 1000).cut("gamma", 1000);
    for (int times = 0; times < 2; times++) {
      room.servers.failing.add("restore gamma");
      supervisor.evaluate();
      room.servers.failing.clear();
      room.servers.log.clear();

      room.advance(Duration.ofMillis(900));
      supervisor.evaluate();
      assertThat(room.servers.log).isEmpty();

      room.advance(Duration.ofMillis(100));
      supervisor.evaluate();
      assertThat(room.servers.log).containsExactly("restore beta", "restore gamma");
    }
  }

  /** Their answers may prove it dead at once. */
  @Test
  void pollsFastWhenThePrimaryRefusesConnections() throws InterruptedException {
    room.seen.refuses("alpha");
    room.diagnosed = Kind.PRIMARY_SUSPECTED;
    SnapshotFactory snapshotFactory = room.situation();
    room.nanos = TestCluster.NOW + Duration.ofMillis(100).toNanos();
    ClusterSupervisor justNow = room.supervisor(snapshotFactory);

    justNow.evaluate();
    justNow.evaluate();

    assertThat(room.slept).containsExactly(Duration.ofMillis(2));
  }

  @Test
  void cancelsUpstreamQueriesWhenTheClaimFails() throws InterruptedException {
    room.seen = TestCluster.dead();
    room.records.down.add("claim");

    supervisor.evaluate();

    assertThat(room.cancelled).containsExactly(List.of("beta", "gamma"));
  }

  /** Nothing of them runs for the first time when it counts. */
  @Test
  void warmUpCoversDetectionFailoverAndSwitchover() throws InterruptedException {
    SupervisorFixture both = new SupervisorFixture(room.seen);
    FailoverWarmUp.run(room.seen.electorate(), both, both);
    FailoverWarmUp.run(room.seen.electorate(), room.seen.node("beta"), both, both);

    supervisor.warmUp();

    assertThat(room.diagnoses).anyMatch(Kind::primaryLost);
    assertThat(room.begun).isEqualTo(both.begun);
  }
}
