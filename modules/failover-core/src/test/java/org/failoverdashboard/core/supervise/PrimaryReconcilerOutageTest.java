package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a quiesced primary after both the control database and the leader instance were lost. */
class PrimaryReconcilerOutageTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SupervisorFixture room = new SupervisorFixture(quiesced(7).streams("gamma", 1000));
  private final ClusterSupervisor supervisor;

  PrimaryReconcilerOutageTest() {
    // So early that every answer counts as one to the latest question.
    room.nanos = TestCluster.NOW - Duration.ofMinutes(8).toNanos();
    room.database = ControlDatabase.State.UNREACHABLE;
    room.records.own = 2;
    room.servers.down.clear();
    supervisor = room.supervisor();
  }

  /** Beta streams; of gamma nothing is known yet. */
  private static TestCluster quiesced(long term) {
    return new TestCluster()
        .synchronous(FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", term))
        .readOnly("alpha", 1000, 1)
        .streams("beta", 1000);
  }

  @Test
  void releasesAfterAMinuteWithoutTheControlDatabase() throws InterruptedException {
    assertReleasedAfterAMinute();

    assertThat(room.records.log).isEmpty();
    assertThat(room.probed).containsExactly(List.of("alpha", "beta", "gamma"), List.of("alpha"));
  }

  @Test
  void leavesReleaseToTheLeaderWhileTheControlDatabaseIsUp() throws InterruptedException {
    watchFor(30);
    room.database = ControlDatabase.State.READY;
    watchFor(2);
    room.database = ControlDatabase.State.UNREACHABLE;

    assertReleasedAfterAMinute();
  }

  @Test
  void newSwitchoverRestartsTheWait() throws InterruptedException {
    watchFor(30);
    room.seen = quiesced(8).streams("gamma", 1000);

    assertReleasedAfterAMinute();
  }

  /** An observer that slept cannot know what happened meanwhile. */
  @Test
  void tenSecondGapRestartsTheWait() throws InterruptedException {
    watchFor(55);
    room.advance(Duration.ofSeconds(10));

    assertReleasedAfterAMinute();
  }

  @Test
  void shorterGapDoesNotRestartTheWait() throws InterruptedException {
    watchFor(55);

    considerAfter(Duration.ofSeconds(10).minusNanos(1));

    assertThat(room.servers.log).containsExactly("release alpha");
  }

  /** One that was told to leave recovery would not connect again. */
  @Test
  void reattachesStandbysBeforeRelease() throws InterruptedException {
    room.seen.cut("gamma", 1000);
    watchFor(60);
    assertThat(room.servers.log).containsExactly("restore gamma");

    room.seen.streams("gamma", 1000);
    considerAfter(SECOND);

    assertThat(room.servers.log).containsExactly("restore gamma", "release alpha");
  }

  @ParameterizedTest
  @ValueSource(strings = {"receives nothing", "is gone", "is in maintenance", "has no record"})
  void doesNotReleaseWhileAStandbyCannotStream(String gamma) throws InterruptedException {
    room.seen = quiesced(7);
    switch (gamma) {
      case "receives nothing" -> room.seen.receivesNothing("gamma", 1000);
      case "is gone" -> room.seen.streams("gamma", 1000).refuses("gamma");
      case "is in maintenance" -> room.seen.cut("gamma", 1000).maintenance("gamma");
      default -> {
        room.seen.cut("gamma", 1000);
        room.records.lastUpstream = "";
      }
    }

    watchFor(60);

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void ignoresAnotherClustersServer() throws InterruptedException {
    room.seen = quiesced(7).stranger("gamma", 1000);

    watchFor(60);

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void requiresFreshEvidenceOfStreaming() throws InterruptedException {
    room.nanos = TestCluster.NOW;

    watchFor(60);

    assertThat(room.probed).contains(List.of("alpha", "beta", "gamma"));
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void doesNotReleaseInAnUnmonitoredCluster() throws InterruptedException {
    watchFor(59);
    room.onLook = () -> room.blind = true;

    considerAfter(SECOND);

    assertThat(room.blind).as("it was about to").isTrue();
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void retriesAFailedReleaseAfterOneSecond() throws InterruptedException {
    watchFor(59);
    room.advance(SECOND);
    for (int times = 0; times < 2; times++) {
      room.servers.log.clear();
      room.servers.failing.add("release alpha");
      supervisor.evaluate();
      room.servers.failing.clear();
      assertReleasedAfter(SECOND);
    }
  }

  private void assertReleasedAfterAMinute() throws InterruptedException {
    watchFor(59);
    assertReleasedAfter(SECOND);
  }

  private void assertReleasedAfter(Duration time) throws InterruptedException {
    considerAfter(time.minusNanos(1));
    assertThat(room.servers.log).as("1 ns too soon").isEmpty();
    considerAfter(Duration.ofNanos(1));
    assertThat(room.servers.log).containsExactly("release alpha");
  }

  private void watchFor(int seconds) throws InterruptedException {
    supervisor.evaluate();
    for (int second = 0; second < seconds; second++) {
      considerAfter(SECOND);
    }
  }

  private void considerAfter(Duration time) throws InterruptedException {
    room.advance(time);
    supervisor.evaluate();
  }
}
