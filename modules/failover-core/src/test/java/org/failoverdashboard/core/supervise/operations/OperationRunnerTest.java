package org.failoverdashboard.core.supervise.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.common.events.DomainEvent;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.api.Finding.Severity;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.FencingStandbyNames;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.readiness.ReadinessTable;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.operations.PendingOperation.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

/** Tests that the leader instance executes or refuses requested operations. */
class OperationRunnerTest {
  private final SupervisorFixture fixture = new SupervisorFixture(TestCluster.healthy());

  @Test
  void executesASwitchoverAndRecordsAnIncident() throws InterruptedException {
    fixture.servers.downNodes.clear();

    execute(Kind.SWITCHOVER, Set.of());

    assertThat(fixture.servers.log)
        .containsSubsequence("quiesce alpha", "catch up gamma", "cut gamma", "promote gamma");
    assertThat(fixture.repository.log).containsSubsequence("claim", "publish gamma", "completed");
    assertThat(fixture.eventTypes())
        .containsSubsequence(
            "incident.ordered",
            "incident.quiesced",
            "incident.fenced",
            "incident.promoted",
            "incident.writable",
            "incident.published");
    DomainEvent requestEvent = fixture.events.getFirst();
    assertThat(requestEvent.payload())
        .containsKeys("votes", "vetoes", "candidates", "loss_bytes")
        .containsEntry("kind", "SWITCHOVER")
        .containsEntry("target", "gamma");
    assertThat((List<?>) requestEvent.payload().get("votes")).isNotEmpty();
    assertThat((List<?>) requestEvent.payload().get("candidates")).isNotEmpty();
  }

  @Test
  void marksDrillIncidentWithDrillKind() throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster.drillsAllowed();

    execute(Kind.DRILL, Set.of());

    assertThat(fixture.servers.log).containsSubsequence("quiesce alpha", "promote gamma");
    assertThat(fixture.repository.log).contains("completed");
    assertThat(fixture.events.getFirst().payload()).containsEntry("kind", "DRILL");
  }

  @Test
  void refusesADrillThatThePolicyForbids() throws InterruptedException {
    execute(Kind.DRILL, Set.of());

    assertThat(fixture.repository.log).containsExactly("refuse switchover-vetoed");
    assertThat(fixture.events.getFirst().reason()).isEqualTo("the policy does not allow drills");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void refusedSwitchoverChangesNothing() throws InterruptedException {
    fixture.testCluster.paused();

    execute(Kind.SWITCHOVER, Set.of());

    assertThat(fixture.repository.log).containsExactly("refuse switchover-vetoed");
    assertThat(fixture.servers.log).isEmpty();
    assertThat(fixture.eventTypes()).containsExactly("operation.refused");
  }

  /** Found only now, when the writers are still there. */
  @Test
  void refusesASwitchoverThatFailsReadiness() throws InterruptedException {
    fixture.servers.downNodes.clear();
    Finding finding =
        new Finding(
            ReadinessTable.find("subscription").orElseThrow(),
            Severity.FORBIDS_SWITCHOVER,
            "alpha",
            "It fails.");
    PreflightChecks preflightChecks =
        new PreflightChecks() {
          @Override
          public Readiness cached(ClusterId cluster) {
            return Readiness.NO_FINDINGS;
          }

          @Override
          public Readiness checkNow(ClusterObserved observed) {
            return new Readiness(Instant.EPOCH, 0, "alpha", false, List.of(finding));
          }
        };
    ClusterSupervisor supervisor = fixture.supervisor(preflightChecks);

    supervisor.submit(operation(Kind.SWITCHOVER, "gamma", Set.of(), false));
    supervisor.evaluate();

    assertThat(fixture.repository.log).containsExactly("refuse switchover-vetoed");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void refusesToFailOverAWritablePrimary() throws InterruptedException {
    execute(Kind.FAILOVER, Set.of());

    assertThat(fixture.repository.log).singleElement().asString().startsWith("refuse ");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void reevaluatesClusterImmediatelyAfterRefusedOperation() throws InterruptedException {
    assertThat(execute(Kind.FAILOVER, Set.of())).isEqualTo(NextEvaluation.AT_ONCE);
  }

  /** Whether it may be done is not known yet: it stays recorded as waiting. */
  @Test
  void pollsWitnessesBeforeFailingOverASuspectedPrimary() throws InterruptedException {
    fixture.testCluster = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);

    assertThat(execute(Kind.FAILOVER, Set.of())).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(fixture.probes).containsExactly(List.of("beta", "gamma"));
    assertThat(fixture.repository.log).isEmpty();
  }

  @Test
  void overridesOnlyTheNamedGuards() throws InterruptedException {
    fixture.testCluster = TestCluster.deadPrimary().automaticFailover(false).observersRequired(2);
    execute(Kind.FAILOVER, Set.of());
    assertThat(fixture.repository.log).contains("refuse vetoed").doesNotContain("claim");

    execute(Kind.FAILOVER, Set.of("not-enough-observers"));

    assertThat(fixture.repository.log).contains("claim", "completed");
    assertThat(fixture.servers.log).contains("promote gamma");
  }

  @Test
  void refusesALossyFailoverWithoutApproval() throws InterruptedException {
    fixture.testCluster = deadClusterAllowingLoss();

    execute(Kind.FAILOVER, Set.of());

    assertThat(fixture.repository.log).containsExactly("refuse second-person");
    assertThat(fixture.servers.log).isEmpty();
  }

  @Test
  void executesAnApprovedFailover() throws InterruptedException {
    fixture.testCluster = deadClusterAllowingLoss();

    execute(Kind.FAILOVER, Set.of(), true);

    assertThat(fixture.repository.log).contains("claim", "completed");
  }

  @Test
  void automaticFailoverNeedsNoApproval() throws InterruptedException {
    fixture.testCluster = deadClusterAllowingLoss();

    fixture.supervisor().evaluate();

    assertThat(fixture.repository.log).contains("claim", "completed");
  }

  /** Scenario 10. The leader stopped in the middle of a switchover. */
  @Test
  void rollsBackAnInterruptedSwitchover() throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster = TestCluster.healthy().readOnly("alpha", 1000, 1);

    fixture.resume(fixture.switchoverClaim("gamma"));

    assertThat(fixture.servers.log).containsExactly("release alpha");
    assertThat(fixture.repository.log).contains("abandoned").doesNotContain("publish gamma");
    assertThat(fixture.eventTypes()).contains("incident.restored");
  }

  @Test
  void finishesRecordedPromotionOfInterruptedSwitchover() throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster = TestCluster.healthy().readOnly("alpha", 1000, 1);
    fixture.repository.progress =
        new FailoverProgress(fixture.testCluster.node("gamma").id(), false, Map.of());

    fixture.resume(fixture.switchoverClaim("gamma"));

    assertThat(fixture.servers.log).contains("promote gamma").doesNotContain("release alpha");
    assertThat(fixture.repository.log).contains("publish gamma", "completed");
  }

  @Test
  void adoptionPublishesTheNodeAndFencesOthers() throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster = TestCluster.healthy().writes("gamma", 1100, 2);

    execute(Kind.ADOPT, Set.of());

    assertThat(fixture.repository.log)
        .containsExactly("adopt", "intend to fence alpha", "carry out adoption-ordered");
    assertThat(fixture.servers.log).containsExactly("fence alpha");
    assertThat(fixture.events.getFirst().type()).isEqualTo("cluster.primary_adopted");
    assertThat(fixture.events.getFirst().actor()).isEqualTo(Actor.user("admin"));
  }

  /**
   * Another node was promoted manually and is now unavailable. Only a user can choose the primary.
   */
  @Test
  void adoptionRestoresWritesOnAQuiescedNode() throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster =
        TestCluster.healthy()
            .standbyNames(FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7))
            .readOnly("alpha", 1000, 1)
            .streams("beta", 900)
            .writes("beta", 950, 2)
            .readOnly("alpha", 1000, 1)
            .refuses("beta");

    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.submit(operation(Kind.ADOPT, "alpha", Set.of(), false));
    supervisor.evaluate();

    assertThat(fixture.repository.log).containsExactly("adopt", "carry out adoption-ordered");
    assertThat(fixture.servers.log).containsExactly("lift alpha");
    assertThat(fixture.events.getFirst().reason())
        .contains("it is unknown which rows exist only on beta");
  }

  @Test
  void refusesToAdoptAReadOnlyNode() throws InterruptedException {
    execute(Kind.ADOPT, Set.of());

    assertThat(fixture.repository.log).containsExactly("refuse target-takes-no-writes");
    assertThat(fixture.servers.log).isEmpty();
  }

  /**
   * The wildcard first voids the proof of which standby holds a commit. Commits stop waiting only
   * after that change is observed.
   */
  @Test
  void allowingCommitsWithoutStandbyFirstSetsWildcardStandbyNames() throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster = TestCluster.healthy();
    fixture.forcedDiagnosis = Diagnosis.Kind.COMMITS_STALLED;
    fixture.servers.onCall =
        call -> fixture.testCluster.standbyNames(call.split("'", -1)[1]).writes("alpha", 1000);

    execute(Kind.COMMIT_ALONE, Set.of());

    assertThat(fixture.servers.log)
        .containsExactly(
            "await 'ANY 1 (*)' instead of 'ANY 1 (alpha, beta, gamma)' alpha",
            "await '' instead of 'ANY 1 (*)' alpha");
    assertThat(fixture.repository.log).containsExactly("carry out lone-commits-ordered");
    assertThat(fixture.events.getLast().type()).isEqualTo("cluster.commits_alone");
    assertThat(fixture.events.getLast().payload())
        .containsEntry("instead_of", "ANY 1 (alpha, beta, gamma)");
  }

  @Test
  void allowingCommitsWithoutStandbyStopsIfWildcardIsNotObserved() throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster = TestCluster.healthy();
    fixture.forcedDiagnosis = Diagnosis.Kind.COMMITS_STALLED;

    execute(Kind.COMMIT_ALONE, Set.of());

    assertThat(fixture.servers.log)
        .containsExactly("await 'ANY 1 (*)' instead of 'ANY 1 (alpha, beta, gamma)' alpha");
    assertThat(fixture.repository.log).isEmpty();
    assertThat(fixture.eventTypes()).containsExactly("cluster.commit_alone_started");
  }

  /** A user has to restore the setting later, and the server no longer has its original value. */
  @Test
  void allowingCommitsWithoutStandbyRecordsOriginalSettingDespiteRetry()
      throws InterruptedException {
    fixture.servers.downNodes.clear();
    fixture.testCluster = TestCluster.healthy();
    fixture.forcedDiagnosis = Diagnosis.Kind.COMMITS_STALLED;
    fixture.servers.onCall =
        call -> {
          if (!fixture.servers.failingCalls.contains(call)) {
            fixture.testCluster.standbyNames(call.split("'", -1)[1]).writes("alpha", 1000);
          }
        };
    fixture.servers.failingCalls.add("await '' instead of 'ANY 1 (*)' alpha");
    ClusterSupervisor supervisor = fixture.supervisor();
    PendingOperation operation = operation(Kind.COMMIT_ALONE, "gamma", Set.of(), false);

    supervisor.submit(operation);
    supervisor.evaluate();
    assertThat(fixture.repository.log).isEmpty();
    fixture.servers.failingCalls.clear();
    fixture.advance(Duration.ofSeconds(5));
    supervisor.submit(operation);
    supervisor.evaluate();

    assertThat(fixture.repository.log).containsExactly("carry out lone-commits-ordered");
    assertThat(fixture.singleEvent("cluster.commits_alone").payload())
        .containsEntry("instead_of", "ANY 1 (alpha, beta, gamma)");
  }

  private static TestCluster deadClusterAllowingLoss() {
    return TestCluster.deadPrimary("").maxLossBytes(1L << 30).approvalRequired();
  }

  private NextEvaluation execute(Kind kind, Set<String> overrides) throws InterruptedException {
    return execute(kind, overrides, false);
  }

  private NextEvaluation execute(Kind kind, Set<String> overrides, boolean approved)
      throws InterruptedException {
    ClusterSupervisor supervisor = fixture.supervisor();
    supervisor.submit(operation(kind, "gamma", overrides, approved));
    return supervisor.evaluate();
  }

  private PendingOperation operation(
      Kind kind, String target, Set<String> overrides, boolean approved) {
    return new PendingOperation(
        new UUID(0, 7),
        fixture.testCluster.cluster().id(),
        kind,
        fixture.testCluster.node(target).id(),
        overrides,
        Actor.user("admin"),
        "because",
        approved,
        null,
        null);
  }
}
