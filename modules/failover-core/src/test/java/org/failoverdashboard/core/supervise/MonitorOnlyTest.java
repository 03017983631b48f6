package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.plan.FailoverLogException;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.RejoinCoordinator;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

/** Tests a monitor-only cluster, whose servers another manager controls. */
class MonitorOnlyTest implements PreflightChecks {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private Readiness lately = Readiness.CLEAR;
  private Readiness before = watchedOnly();

  @Override
  public Readiness cached(ClusterId cluster) {
    return lately;
  }

  @Override
  public Readiness recent(ClusterObserved seen) {
    return before;
  }

  @Override
  public void invalidate(ClusterId cluster) {
    before = watchedOnly();
  }

  @Override
  public Readiness checkNow(ClusterObserved seen) {
    return watchedOnly();
  }

  private static Readiness watchedOnly() {
    return new Readiness(Instant.EPOCH, 0, "alpha", true, List.of());
  }

  private ClusterSupervisor supervisor() {
    return room.supervisor(this);
  }

  @Test
  void doesNotFailOver() throws InterruptedException {
    room.seen = TestCluster.dead();

    supervisor().evaluate();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).isEmpty();
  }

  /** What was found before may be a minute old: the standbys tell as soon as they are asked. */
  @Test
  void stopsAfterDetectingANewManager() throws InterruptedException {
    room.seen = TestCluster.dead();
    room.servers.manager = "Patroni";
    before = Readiness.CLEAR;
    ClusterSupervisor supervisor = supervisor();

    supervisor.evaluate();
    room.advance(Duration.ofMinutes(1));
    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).containsOnlyOnce("claim", "abandoned");
  }

  /** Whoever began lost its control database for long, and another installation took over. */
  @Test
  void endsAnEarlierFailoverWithoutChanges() throws InterruptedException {
    room.records.progress = new FailoverProgress(room.seen.node("beta").id(), true, Map.of());
    ClusterSupervisor supervisor = supervisor();
    supervisor.resume(room.claim());

    supervisor.evaluate();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).containsExactly("abandoned");
  }

  @Test
  void doesNotReattachStandbys() throws InterruptedException {
    room.seen = TestCluster.healthy().refusesForLong("alpha").cut("beta", 1000).cut("gamma", 1000);

    supervisor().evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void makesMonitoringReadOnly() throws InterruptedException {
    supervisor().evaluate();
    assertThat(room.leftAlone).isFalse();

    lately = watchedOnly();
    supervisor().evaluate();

    assertThat(room.leftAlone).isTrue();
  }

  @Test
  void doesNotFenceAFormerPrimary() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta");

    supervisor().evaluate();

    assertThat(room.servers.log).isEmpty();
  }

  /** As Patroni promotes one that lacks a little; a person has to settle it where nobody does. */
  @Test
  void publishesAnExternalPromotionDespiteDataLoss() throws InterruptedException {
    room.seen =
        new TestCluster()
            .without("gamma")
            .writes("alpha", 1000)
            .streams("beta", 900)
            .refuses("alpha")
            .receivesNothing("beta", 900)
            .writes("beta", 910, 2)
            .history("alpha", 1, "")
            .history("beta", 2, "1\t0/384\tno recovery target specified");
    room.supervisor().evaluate();
    assertThat(room.records.log).doesNotContain("adopt");

    supervisor().evaluate();

    assertThat(room.records.log).contains("adopt");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void adoptsWithoutFencing() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("gamma", 1100, 2);
    ClusterSupervisor supervisor = supervisor();
    supervisor.submit(room.order(PendingOperation.Kind.ADOPT, "gamma", "it is"));

    supervisor.evaluate();

    assertThat(room.records.log).contains("adopt");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void doesNotRejoinAFormerPrimary() throws FailoverLogException {
    room.seen =
        TestCluster.healthy().writes("beta", 1100, 2).readOnly("alpha", 1000, 1).published("beta");
    room.leftOver(new UUID(0, 8), room.seen.node("alpha").id(), false, false);
    List<String> begun = new ArrayList<>();
    RejoinAction rejoinAction = (request, _) -> begun.add(request.node().name());
    lately = watchedOnly();
    RejoinCoordinator rejoinCoordinator =
        new RejoinCoordinator(
            room.records,
            room,
            room.records,
            room.situation(),
            this,
            Optional.of(rejoinAction),
            room.emitter(),
            room);

    rejoinCoordinator.reconcile();
    room.advance(Duration.ofMinutes(1));
    rejoinCoordinator.reconcile();

    assertThat(begun).isEmpty();
  }
}
