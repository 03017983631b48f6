package org.failoverdashboard.core.supervise;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.failoverdashboard.common.ControlDatabase;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.supervise.orders.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which incident events are emitted, and when. */
class SupervisedClusterTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());
  private final ClusterSupervisor supervisor = room.supervisor();

  @Test
  void incidentNamesThePrimaryAndItsRegion() throws InterruptedException {
    room.seen.fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);

    supervisor.evaluate();

    assertThat(last("incident.suspected").payload())
        .containsEntry("primary", "alpha")
        .containsEntry("region", "region-alpha");
  }

  @Test
  void stallStartsWhenCommitsBeganToWait() throws InterruptedException {
    room.diagnosed = Kind.COMMITS_STALLED;
    long waiting =
        requireNonNull(
            room.observed().observations().primary().orElseThrow().writes().waitingSinceNanos());
    room.nanos = waiting + Duration.ofSeconds(90).toNanos();

    supervisor.evaluate();

    assertThat(last("incident.blocked").payload()).containsEntry("elapsed_ms", 90_000.0);
  }

  @Test
  void recordsAStallWithoutALeader() throws InterruptedException {
    room.diagnosed = Kind.COMMITS_STALLED;
    controlDatabaseIsAway();

    supervisor.evaluate();

    assertThat(last("incident.suspected").payload()).containsEntry("kind", "STALL");
  }

  @ParameterizedTest
  @CsvSource({"HEALTHY, the primary accepts writes again", "FOLLOWING, as the test says"})
  void recoveryReasonMatchesTheDiagnosis(Kind kind, String reason) throws InterruptedException {
    room.diagnosed = Kind.COMMITS_STALLED;
    supervisor.evaluate();

    room.diagnosed = kind;
    supervisor.evaluate();

    assertThat(last("incident.recovered").reason()).isEqualTo(reason);
  }

  /** Until then a failover may be about to begin. */
  @Test
  void updatesTheBlockingReasonAfterTheSilenceLimit() throws InterruptedException {
    room.seen = TestCluster.dead().paused();
    long lost =
        room.observed().observations().primary().orElseThrow().unusableSince().orElseThrow();
    room.nanos = lost + room.seen.cluster().policy().silenceLimit().toNanos() - 1;
    supervisor.evaluate();

    room.diagnosed = Kind.PRIMARY_REJECTING;
    supervisor.evaluate();
    assertThat(last("incident.blocked").payload()).containsEntry("rule", "vetoed");

    room.advance(Duration.ofNanos(1));
    supervisor.evaluate();
    assertThat(last("incident.blocked").payload()).containsEntry("rule", "primary-rejecting");
  }

  /** Nobody else could end it, were this observer gone. */
  @Test
  void storesALocalIncidentBeforeResumingAFailover() throws InterruptedException {
    room.seen = TestCluster.dead();
    controlDatabaseIsAway();
    supervisor.evaluate();
    UUID own = requireNonNull(last("incident.suspected").incident());
    assertThat(room.records.open).isEmpty();

    room.database = ControlDatabase.State.READY;
    room.records.leads = room.records.own;
    supervisor.resume(room.claim());
    supervisor.evaluate();

    assertThat(room.records.open).containsOnlyKeys(own);
  }

  @ParameterizedTest
  @CsvSource({"true, gamma does not do it", "false, became unavailable during the switchover"})
  void retriedRollbackKeepsOnlyItsOwnReason(boolean same, String reason)
      throws InterruptedException {
    room.servers.down.clear();
    room.servers.failing.addAll(List.of("catch up gamma", "release alpha"));
    supervisor.submit(room.order(PendingOperation.Kind.SWITCHOVER, "gamma", "maintenance"));
    supervisor.evaluate();
    room.servers.failing.clear();
    room.advance(Duration.ofSeconds(1));

    supervisor.resume(
        same ? requireNonNull(room.records.claimed) : switchover(room.seen.node("gamma").id()));
    supervisor.evaluate();

    assertThat(last("incident.restored").reason()).endsWith(reason);
  }

  @Test
  void rollsBackWhenTheTargetWasRemoved() throws InterruptedException {
    NodeId gamma = room.seen.node("gamma").id();
    room.seen = new TestCluster().without("gamma").writes("alpha", 1000).streams("beta", 1000);
    room.servers.down.clear();

    supervisor.resume(switchover(gamma));
    supervisor.evaluate();

    assertThat(room.servers.log).containsExactly("release alpha");
    assertThat(room.records.log).endsWith("abandoned");
  }

  @ParameterizedTest
  @CsvSource({
    "SWITCHOVER, gamma, start a switchover",
    "FAILOVER, gamma, record a refused operation",
    "ADOPT, alpha, record the new primary"
  })
  void reportsWhyAnOperationCouldNotBeRecorded(
      PendingOperation.Kind kind, String target, String action) throws InterruptedException {
    room.records.changed = true;

    supervisor.submit(room.order(kind, target, "maintenance"));
    supervisor.evaluate();

    assertThat(room.errors).singleElement().asString().matches(action + ": .+");
  }

  private FailoverClaim switchover(NodeId target) {
    return new FailoverClaim(
        new UUID(0, 20), new UUID(0, 21), 9, room.seen.electorate(), room.records.own, target);
  }

  private void controlDatabaseIsAway() {
    room.database = ControlDatabase.State.UNREACHABLE;
    room.records.leads = 2;
  }

  private DomainEvent last(String type) {
    assertThat(room.eventTypes()).contains(type);
    return room.events.get(room.eventTypes().lastIndexOf(type));
  }
}
