package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

class PrimaryReconcilerTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final ClusterSupervisor supervisor = room.supervisor();

  @Test
  void publishesTheWritableNode() throws InterruptedException {
    room.seen.published(null);

    supervisor.evaluate();

    assertThat(room.records.log).containsExactly("adopt");
    DomainEvent told = room.events.getFirst();
    assertThat(told.type()).isEqualTo("cluster.primary_adopted");
    assertThat(told.actor().kind()).isEqualTo("rule");
    assertThat(told.payload()).containsEntry("term", 8L).containsEntry("node", "alpha");
    assertThat(told.incident()).isNull();
  }

  @Test
  void recordsAManualPromotionInTheIncident() throws InterruptedException {
    room.seen = TestCluster.dead().paused();
    supervisor.evaluate();

    room.seen = TestCluster.dead().writes("beta", 1100, 2);
    supervisor.evaluate();

    assertThat(room.records.log).containsExactly("adopt");
    assertThat(room.events.getLast().type()).isEqualTo("cluster.primary_adopted");
    assertThat(room.events.getLast().incident()).isEqualTo(room.events.getFirst().incident());
  }

  @Test
  void nonLeaderDoesNotPublish() throws InterruptedException {
    room.seen.published(null);
    room.records.own = 2;

    supervisor.evaluate();

    assertThat(room.events).isEmpty();
  }

  @Test
  void retriesAFailedPublication() throws InterruptedException {
    room.seen.published(null);
    room.records.down.add("adopt");
    supervisor.evaluate();
    room.records.down.clear();

    assertDoneAfter(Duration.ofSeconds(1), room.records.log, "adopt");
  }

  @Test
  void recordsAndProbesAFencedPrimary() throws InterruptedException {
    stray();

    supervisor.evaluate();

    assertThat(room.servers.log).containsExactly("fence alpha");
    DomainEvent told = room.events.getFirst();
    assertThat(told.type()).isEqualTo("cluster.stray_primary_fenced");
    assertThat(told.actor()).isEqualTo(Actor.rule("stray-primary"));
    assertThat(told.reason()).endsWith(": fenced, 1 sessions ended");
    assertThat(told.payload()).containsEntry("node", "alpha").containsEntry("sessions", 1);
    assertThat(room.probed).contains(List.of("alpha"));
  }

  @Test
  void retriesFencingWithBackoff() throws InterruptedException {
    stray();
    room.servers.failing.add("fence alpha");
    supervisor.evaluate();
    room.servers.failing.clear();
    assertDoneAfter(Duration.ofSeconds(1), room.servers.log, "fence alpha");

    room.servers.failing.add("fence alpha");
    supervisor.evaluate();
    room.servers.failing.clear();
    assertDoneAfter(Duration.ofSeconds(1), room.servers.log, "fence alpha");
  }

  @Test
  void retriesAFailedFenceIntentAfterOneSecond() throws InterruptedException {
    stray();
    for (int times = 0; times < 2; times++) {
      room.records.down.add("intend to fence alpha");
      supervisor.evaluate();
      room.records.down.clear();
      assertDoneAfter(Duration.ofSeconds(1), room.servers.log, "fence alpha");
    }
  }

  @Test
  void doesNotFenceWithAStaleIntent() throws InterruptedException {
    stray();
    room.records.afterRecord = () -> room.advance(Duration.ofSeconds(1));

    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void fencesWithAnIntentJustWithinTheLimit() throws InterruptedException {
    stray();
    room.records.afterRecord = () -> room.advance(Duration.ofSeconds(1).minusNanos(1));

    supervisor.evaluate();

    assertThat(room.servers.log).containsExactly("fence alpha");
  }

  /** Scenario 18: its leader slept, and took the writers away after the switchover was undone. */
  @Test
  void releasesALeftoverQuiesceInANewTerm() throws InterruptedException {
    quiesced();

    supervisor.evaluate();

    assertThat(room.records.log).containsExactly("adopt");
    assertThat(room.servers.log).containsExactly("release alpha");
    assertThat(room.eventTypes()).contains("cluster.primary_adopted");
    assertThat(room.probed).contains(List.of("alpha"));
  }

  /** It may promote a standby any moment. */
  @Test
  void doesNotReleaseAnotherInstallationsQuiesce() throws InterruptedException {
    quiesced();
    ClusterSupervisor holdsNothing = room.supervisor(new HoldsNothing());

    holdsNothing.evaluate();
    assertThat(room.records.log).isEmpty();
    assertThat(room.servers.log).isEmpty();

    room.records.undone.add(7L);
    holdsNothing.evaluate();
    assertThat(room.servers.log).containsExactly("release alpha");
  }

  @Test
  void doesNotReleaseWhenRecordsAreUnreadable() throws InterruptedException {
    quiesced();
    room.records.undone.add(7L);
    room.records.down.add("undone");

    room.supervisor(new HoldsNothing()).evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  private static final class HoldsNothing implements PreflightChecks {
    @Override
    public Readiness cached(ClusterId cluster) {
      return Readiness.CLEAR;
    }

    @Override
    public Readiness checkNow(ClusterObserved seen) {
      return Readiness.CLEAR;
    }

    @Override
    public boolean isOwnedHere(ClusterId cluster) {
      return false;
    }
  }

  @Test
  void skipsAnAlreadyReleasedPrimary() throws InterruptedException {
    quiesced();
    room.onLook = () -> room.seen = TestCluster.healthy();

    supervisor.evaluate();

    assertThat(room.records.log).isEmpty();
    assertThat(room.servers.log).isEmpty();
  }

  /** Clients are led by what was seen last. */
  @Test
  void probesThePrimaryAfterRelease() throws InterruptedException {
    quiesced();
    room.servers.onCall = _ -> room.probed.clear();

    supervisor.evaluate();

    assertThat(room.probed).containsExactly(List.of("alpha"));
  }

  @Test
  void doesNotReleaseAfterLosingTheLease() throws InterruptedException {
    quiesced();
    room.onLook = () -> room.records.leads = 2;

    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void retriesAFailedRelease() throws InterruptedException {
    quiesced();
    room.servers.failing.add("release alpha");
    supervisor.evaluate();
    room.servers.failing.clear();
    assertDoneAfter(Duration.ofSeconds(1), room.servers.log, "release alpha");

    room.servers.failing.add("release alpha");
    supervisor.evaluate();
    room.servers.failing.clear();
    assertDoneAfter(Duration.ofSeconds(1), room.servers.log, "release alpha");
  }

  @Test
  void doesNotReleaseDuringASwitchover() throws InterruptedException {
    quiesced();
    SnapshotFactory snapshotFactory = room.situation();
    snapshotFactory.failoverBegan(room.seen.cluster().id());

    room.supervisor(snapshotFactory).evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void doesNotReleaseWhenTheRecordIsRejected() throws InterruptedException {
    quiesced();
    room.records.down.add("adopt");

    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
    room.records.down.clear();
    assertDoneAfter(Duration.ofSeconds(1), room.servers.log, "release alpha");
  }

  @Test
  void doesNotReleaseWhenPausedOrInMaintenance() throws InterruptedException {
    quiesced();
    room.seen.paused();
    supervisor.evaluate();
    quiesced();
    room.seen.maintenance("alpha");
    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void doesNotReleaseAManuallyReadOnlyPrimary() throws InterruptedException {
    room.servers.down.clear();
    room.seen = TestCluster.healthy().readOnly("alpha", 1000, 1);

    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  private void quiesced() {
    room.servers.down.clear();
    String nobody = FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7);
    room.seen = TestCluster.healthy().synchronous(nobody).readOnly("alpha", 1000, 1);
  }

  private void stray() {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta");
    room.servers.down.clear();
  }

  private void assertDoneAfter(Duration pause, List<String> log, String what)
      throws InterruptedException {
    log.clear();
    room.advance(pause.minusNanos(1));
    supervisor.evaluate();
    assertThat(log).as("1 ns before %s", pause).isEmpty();
    room.advance(Duration.ofNanos(1));
    supervisor.evaluate();
    assertThat(log).as("after %s", pause).containsExactly(what);
  }
}
