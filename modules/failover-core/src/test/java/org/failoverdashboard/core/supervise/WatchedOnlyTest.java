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
import org.failoverdashboard.core.plan.LedgerException;
import org.failoverdashboard.core.plan.Progress;
import org.failoverdashboard.core.supervise.orders.PlacedOrder;
import org.failoverdashboard.core.supervise.rejoin.RejoinAction;
import org.failoverdashboard.core.supervise.rejoin.Rejoiner;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

/** Tests a monitor-only cluster, whose servers another manager controls. */
class WatchedOnlyTest implements Preflight {
  private final FakeRoom room = new FakeRoom(TestCluster.healthy());
  private Readiness lately = Readiness.CLEAR;
  private Readiness before = watchedOnly();

  @Override
  public Readiness lately(ClusterId cluster) {
    return lately;
  }

  @Override
  public Readiness before(ClusterObserved seen) {
    return before;
  }

  @Override
  public void forget(ClusterId cluster) {
    before = watchedOnly();
  }

  @Override
  public Readiness now(ClusterObserved seen) {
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

    supervisor().consider();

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

    supervisor.consider();
    room.passes(Duration.ofMinutes(1));
    supervisor.consider();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).containsOnlyOnce("claim", "abandoned");
  }

  /** Whoever began lost its control database for long, and another installation took over. */
  @Test
  void endsAnEarlierFailoverWithoutChanges() throws InterruptedException {
    room.records.progress = new Progress(room.seen.node("beta").id(), true, Map.of());
    ClusterSupervisor supervisor = supervisor();
    supervisor.carryOn(room.claim());

    supervisor.consider();

    assertThat(room.servers.log).isEmpty();
    assertThat(room.records.log).containsExactly("abandoned");
  }

  @Test
  void doesNotReattachStandbys() throws InterruptedException {
    room.seen = TestCluster.healthy().refusesForLong("alpha").cut("beta", 1000).cut("gamma", 1000);

    supervisor().consider();

    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void makesMonitoringReadOnly() throws InterruptedException {
    supervisor().consider();
    assertThat(room.leftAlone).isFalse();

    lately = watchedOnly();
    supervisor().consider();

    assertThat(room.leftAlone).isTrue();
  }

  @Test
  void doesNotFenceAFormerPrimary() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("beta", 1100, 2).published("beta");

    supervisor().consider();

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
    room.supervisor().consider();
    assertThat(room.records.log).doesNotContain("adopt");

    supervisor().consider();

    assertThat(room.records.log).contains("adopt");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void adoptsWithoutFencing() throws InterruptedException {
    room.seen = TestCluster.healthy().writes("gamma", 1100, 2);
    ClusterSupervisor supervisor = supervisor();
    supervisor.carryOut(room.order(PlacedOrder.Kind.ADOPT, "gamma", "it is"));

    supervisor.consider();

    assertThat(room.records.log).contains("adopt");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void doesNotRejoinAFormerPrimary() throws LedgerException {
    room.seen =
        TestCluster.healthy().writes("beta", 1100, 2).readOnly("alpha", 1000, 1).published("beta");
    room.leftOver(new UUID(0, 8), room.seen.node("alpha").id(), false, false);
    List<String> begun = new ArrayList<>();
    RejoinAction rejoinAction = (cluster, node, primary, as, ended) -> begun.add(node.name());
    lately = watchedOnly();
    Rejoiner rejoiner =
        new Rejoiner(
            room.records,
            room,
            room.records,
            room.situation(),
            this,
            Optional.of(rejoinAction),
            room.emitter(),
            room);

    rejoiner.tend();
    room.passes(Duration.ofMinutes(1));
    rejoiner.tend();

    assertThat(begun).isEmpty();
  }
}
