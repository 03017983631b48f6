package org.failoverdashboard.core.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.fleet.SnapshotFactory;
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the supervisor's state after each way that a failover or switchover can end. */
class FailoverRunTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.deadPrimary());
  private final SnapshotFactory snapshotFactory = fixture.snapshotFactory();
  private final ClusterSupervisor supervisor = fixture.supervisor(snapshotFactory);

  @Test
  void doesNotResumeItsOwnRunningFailover() throws InterruptedException {
    List<Boolean> offerResults = new ArrayList<>();
    fixture.servers.onCall =
        call -> {
          offerResults.add(supervisor.resume(Objects.requireNonNull(fixture.repository.lastClaim)));
          assertThat(isFailoverRunning()).isTrue();
        };

    supervisor.evaluate();

    assertThat(offerResults).isNotEmpty().containsOnly(false);
    assertThat(isFailoverRunning()).isFalse();
  }

  /** The first reading may have begun before the end was recorded. */
  @ParameterizedTest
  @ValueSource(strings = {"completed", "abandoned", "switchover"})
  void resumesFailoverOnSecondReadIfItsEndWasNotRecorded(String scenario)
      throws InterruptedException {
    switch (scenario) {
      case "abandoned" -> fixture.servers.onCall = call -> fixture.testCluster.paused();
      case "switchover" -> requestSwitchover();
      default -> {}
    }
    supervisor.evaluate();
    assertThat(isFailoverRunning()).isFalse();
    FailoverClaim endedClaim = Objects.requireNonNull(fixture.repository.lastClaim);

    assertThat(supervisor.resume(endedClaim)).isFalse();
    assertThat(supervisor.resume(endedClaim)).isTrue();
  }

  /** Both hold every commit; a command may have made another server of beta a moment later. */
  @Test
  void failoverSkipsNodeThatIsBeingRebuilt() throws InterruptedException {
    snapshotFactory.tryStartRejoin(
        fixture.testCluster.cluster().id(), fixture.testCluster.node("beta").id());

    supervisor.evaluate();

    assertThat(fixture.servers.log).noneMatch(entry -> entry.endsWith(" beta"));
  }

  /** What still runs then only waits, as for a stream that a missing slot keeps from beginning. */
  @Test
  void failoverIncludesRebuiltStandbyWhileRejoinCommandStillRuns() throws InterruptedException {
    long now = fixture.nanos;
    fixture.nanos = now - Duration.ofMinutes(2).toNanos();
    snapshotFactory.tryStartRejoin(
        fixture.testCluster.cluster().id(), fixture.testCluster.node("beta").id());
    fixture.nanos = now;

    supervisor.evaluate();

    assertThat(fixture.servers.log).contains("cut beta");
  }

  @Test
  void completedFailoverStartsTheCoolDown() throws InterruptedException {
    supervisor.evaluate();
    fixture.advance(Duration.ofSeconds(3));

    assertThat(
            snapshotFactory.localSnapshot(fixture.observed()).circumstances().sinceLastFailover())
        .isEqualTo(Duration.ofSeconds(3));
  }

  @Test
  void abandonedFailoverIsRecordedAndBacksOff() throws InterruptedException {
    fixture.servers.onCall = call -> fixture.testCluster.paused();
    supervisor.evaluate();
    assertThat(fixture.repository.log).contains("abandoned");
    assertThat(fixture.eventTypes()).endsWith("incident.blocked");
    assertThat(fixture.repository.openIncidents).hasSize(1);
    assertThat(isFailoverRunning()).isFalse();

    fixture.servers.onCall = call -> {};
    fixture.testCluster = TestCluster.deadPrimary();
    assertRetriedAfter(Duration.ofSeconds(5));
  }

  @Test
  void suspendedFailoverIsRecordedAndResumable() throws InterruptedException {
    fixture.repository.failingCalls.add("intend [DETACH]");

    supervisor.evaluate();

    DomainEvent blockedEvent = fixture.events.getLast();
    assertThat(blockedEvent.payload()).containsEntry("rule", "suspended");
    assertThat(isFailoverRunning()).as("until it is resumed").isTrue();
    fixture.repository.failingCalls.clear();
    assertThat(supervisor.resume(Objects.requireNonNull(fixture.repository.lastClaim))).isTrue();
    supervisor.evaluate();
    assertThat(fixture.repository.log).as("too soon").doesNotContain("completed");
    fixture.advance(Duration.ofSeconds(1));
    supervisor.evaluate();
    assertThat(fixture.repository.log).contains("completed");
    assertThat(fixture.events.stream().filter(event -> event.type().equals("incident.suspected")))
        .as("by the same incident")
        .hasSize(1);
    assertThat(fixture.events)
        .extracting(DomainEvent::incident)
        .containsOnly(blockedEvent.incident());
    assertThat(firstEvent("incident.writable").payload().get("rto_ms"))
        .as("since the primary was lost")
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isGreaterThan(60_000.0);
  }

  @Test
  void completedFailoverResetsTheBackoff() throws InterruptedException {
    fixture.repository.failingCalls.add("intend [DETACH]");
    supervisor.evaluate();
    fixture.repository.failingCalls.clear();
    fixture.advance(Duration.ofSeconds(1));
    supervisor.resume(Objects.requireNonNull(fixture.repository.lastClaim));
    supervisor.evaluate();
    assertThat(fixture.repository.log).contains("completed");

    fixture.advance(Duration.ofMinutes(2));
    supervisor.backOffAfterError();

    assertRetriedAfter(Duration.ofSeconds(1));
  }

  @Test
  void failoverIsResumableAfterAnError() {
    fixture.servers.onCall =
        call -> {
          throw new IllegalStateException("a mistake");
        };
    assertThatThrownBy(supervisor::evaluate).hasMessage("a mistake");

    supervisor.backOffAfterError();

    assertThat(supervisor.resume(Objects.requireNonNull(fixture.repository.lastClaim))).isTrue();
  }

  @Test
  void failedClaimIsRecordedAndRetried() throws InterruptedException {
    fixture.repository.failingCalls.add("claim");
    supervisor.evaluate();
    assertThat(fixture.events.getLast().payload()).containsEntry("rule", "no-claim");
    assertThat(fixture.repository.openIncidents).hasSize(1);

    fixture.repository.failingCalls.clear();
    assertRetriedAfter(Duration.ofSeconds(1));
  }

  @Test
  void delaysNextFailoverAttemptAfterError() throws InterruptedException {
    supervisor.backOffAfterError();

    assertRetriedAfter(Duration.ofSeconds(1));
  }

  @Test
  void switchoverStartsNoCoolDown() throws InterruptedException {
    requestSwitchover();

    assertThat(supervisor.evaluate()).isEqualTo(NextEvaluation.WHEN_WOKEN);

    assertThat(fixture.repository.log).contains("completed");
    assertThat(isFailoverRunning()).isFalse();
    assertThat(
            snapshotFactory.localSnapshot(fixture.observed()).circumstances().sinceLastFailover())
        .isNull();
  }

  @Test
  void doesNotResumeItsOwnRunningSwitchover() throws InterruptedException {
    requestSwitchover();
    List<Boolean> offerResults = new ArrayList<>();
    fixture.servers.onCall =
        _ ->
            Optional.ofNullable(fixture.repository.lastClaim)
                .map(supervisor::resume)
                .ifPresent(offerResults::add);

    supervisor.evaluate();

    assertThat(offerResults).isNotEmpty().containsOnly(false);
  }

  @Test
  void failureAfterASwitchoverOpensANewIncident() throws InterruptedException {
    requestSwitchover();
    supervisor.evaluate();
    DomainEvent requestEvent = firstEvent("incident.ordered");

    fixture.testCluster = TestCluster.deadPrimary().paused();
    supervisor.evaluate();

    assertThat(firstEvent("incident.suspected").incident()).isNotEqualTo(requestEvent.incident());
  }

  @Test
  void switchoverRecordsItsOutage() throws InterruptedException {
    requestSwitchover();
    fixture.repository.afterRecord = () -> fixture.advance(Duration.ofMillis(10));
    fixture.servers.onCall =
        call -> fixture.advance(Duration.ofMillis(call.equals("quiesce alpha") ? 100 : 0));

    supervisor.evaluate();

    DomainEvent requestEvent = firstEvent("incident.ordered");
    assertThat(requestEvent.actor()).isEqualTo(Actor.user("admin"));
    assertThat(requestEvent.stream()).isEqualTo("cluster:orders");
    assertThat(requestEvent.payload())
        .containsEntry("kind", "SWITCHOVER")
        .containsEntry("primary", "alpha")
        .containsEntry("target", "gamma")
        .containsEntry("term", 8L);
    DomainEvent writableEvent = firstEvent("incident.writable");
    assertThat(writableEvent.payload().get("rto_ms"))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isCloseTo(110.0, within(0.5));
    assertThat(writableEvent.payload().get("elapsed_ms"))
        .asInstanceOf(InstanceOfAssertFactories.DOUBLE)
        .isCloseTo(150.0, within(0.5));
  }

  @Test
  void suspendedSwitchoverIsRecordedAndResumable() throws InterruptedException {
    requestSwitchover();
    fixture.repository.failingCalls.add("intend [QUIESCE, DETACH, RELEASE]");

    supervisor.evaluate();

    assertThat(fixture.events.getLast().payload()).containsEntry("rule", "suspended");
    fixture.repository.failingCalls.clear();
    assertThat(supervisor.resume(Objects.requireNonNull(fixture.repository.lastClaim))).isTrue();
    supervisor.evaluate();
    assertThat(fixture.repository.log).as("too soon").doesNotContain("abandoned");
    fixture.advance(Duration.ofSeconds(1));
    supervisor.evaluate();
    assertThat(fixture.repository.log).contains("abandoned");
  }

  private void requestSwitchover() {
    fixture.testCluster = TestCluster.healthy();
    fixture.servers.downNodes.clear();
    supervisor.submit(fixture.operation(PendingOperation.Kind.SWITCHOVER, "gamma", "because"));
  }

  private void assertRetriedAfter(Duration delay) throws InterruptedException {
    fixture.repository.log.clear();
    fixture.advance(delay.minusNanos(1));
    supervisor.evaluate();
    assertThat(fixture.repository.log).as("1 ns before %s", delay).isEmpty();
    fixture.advance(Duration.ofNanos(1));
    supervisor.evaluate();
    assertThat(fixture.repository.log).as("after %s", delay).startsWith("claim");
  }

  private boolean isFailoverRunning() {
    return snapshotFactory.localSnapshot(fixture.observed()).circumstances().failoverRunning();
  }

  private DomainEvent firstEvent(String type) {
    return fixture.events.stream()
        .filter(event -> event.type().equals(type))
        .findFirst()
        .orElseThrow();
  }
}
