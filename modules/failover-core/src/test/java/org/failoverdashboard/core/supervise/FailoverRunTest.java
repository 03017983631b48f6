package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the supervisor's state after each way that a failover or switchover can end. */
class FailoverRunTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.dead());
  private final SnapshotFactory snapshotFactory = room.situation();
  private final ClusterSupervisor supervisor = room.supervisor(snapshotFactory);

  @Test
  void doesNotResumeItsOwnRunningFailover() throws InterruptedException {
    List<Boolean> offered = new ArrayList<>();
    room.servers.onCall =
        what -> {
          offered.add(supervisor.resume(Objects.requireNonNull(room.records.claimed)));
          assertThat(running()).isTrue();
        };

    supervisor.evaluate();

    assertThat(offered).isNotEmpty().containsOnly(false);
    assertThat(running()).isFalse();
  }

  /** The first reading may have begun before the end was recorded. */
  @ParameterizedTest
  @ValueSource(strings = {"completed", "abandoned", "switchover"})
  void resumesOnTheSecondReadWhenTheEndWasLost(String how) throws InterruptedException {
    switch (how) {
      case "abandoned" -> room.servers.onCall = what -> room.seen.paused();
      case "switchover" -> orderSwitchover();
      default -> {}
    }
    supervisor.evaluate();
    assertThat(running()).isFalse();
    FailoverClaim ended = Objects.requireNonNull(room.records.claimed);

    assertThat(supervisor.resume(ended)).isFalse();
    assertThat(supervisor.resume(ended)).isTrue();
  }

  /** Both hold every commit; a command may have made another server of beta a moment later. */
  @Test
  void skipsANodeThatIsBeingRebuilt() throws InterruptedException {
    snapshotFactory.tryStartRejoin(room.seen.cluster().id(), room.seen.node("beta").id());

    supervisor.evaluate();

    assertThat(room.servers.log).noneMatch(what -> what.endsWith(" beta"));
  }

  /** What still runs then only waits, as for a stream that a missing slot keeps from beginning. */
  @Test
  void includesARebuiltStandbyWhileItsCommandStillRuns() throws InterruptedException {
    long now = room.nanos;
    room.nanos = now - Duration.ofMinutes(2).toNanos();
    snapshotFactory.tryStartRejoin(room.seen.cluster().id(), room.seen.node("beta").id());
    room.nanos = now;

    supervisor.evaluate();

    assertThat(room.servers.log).contains("cut beta");
  }

  @Test
  void completedFailoverStartsTheCoolDown() throws InterruptedException {
    supervisor.evaluate();
    room.advance(Duration.ofSeconds(3));

    assertThat(snapshotFactory.localSnapshot(room.observed()).circumstances().sinceLastFailover())
        .isEqualTo(Duration.ofSeconds(3));
  }

  @Test
  void abandonedFailoverIsRecordedAndBacksOff() throws InterruptedException {
    room.servers.onCall = what -> room.seen.paused();
    supervisor.evaluate();
    assertThat(room.records.log).contains("abandoned");
    assertThat(room.eventTypes()).endsWith("incident.blocked");
    assertThat(room.records.open).hasSize(1);
    assertThat(running()).isFalse();

    room.servers.onCall = what -> {};
    room.seen = TestCluster.dead();
    assertTriedAgainAfter(Duration.ofSeconds(5));
  }

  @Test
  void suspendedFailoverIsRecordedAndResumable() throws InterruptedException {
    room.records.down.add("intend [CUT]");

    supervisor.evaluate();

    DomainEvent blocked = room.events.getLast();
    assertThat(blocked.payload()).containsEntry("rule", "suspended");
    assertThat(running()).as("until it is carried on").isTrue();
    room.records.down.clear();
    assertThat(supervisor.resume(Objects.requireNonNull(room.records.claimed))).isTrue();
    supervisor.evaluate();
    assertThat(room.records.log).as("too soon").doesNotContain("completed");
    room.advance(Duration.ofSeconds(1));
    supervisor.evaluate();
    assertThat(room.records.log).contains("completed");
    assertThat(room.events.stream().filter(event -> event.type().equals("incident.suspected")))
        .as("by the same incident")
        .hasSize(1);
    assertThat(room.events).extracting(DomainEvent::incident).containsOnly(blocked.incident());
    assertThat(told("incident.writable").payload().get("rto_ms"))
        .as("since the primary was lost")
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isGreaterThan(60_000.0);
  }

  @Test
  void completedFailoverResetsTheBackoff() throws InterruptedException {
    room.records.down.add("intend [CUT]");
    supervisor.evaluate();
    room.records.down.clear();
    room.advance(Duration.ofSeconds(1));
    supervisor.resume(Objects.requireNonNull(room.records.claimed));
    supervisor.evaluate();
    assertThat(room.records.log).contains("completed");

    room.advance(Duration.ofMinutes(2));
    supervisor.failed();

    assertTriedAgainAfter(Duration.ofSeconds(1));
  }

  @Test
  void failoverIsResumableAfterAnError() {
    room.servers.onCall =
        what -> {
          throw new IllegalStateException("a mistake");
        };
    assertThatThrownBy(supervisor::evaluate).hasMessage("a mistake");

    supervisor.failed();

    assertThat(supervisor.resume(Objects.requireNonNull(room.records.claimed))).isTrue();
  }

  @Test
  void failedClaimIsRecordedAndRetried() throws InterruptedException {
    room.records.down.add("claim");
    supervisor.evaluate();
    assertThat(room.events.getLast().payload()).containsEntry("rule", "no-claim");
    assertThat(room.records.open).hasSize(1);

    room.records.down.clear();
    assertTriedAgainAfter(Duration.ofSeconds(1));
  }

  @Test
  void backsOffAfterAnError() throws InterruptedException {
    supervisor.failed();

    assertTriedAgainAfter(Duration.ofSeconds(1));
  }

  @Test
  void switchoverStartsNoCoolDown() throws InterruptedException {
    orderSwitchover();

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(room.records.log).contains("completed");
    assertThat(running()).isFalse();
    assertThat(snapshotFactory.localSnapshot(room.observed()).circumstances().sinceLastFailover())
        .isNull();
  }

  @Test
  void doesNotResumeItsOwnRunningSwitchover() throws InterruptedException {
    orderSwitchover();
    List<Boolean> offered = new ArrayList<>();
    room.servers.onCall =
        what -> offered.add(supervisor.resume(Objects.requireNonNull(room.records.claimed)));

    supervisor.evaluate();

    assertThat(offered).isNotEmpty().containsOnly(false);
  }

  @Test
  void failureAfterASwitchoverOpensANewIncident() throws InterruptedException {
    orderSwitchover();
    supervisor.evaluate();
    DomainEvent ordered = told("incident.ordered");

    room.seen = TestCluster.dead().paused();
    supervisor.evaluate();

    assertThat(told("incident.suspected").incident()).isNotEqualTo(ordered.incident());
  }

  @Test
  void switchoverRecordsItsOutage() throws InterruptedException {
    orderSwitchover();
    room.records.afterRecord = () -> room.advance(Duration.ofMillis(10));
    room.servers.onCall =
        what -> room.advance(Duration.ofMillis(what.equals("quiesce alpha") ? 100 : 0));

    supervisor.evaluate();

    DomainEvent told = told("incident.ordered");
    assertThat(told.actor()).isEqualTo(Actor.person("admin"));
    assertThat(told.stream()).isEqualTo("cluster:orders");
    assertThat(told.payload())
        .containsEntry("kind", "SWITCHOVER")
        .containsEntry("primary", "alpha")
        .containsEntry("target", "gamma")
        .containsEntry("term", 8L);
    DomainEvent writable = told("incident.writable");
    assertThat(writable.payload().get("rto_ms"))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isCloseTo(210.0, within(0.5));
    assertThat(writable.payload().get("elapsed_ms"))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isCloseTo(230.0, within(0.5));
  }

  @Test
  void suspendedSwitchoverIsRecordedAndResumable() throws InterruptedException {
    orderSwitchover();
    room.records.down.add("intend [QUIESCE, RESTORE, RELEASE]");

    supervisor.evaluate();

    assertThat(room.events.getLast().payload()).containsEntry("rule", "suspended");
    room.records.down.clear();
    assertThat(supervisor.resume(Objects.requireNonNull(room.records.claimed))).isTrue();
    supervisor.evaluate();
    assertThat(room.records.log).as("too soon").doesNotContain("abandoned");
    room.advance(Duration.ofSeconds(1));
    supervisor.evaluate();
    assertThat(room.records.log).contains("abandoned");
  }

  private void orderSwitchover() {
    room.seen = TestCluster.healthy();
    room.servers.down.clear();
    supervisor.submit(room.order(PendingOperation.Kind.SWITCHOVER, "gamma", "because"));
  }

  private void assertTriedAgainAfter(Duration pause) throws InterruptedException {
    room.records.log.clear();
    room.advance(pause.minusNanos(1));
    supervisor.evaluate();
    assertThat(room.records.log).as("1 ns before %s", pause).isEmpty();
    room.advance(Duration.ofNanos(1));
    supervisor.evaluate();
    assertThat(room.records.log).as("after %s", pause).startsWith("claim");
  }

  private boolean running() {
    return snapshotFactory.localSnapshot(room.observed()).circumstances().failoverRunning();
  }

  private DomainEvent told(String type) {
    return room.events.stream()
        .filter(event -> event.type().equals(type))
        .findFirst()
        .orElseThrow();
  }
}
