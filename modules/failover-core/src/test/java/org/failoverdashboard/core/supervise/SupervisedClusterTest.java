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
import org.failoverdashboard.core.supervise.operations.PendingOperation;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which incident events are emitted, and when. */
class SupervisedClusterTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());
  private final ClusterSupervisor supervisor = fixture.supervisor();

  @Test
  void incidentNamesThePrimaryAndItsRegion() throws InterruptedException {
    fixture.testCluster.fails("alpha", FailureKind.TOO_MANY_CONNECTIONS);

    supervisor.evaluate();

    assertThat(lastEvent("incident.suspected").payload())
        .containsEntry("primary", "alpha")
        .containsEntry("region", "region-alpha");
  }

  @Test
  void stallStartsWhenCommitsBeganToWait() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.COMMITS_STALLED;
    long waitingSinceNanos =
        requireNonNull(
            fixture.observed().observations().primary().orElseThrow().writes().waitingSinceNanos());
    fixture.nanos = waitingSinceNanos + Duration.ofSeconds(90).toNanos();

    supervisor.evaluate();

    assertThat(lastEvent("incident.blocked").payload()).containsEntry("elapsed_ms", 90_000.0);
  }

  @Test
  void recordsAStallWithoutALeader() throws InterruptedException {
    fixture.forcedDiagnosis = Kind.COMMITS_STALLED;
    disconnectControlDatabase();

    supervisor.evaluate();

    assertThat(lastEvent("incident.suspected").payload()).containsEntry("kind", "STALL");
  }

  @ParameterizedTest
  @CsvSource({"HEALTHY, the primary accepts writes again", "FOLLOWING, as the test says"})
  void recoveryReasonMatchesTheDiagnosis(Kind kind, String reason) throws InterruptedException {
    fixture.forcedDiagnosis = Kind.COMMITS_STALLED;
    supervisor.evaluate();

    fixture.forcedDiagnosis = kind;
    supervisor.evaluate();

    assertThat(lastEvent("incident.recovered").reason()).isEqualTo(reason);
  }

  /** Until then a failover may be about to begin. */
  @Test
  void updatesTheBlockingReasonAfterTheSilenceLimit() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary().paused();
    long failedNanos = fixture.primaryFailedNanos();
    fixture.nanos =
        failedNanos + fixture.testCluster.cluster().policy().silenceLimit().toNanos() - 1;
    supervisor.evaluate();

    fixture.forcedDiagnosis = Kind.PRIMARY_REJECTING;
    supervisor.evaluate();
    assertThat(lastEvent("incident.blocked").payload()).containsEntry("rule", "vetoed");

    fixture.advance(Duration.ofNanos(1));
    supervisor.evaluate();
    assertThat(lastEvent("incident.blocked").payload()).containsEntry("rule", "primary-rejecting");
  }

  /** A stored incident would not be merged into that of the failover. */
  @Test
  void endsADisplacedLocalIncidentWithoutStoringIt() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary();
    disconnectControlDatabase();
    supervisor.evaluate();
    UUID localIncidentId = requireNonNull(lastEvent("incident.suspected").incident());
    assertThat(fixture.repository.openIncidents).isEmpty();

    fixture.database = ControlDatabase.State.READY;
    fixture.repository.leaderToken = fixture.repository.ownToken;
    supervisor.resume(fixture.claim());
    supervisor.evaluate();

    assertThat(fixture.repository.openIncidents).isEmpty();
    fixture.testCluster = TestCluster.healthy();
    supervisor.evaluate();
    assertThat(lastEvent("incident.recovered").incident()).isEqualTo(localIncidentId);
  }

  @ParameterizedTest
  @CsvSource({"true, gamma does not do it", "false, became unavailable during the switchover"})
  void retriedRollbackKeepsReasonOnlyForSameSwitchover(boolean sameSwitchover, String reason)
      throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.servers.failingCalls.addAll(List.of("catch up gamma", "release alpha"));
    supervisor.submit(fixture.operation(PendingOperation.Kind.SWITCHOVER, "gamma", "maintenance"));
    supervisor.evaluate();
    fixture.servers.failingCalls.clear();
    fixture.advance(Duration.ofSeconds(1));

    supervisor.resume(
        sameSwitchover
            ? requireNonNull(fixture.repository.lastClaim)
            : switchoverClaim(fixture.testCluster.node("gamma").id()));
    supervisor.evaluate();

    assertThat(lastEvent("incident.restored").reason()).endsWith(reason);
  }

  @Test
  void rollsBackWhenTheTargetWasRemoved() throws InterruptedException {
    NodeId gamma = fixture.testCluster.node("gamma").id();
    fixture.testCluster =
        new TestCluster().withoutNodes("gamma").writes("alpha", 1000).streams("beta", 1000);
    fixture.servers.downNodes.clear();

    supervisor.resume(switchoverClaim(gamma));
    supervisor.evaluate();

    assertThat(fixture.servers.log).containsExactly("release alpha");
    assertThat(fixture.repository.log).endsWith("abandoned");
  }

  @ParameterizedTest
  @CsvSource({
    "SWITCHOVER, gamma, start a switchover",
    "FAILOVER, gamma, record a refused operation",
    "ADOPT, alpha, record the new primary"
  })
  void reportsWhyAnOperationCouldNotBeRecorded(
      PendingOperation.Kind kind, String target, String action) throws InterruptedException {
    fixture.repository.clusterChanged = true;

    supervisor.submit(fixture.operation(kind, target, "maintenance"));
    supervisor.evaluate();

    assertThat(fixture.errors).singleElement().asString().matches(action + ": .+");
  }

  private FailoverClaim switchoverClaim(NodeId target) {
    return new FailoverClaim(
        new UUID(0, 20),
        new UUID(0, 21),
        9,
        fixture.testCluster.topology(),
        fixture.repository.ownToken,
        target);
  }

  private void disconnectControlDatabase() {
    fixture.database = ControlDatabase.State.UNREACHABLE;
    fixture.repository.leaderToken = 2;
  }

  private DomainEvent lastEvent(String type) {
    assertThat(fixture.eventTypes()).contains(type);
    return fixture.events.get(fixture.eventTypes().lastIndexOf(type));
  }
}
