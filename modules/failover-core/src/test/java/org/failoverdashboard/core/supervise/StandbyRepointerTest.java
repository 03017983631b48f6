package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.core.TestCluster.failedOver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.ParallelExecutor;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.operations.ManagerClient;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.monitoring.api.observations.ClusterObservations;
import org.failoverdashboard.regions.api.inventory.Node;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests repointing. {@code gamma} was unavailable when {@code beta} was promoted to timeline 2. */
class StandbyRepointerTest {
  private final SupervisorFixture fixture =
      new SupervisorFixture(failedOver().receivesNothing("gamma", 900));
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final StandbyRepointer standbyRepointer =
      new StandbyRepointer(fixture.supervisorContext(), snapshotFactory);

  @Test
  void repointsADisconnectedStandby() {
    reconcileAfterDelay();

    assertThat(fixture.repository.log).containsExactly("intend to point gamma");
    assertThat(fixture.servers.log).containsExactly("follow gamma");
    assertThat(fixture.servers.lastConninfo).isEqualTo("host=alpha");
    assertThat(fixture.eventTypes()).containsExactly("node.follows_again");
    assertThat(fixture.events.getFirst().payload()).containsEntry("node", "gamma");
  }

  @Test
  void waitsBrieflyBeforeRepointing() {
    assertThat(reconcile()).isTrue();
    reconcileAfter(Duration.ofMillis(300).minusNanos(1));
    assertThat(fixture.servers.log).isEmpty();

    fixture.testCluster = failedOver().streams("gamma", 2000, 2, "beta");
    assertThat(reconcile()).isFalse();
    fixture.advance(Duration.ofHours(1));
    fixture.testCluster = failedOver().receivesNothing("gamma", 900);
    reconcile();
    assertThat(fixture.servers.log).as("its time begins anew").isEmpty();
  }

  /** On a busy host it may take longer to connect; a slot may be missing as well. */
  @Test
  void delaysRepointingLongerForCorrectUpstreamThanForWrongOne() {
    fixture.servers.upstreams.put("gamma", "host=beta");
    reconcileAfterDelay();
    assertThat(fixture.servers.log).isEmpty();

    reconcileAfter(Duration.ofSeconds(5));
    assertThat(fixture.servers.log).containsExactly("follow gamma");
  }

  /** An interrupted failover leaves it so; what it streamed by was recorded before. */
  @Test
  void usesTheStoredUpstreamForADetachedStandby() {
    fixture.servers.upstreams.put("gamma", "");
    fixture.repository.lastUpstream = "host=alpha user=replicator";

    reconcileAfterDelay();

    assertThat(fixture.servers.lastConninfo).isEqualTo("host=alpha user=replicator");
  }

  @Test
  void ignoresAnotherClustersServer() {
    fixture.servers.database = "another";

    reconcileAfterDelay();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).isEmpty();
  }

  /** Its server has to be made anew, and that is the {@link RejoinCoordinator}'s. */
  @Test
  void leavesADivergedStandbyToTheRejoinCommand() {
    fixture.testCluster = failedOver().receivesNothing("gamma", 1001).readOnly("alpha", 1001, 1);

    reconcileAfterDelay();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.events).isEmpty();
  }

  @Test
  void doesNotRepointAStandbyThatMissedAFailoverWithoutANewTimeline() {
    fixture.testCluster =
        TestCluster.healthy()
            .withPrimary("beta")
            .writes("beta", 2000, 1)
            .refuses("alpha")
            .receivesNothing("gamma", 1500);
    fixture.servers.upstreams.put("gamma", "");
    fixture.repository.replacedPrimaries.put(1, Set.of(fixture.testCluster.node("alpha").id()));
    fixture.repository.missedReplacementNodes.add(fixture.testCluster.node("gamma").id());

    reconcileAfterDelay();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(fixture.events.getFirst().reason()).contains("former primary wrote on timeline 1");
  }

  /** The standby was unavailable or skipped, and had more WAL than the promoted node. */
  @Test
  void reportsAStandbyThatMayHoldUniqueRows() {
    fixture.testCluster = failedOver().receivesNothing("gamma", 1001);
    fixture.servers.upstreams.put("gamma", "host=alpha,beta,gamma");

    reconcileAfterDelay();
    reconcileAfter(Duration.ofSeconds(5));

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(fixture.events.getFirst().reason())
        .contains("It may hold acknowledged rows that beta lacks", "on host gamma");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void namesTheRewindCommandUnlessAFailoverExplainsTheDivergence(boolean explained) {
    fixture.testCluster = failedOver().receivesNothing("gamma", 1001);
    fixture.rejoinAction = Optional.of(SupervisorFixture.savingWal((_, _) -> {}));
    fixture.repository.replacedPrimaries.put(
        explained ? 1 : 7, Set.of(fixture.testCluster.node("alpha").id()));
    StandbyRepointer repointer = new StandbyRepointer(fixture.supervisorContext(), snapshotFactory);

    repointer.reconcile(fixture.testCluster.observations(), 1);
    fixture.advance(Duration.ofSeconds(1));
    repointer.reconcile(fixture.testCluster.observations(), 1);

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.events)
        .hasSize(explained ? 0 : 1)
        .allMatch(it -> it.reason().endsWith("failover rebuild orders gamma --rewind"));
  }

  @Test
  void reportsManualStepsOnceWhenRepointingIsUnsafe() {
    fixture.testCluster = failedOver().receivesNothing("gamma", 900, 3);

    reconcileAfterDelay();
    reconcileAfter(Duration.ofHours(1));

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.eventTypes()).containsExactly("node.rejoin_needed");
    assertThat(fixture.events.getFirst().reason()).contains("on host gamma", "pg_rewind");
  }

  /** Alpha may refuse it, or lack the WAL that it needs. */
  @Test
  void repointsStrandedCascadingStandbyAfterGracePeriod() {
    fixture.testCluster =
        failedOver().streams("alpha", 2000, 2, "beta").receivesNothing("gamma", 900);

    reconcileAfterDelay();
    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).isEmpty();

    reconcileAfter(Duration.ofSeconds(5));
    assertThat(fixture.servers.log).containsExactly("follow gamma");
  }

  /** An operator set up the cascade, and another tool maintains it. */
  @Test
  void doesNotRepointCascadingStandbyOnCurrentTimeline() {
    fixture.testCluster =
        failedOver().streams("alpha", 2000, 2, "beta").receivesNothing("gamma", 2000, 2);

    reconcileAfterDelay();
    reconcileAfter(Duration.ofHours(1));

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.repository.log).isEmpty();
  }

  /** Gamma followed alpha, was unavailable when beta was promoted, and streams from alpha again. */
  @Test
  void repointsAStandbyThatFollowsTheFormerPrimary() {
    fixture.testCluster = cascadingCluster();
    fixture.repository.missedReplacementNodes.add(fixture.testCluster.node("gamma").id());

    reconcileAfterDelay();

    assertThat(fixture.repository.log).containsExactly("intend to point gamma");
    assertThat(fixture.servers.log).containsExactly("follow gamma");
    assertThat(fixture.eventTypes()).containsExactly("node.follows_again");
    assertThat(fixture.events.getFirst().reason())
        .isEqualTo(
            "gamma still streamed from alpha after a failover or switchover, and was repointed to beta");
  }

  @Test
  void retriesAFailedCascadeRepoint() {
    fixture.testCluster = cascadingCluster();
    fixture.repository.missedReplacementNodes.add(fixture.testCluster.node("gamma").id());
    fixture.servers.failingCalls.add("follow gamma");
    reconcileAfterDelay();
    fixture.servers.failingCalls.clear();

    reconcileAfter(Duration.ofSeconds(5));

    assertThat(fixture.servers.log).containsExactly("follow gamma");
  }

  @Test
  void checksAnIntentionalCascadeOncePerTerm() {
    fixture.testCluster = cascadingCluster();
    assertThat(reconcile()).isTrue();
    reconcileAfter(Duration.ofSeconds(2));

    assertThat(reconcile()).isFalse();
    reconcileAfter(Duration.ofHours(1));

    assertThat(fixture.repository.queriedNodes)
        .containsOnlyOnce(fixture.testCluster.node("gamma").id());
    assertThat(fixture.repository.log).isEmpty();
    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.events).isEmpty();
  }

  /** An operator repointed gamma to beta, which shows only in its replication connection. */
  @Test
  void keepsCascadingReplicationSetUpAfterFollowingNewPrimary() {
    NodeId gamma = fixture.testCluster.node("gamma").id();
    fixture.repository.missedReplacementNodes.add(gamma);
    fixture.testCluster =
        failedOver().streams("alpha", 2000, 2, "beta").streams("gamma", 2000, 2, "beta");

    assertThat(reconcile()).isFalse();
    assertThat(fixture.repository.log).containsExactly("confirm gamma");
    reconcile();
    assertThat(fixture.repository.queriedNodes).containsOnlyOnce(gamma);
    fixture.testCluster = cascadingCluster();
    reconcileAfterDelay();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.events).isEmpty();
  }

  private static TestCluster cascadingCluster() {
    return failedOver()
        .streams("alpha", 2000, 2, "beta")
        .streams("gamma", 2000, 2, "alpha")
        .withHistory("gamma", 2, "1\t0/3E8\t");
  }

  @Test
  void skipsANodeThatIsBeingRebuilt() {
    snapshotFactory.tryStartRejoin(
        fixture.testCluster.cluster().id(), fixture.testCluster.node("gamma").id());

    reconcileAfterDelay();

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void doesNotRepointStandbyWithoutLeadershipOrRecordedIntent() {
    fixture.repository.ownToken = 2;
    reconcileAfterDelay();
    fixture.repository.ownToken = 1;
    fixture.repository.failingCalls.add("ambiguous timelines");
    reconcileAfterDelay();

    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.events).isEmpty();
  }

  /** The intent was recorded under the lease, which may be another's by now. */
  @Test
  void doesNotRepointStandbyWhenIntentIsStale() {
    fixture.repository.afterRecord =
        () -> fixture.advance(fixture.supervisorContext().timeouts().intent());

    reconcileAfterDelay();

    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void reportsRepointFailureOnceAndBacksOff() {
    fixture.servers.failingCalls.add("follow gamma");
    reconcileAfterDelay();
    for (int seconds : new int[] {5, 10, 20}) {
      reconcileAfter(Duration.ofSeconds(seconds));
    }

    assertThat(fixture.repository.log).hasSize(4);
    assertThat(fixture.eventTypes()).containsExactly("node.follow_failed");
    assertThat(fixture.events.getFirst().reason()).contains("gamma does not do it");
    assertThat(fixture.events.getFirst().reason())
        .endsWith("the PostgreSQL log on gamma for the cause");
  }

  @Test
  void waitsFiveSecondsBeforeRetryingRepoint() {
    fixture.servers.failingCalls.add("follow gamma");
    reconcileAfterDelay();

    reconcileAfter(Duration.ofSeconds(5).minusNanos(1));

    assertThat(fixture.repository.log).hasSize(1);
  }

  /** Its log says nothing until it has replayed that. */
  @Test
  void reportsWhatDelaysReplay() {
    fixture.testCluster =
        new TestCluster()
            .withPrimary("beta")
            .writes("beta", 2000)
            .streams("alpha", 2000, 1, "beta")
            .streamsDelayed("gamma", 2000);
    fixture.repository.missedReplacementNodes.add(fixture.testCluster.node("gamma").id());
    fixture.servers.failingCalls.add("follow gamma");

    reconcileAfterDelay();

    assertThat(fixture.events.getFirst().reason())
        .contains("it must replay its local WAL first: ", "recovery_min_apply_delay");
  }

  @Test
  void nonLeaderSchedulesNoRecheck() {
    fixture.repository.ownToken = 2;

    assertThat(reconcile()).isFalse();
  }

  @Test
  void skipsTheCascadeCheckForASingleStandby() {
    fixture.testCluster =
        new TestCluster().withoutNodes("gamma").writes("alpha", 1000).streams("beta", 1000);

    reconcile();

    assertThat(fixture.repository.queriedNodes).isEmpty();
  }

  @Test
  void doesNotRestartARunningRepoint() throws InterruptedException {
    Unending blockingExecutor = new Unending();
    StandbyRepointer slowRepointer =
        new StandbyRepointer(
            fixture.supervisorContext(blockingExecutor, fixture, ManagerClient.NONE),
            snapshotFactory);
    for (int hours = 0; hours < 3; hours++) {
      slowRepointer.reconcile(fixture.testCluster.observations(), fixture.repository.ownToken);
      fixture.advance(Duration.ofHours(1));
    }

    slowRepointer.cancel();
    slowRepointer.reconcile(fixture.testCluster.observations(), fixture.repository.ownToken);

    assertThat(blockingExecutor.log).containsExactly("begun", "stopped", "begun");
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
    ClusterObservations observations =
        TestCluster.leftDetached().detached("gamma", 1000).observations();
    fixture.repository.clusterChanged = true;
    assertThat(standbyRepointer.reattach(observations, fixture.repository.ownToken))
        .as("unrecorded")
        .isFalse();

    fixture.repository.clusterChanged = false;
    fixture.servers.failingCalls.add("restore gamma");
    assertThat(standbyRepointer.reattach(observations, fixture.repository.ownToken))
        .as("one of two")
        .isFalse();

    fixture.servers.failingCalls.clear();
    assertThat(standbyRepointer.reattach(observations, fixture.repository.ownToken)).isTrue();
  }

  private void reconcileAfter(Duration time) {
    fixture.advance(time);
    reconcile();
  }

  private void reconcileAfterDelay() {
    reconcile();
    reconcileAfter(Duration.ofSeconds(2));
  }

  private boolean reconcile() {
    return standbyRepointer.reconcile(
        fixture.testCluster.observations(), fixture.repository.ownToken);
  }
}
