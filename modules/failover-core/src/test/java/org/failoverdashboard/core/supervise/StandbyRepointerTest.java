package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.plan.StepTimeouts;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;

/** Tests repointing. {@code gamma} was unavailable when {@code beta} was promoted to timeline 2. */
class StandbyRepointerTest {
  private final SupervisorFixture room =
      new SupervisorFixture(failedOver().receivesNothing("gamma", 900));
  private final SnapshotFactory snapshotFactory = room.situation();
  private final StandbyRepointer standbyRepointer =
      new StandbyRepointer(room.means(), snapshotFactory);

  private static TestCluster failedOver() {
    return TestCluster.healthy()
        .published("beta")
        .writes("beta", 2000, 2)
        .history("beta", 2, "1\t0/3E8\t")
        .refuses("alpha")
        .history("gamma", 1, "");
  }

  @Test
  void repointsADisconnectedStandby() {
    tendFromTheStart();

    assertThat(room.records.log).containsExactly("intend to point gamma");
    assertThat(room.servers.log).containsExactly("follow gamma");
    assertThat(room.servers.followedBy).isEqualTo("host=alpha");
    assertThat(room.eventTypes()).containsExactly("node.follows_again");
    assertThat(room.events.getFirst().payload()).containsEntry("node", "gamma");
  }

  @Test
  void waitsBrieflyBeforeRepointing() {
    assertThat(tend()).isTrue();
    room.advance(Duration.ofMillis(300).minusNanos(1));
    tend();
    assertThat(room.servers.log).isEmpty();

    room.seen = failedOver().streams("gamma", 2000, 2, "beta");
    assertThat(tend()).isFalse();
    room.advance(Duration.ofHours(1));
    room.seen = failedOver().receivesNothing("gamma", 900);
    tend();
    assertThat(room.servers.log).as("its time begins anew").isEmpty();
  }

  /** On a busy host it may take longer to connect; a slot may be missing as well. */
  @Test
  void waitsLongerWhenTheUpstreamIsCorrect() {
    room.servers.upstreams.put("gamma", "host=beta");
    tendFromTheStart();
    assertThat(room.servers.log).isEmpty();

    room.advance(Duration.ofSeconds(5));
    tend();
    assertThat(room.servers.log).containsExactly("follow gamma");
  }

  /** An interrupted failover leaves it so; what it streamed by was recorded before. */
  @Test
  void usesTheStoredUpstreamForADetachedStandby() {
    room.servers.upstreams.put("gamma", "");
    room.records.lastUpstream = "host=alpha user=replicator";

    tendFromTheStart();

    assertThat(room.servers.followedBy).isEqualTo("host=alpha user=replicator");
  }

  @Test
  void ignoresAnotherClustersServer() {
    room.servers.database = "another";

    tendFromTheStart();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).isEmpty();
  }

  /** Its server has to be made anew, and that is the {@link RejoinCoordinator}'s. */
  @Test
  void leavesADivergedStandbyToTheRejoinCommand() {
    room.seen = failedOver().receivesNothing("gamma", 1001).readOnly("alpha", 1001, 1);

    tendFromTheStart();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.events).isEmpty();
  }

  /** It was away, or passed over, and had more than the one that was promoted. */
  @Test
  void reportsAStandbyThatMayHoldUniqueRows() {
    room.seen = failedOver().receivesNothing("gamma", 1001);
    room.servers.upstreams.put("gamma", "host=alpha,beta,gamma");

    tendFromTheStart();
    room.advance(Duration.ofSeconds(5));
    tend();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(room.events.getFirst().reason())
        .contains("It may hold acknowledged rows that beta lacks", "on host gamma");
  }

  @Test
  void reportsManualStepsOnceWhenRepointingIsUnsafe() {
    room.seen = failedOver().receivesNothing("gamma", 900, 3);

    tendFromTheStart();
    room.advance(Duration.ofHours(1));
    tend();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(room.events.getFirst().reason()).contains("on host gamma", "pg_rewind");
  }

  /** Alpha may refuse it, or lack the WAL that it needs. */
  @Test
  void repointsAStrandedCascadeAfterAGracePeriod() {
    room.seen = failedOver().streams("alpha", 2000, 2, "beta").receivesNothing("gamma", 900);

    tendFromTheStart();
    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).isEmpty();

    room.advance(Duration.ofSeconds(5));
    tend();
    assertThat(room.servers.log).containsExactly("follow gamma");
  }

  /** People made it one, and something else keeps it. */
  @Test
  void keepsACascadeOnTheCurrentTimeline() {
    room.seen = failedOver().streams("alpha", 2000, 2, "beta").receivesNothing("gamma", 2000, 2);

    tendFromTheStart();
    room.advance(Duration.ofHours(1));
    tend();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).isEmpty();
  }

  /** It followed alpha, was away when beta was promoted, and is fed by alpha again. */
  @Test
  void repointsAStandbyThatFollowsTheFormerPrimary() {
    room.seen = cascading();
    room.records.away.add(room.seen.node("gamma").id());

    tendFromTheStart();

    assertThat(room.records.log).containsExactly("intend to point gamma");
    assertThat(room.servers.log).containsExactly("follow gamma");
    assertThat(room.eventTypes()).containsExactly("node.follows_again");
    assertThat(room.events.getFirst().reason())
        .isEqualTo("gamma was unavailable when alpha was replaced, and was repointed to beta");
  }

  @Test
  void retriesAFailedCascadeRepoint() {
    room.seen = cascading();
    room.records.away.add(room.seen.node("gamma").id());
    room.servers.failing.add("follow gamma");
    tendFromTheStart();
    room.servers.failing.clear();

    room.advance(Duration.ofSeconds(5));
    tend();

    assertThat(room.servers.log).containsExactly("follow gamma");
  }

  @Test
  void checksAnIntentionalCascadeOncePerTerm() {
    room.seen = cascading();
    assertThat(tend()).isTrue();
    room.advance(Duration.ofSeconds(2));
    tend();

    assertThat(tend()).isFalse();
    room.advance(Duration.ofHours(1));
    tend();

    assertThat(room.records.askedOf).containsOnlyOnce(room.seen.node("gamma").id());
    assertThat(room.records.log).isEmpty();
    assertThat(room.servers.log).isEmpty();
    assertThat(room.events).isEmpty();
  }

  /** People turned gamma to beta themselves, which only its stream tells. */
  @Test
  void keepsACascadeCreatedAfterFollowingTheNewPrimary() {
    NodeId gamma = room.seen.node("gamma").id();
    room.records.away.add(gamma);
    room.seen = failedOver().streams("alpha", 2000, 2, "beta").streams("gamma", 2000, 2, "beta");

    assertThat(tend()).isFalse();
    assertThat(room.records.log).containsExactly("confirm gamma");
    tend();
    room.seen = cascading();
    tendFromTheStart();

    assertThat(room.records.askedOf).containsOnlyOnce(gamma);
    assertThat(room.servers.log).isEmpty();
    assertThat(room.events).isEmpty();
  }

  private static TestCluster cascading() {
    return failedOver()
        .streams("alpha", 2000, 2, "beta")
        .streams("gamma", 2000, 2, "alpha")
        .history("gamma", 2, "1\t0/3E8\t");
  }

  @Test
  void skipsANodeThatIsBeingRebuilt() {
    snapshotFactory.tryStartRejoin(room.seen.cluster().id(), room.seen.node("gamma").id());

    tendFromTheStart();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void doesNotRepointWithoutLeadershipOrAnIntent() {
    room.records.own = 2;
    tendFromTheStart();
    room.records.own = 1;
    room.records.down.add("ambiguous timelines");
    tendFromTheStart();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.events).isEmpty();
  }

  /** The intent was recorded under the lease, which may be another's by now. */
  @Test
  void doesNotRepointWithAStaleIntent() {
    room.records.afterRecord = () -> room.advance(room.means().timeouts().intent());

    tendFromTheStart();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void reportsAFailureOnceAndBacksOff() {
    room.servers.failing.add("follow gamma");
    tendFromTheStart();
    for (int seconds : new int[] {5, 10, 20}) {
      room.advance(Duration.ofSeconds(seconds));
      tend();
    }

    assertThat(room.records.log).hasSize(4);
    assertThat(room.eventTypes()).containsExactly("node.follow_failed");
    assertThat(room.events.getFirst().reason()).contains("gamma does not do it");
    assertThat(room.events.getFirst().reason())
        .endsWith("the PostgreSQL log on gamma for the cause");
  }

  @Test
  void waitsFiveSecondsBeforeRetrying() {
    room.servers.failing.add("follow gamma");
    tendFromTheStart();

    room.advance(Duration.ofSeconds(5).minusNanos(1));
    tend();

    assertThat(room.records.log).hasSize(1);
  }

  /** Its log says nothing until it has replayed that. */
  @Test
  void reportsWhatDelaysReplay() {
    room.seen =
        new TestCluster()
            .published("beta")
            .writes("beta", 2000)
            .streams("alpha", 2000, 1, "beta")
            .streamsDelayed("gamma", 2000);
    room.records.away.add(room.seen.node("gamma").id());
    room.servers.failing.add("follow gamma");

    tendFromTheStart();

    assertThat(room.events.getFirst().reason())
        .contains("it must replay its local WAL first: ", "recovery_min_apply_delay");
  }

  @Test
  void nonLeaderSchedulesNoRecheck() {
    room.records.own = 2;

    assertThat(tend()).isFalse();
  }

  @Test
  void skipsTheCascadeCheckForASingleStandby() {
    room.seen = new TestCluster().without("gamma").writes("alpha", 1000).streams("beta", 1000);

    tend();

    assertThat(room.records.askedOf).isEmpty();
  }

  @Test
  void doesNotRestartARunningRepoint() throws InterruptedException {
    Unending work = new Unending();
    StandbyRepointer slow =
        new StandbyRepointer(
            new SupervisorContext(
                room,
                room.records,
                room.records,
                room.servers,
                work,
                room.emitter(),
                room,
                StepTimeouts.DEFAULT),
            snapshotFactory);
    for (int hours = 0; hours < 3; hours++) {
      slow.reconcile(room.seen.observations(), room.records.own);
      room.advance(Duration.ofHours(1));
    }

    slow.cancel();
    slow.reconcile(room.seen.observations(), room.records.own);

    assertThat(work.log).containsExactly("begun", "stopped", "begun");
  }

  private static final class Unending implements ParallelExecutor {
    private final List<String> log = new ArrayList<>();

    @Override
    public <T> Pending<T> begin(Collection<Node> nodes, Task<T> task) {
      log.add("begun");
      return new Pending<>() {
        @Override
        public Map<Node, T> await() {
          throw new AssertionError("it would never return");
        }

        @Override
        public void cancel() {
          log.add("stopped");
        }
      };
    }
  }

  @Test
  void reattachSucceedsOnlyWhenAllStandbysHaveAnUpstream() {
    ClusterObservations cut = TestCluster.leftCut().cut("gamma", 1000).observations();
    room.records.changed = true;
    assertThat(standbyRepointer.reattach(cut, room.records.own)).as("unrecorded").isFalse();

    room.records.changed = false;
    room.servers.failing.add("restore gamma");
    assertThat(standbyRepointer.reattach(cut, room.records.own)).as("one of two").isFalse();

    room.servers.failing.clear();
    assertThat(standbyRepointer.reattach(cut, room.records.own)).isTrue();
  }

  private void tendFromTheStart() {
    tend();
    room.advance(Duration.ofSeconds(2));
    tend();
  }

  private boolean tend() {
    return standbyRepointer.reconcile(room.seen.observations(), room.records.own);
  }
}
