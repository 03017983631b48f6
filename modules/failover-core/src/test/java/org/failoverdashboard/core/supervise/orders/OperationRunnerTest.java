package org.failoverdashboard.core.supervise.orders;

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
import org.failoverdashboard.core.plan.FailoverClaim;
import org.failoverdashboard.core.plan.FailoverProgress;
import org.failoverdashboard.core.supervise.ClusterSupervisor;
import org.failoverdashboard.core.supervise.ClusterSupervisor.NextEvaluation;
import org.failoverdashboard.core.supervise.PreflightChecks;
import org.failoverdashboard.core.supervise.SupervisorFixture;
import org.failoverdashboard.core.supervise.orders.PendingOperation.Kind;
import org.failoverdashboard.monitoring.api.observations.ClusterObserved;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.ClusterId;
import org.junit.jupiter.api.Test;

/** Tests that the leader instance executes or refuses requested operations. */
class OperationRunnerTest {
  private final SupervisorFixture room = new SupervisorFixture(TestCluster.healthy());

  @Test
  void executesASwitchoverAndRecordsAnIncident() throws InterruptedException {
    room.servers.down.clear();

    carryOut(Kind.SWITCHOVER, Set.of());

    assertThat(room.servers.log)
        .containsSubsequence("quiesce alpha", "catch up gamma", "cut gamma", "promote gamma");
    assertThat(room.records.log).containsSubsequence("claim", "publish gamma", "completed");
    assertThat(room.eventTypes())
        .containsSubsequence(
            "incident.ordered",
            "incident.quiesced",
            "incident.fenced",
            "incident.promoted",
            "incident.writable",
            "incident.published");
    DomainEvent ordered = room.events.getFirst();
    assertThat(ordered.payload())
        .containsKeys("votes", "vetoes", "candidates", "loss_bytes")
        .containsEntry("kind", "SWITCHOVER")
        .containsEntry("target", "gamma");
    assertThat((List<?>) ordered.payload().get("votes")).isNotEmpty();
    assertThat((List<?>) ordered.payload().get("candidates")).isNotEmpty();
  }

  @Test
  void marksTheIncidentOfADrill() throws InterruptedException {
    room.servers.down.clear();
    room.seen.drillsAllowed();

    carryOut(Kind.DRILL, Set.of());

    assertThat(room.servers.log).containsSubsequence("quiesce alpha", "promote gamma");
    assertThat(room.records.log).contains("completed");
    assertThat(room.events.getFirst().payload()).containsEntry("kind", "DRILL");
  }

  @Test
  void refusesADrillThatThePolicyForbids() throws InterruptedException {
    carryOut(Kind.DRILL, Set.of());

    assertThat(room.records.log).containsExactly("refuse switchover-vetoed");
    assertThat(room.events.getFirst().reason()).isEqualTo("the policy does not allow drills");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void refusedSwitchoverChangesNothing() throws InterruptedException {
    room.seen.paused();

    carryOut(Kind.SWITCHOVER, Set.of());

    assertThat(room.records.log).containsExactly("refuse switchover-vetoed");
    assertThat(room.servers.log).isEmpty();
    assertThat(room.eventTypes()).containsExactly("operation.refused");
  }

  /** Found only now, when the writers are still there. */
  @Test
  void refusesASwitchoverThatFailsReadiness() throws InterruptedException {
    room.servers.down.clear();
    Finding finding =
        new Finding("a-check", Severity.FORBIDS_SWITCHOVER, "alpha", "It fails.", "Mend it.", null);
    PreflightChecks preflightChecks =
        new PreflightChecks() {
          @Override
          public Readiness cached(ClusterId cluster) {
            return Readiness.CLEAR;
          }

          @Override
          public Readiness checkNow(ClusterObserved seen) {
            return new Readiness(Instant.EPOCH, 0, "alpha", false, List.of(finding));
          }
        };
    ClusterSupervisor supervisor = room.supervisor(preflightChecks);

    supervisor.submit(ordered(Kind.SWITCHOVER, "gamma", Set.of(), false));
    supervisor.evaluate();

    assertThat(room.records.log).containsExactly("refuse switchover-vetoed");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void refusesToFailOverAWritablePrimary() throws InterruptedException {
    carryOut(Kind.FAILOVER, Set.of());

    assertThat(room.records.log).singleElement().asString().startsWith("refuse ");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void reevaluatesAfterARefusal() throws InterruptedException {
    assertThat(carryOut(Kind.FAILOVER, Set.of())).isEqualTo(NextEvaluation.AT_ONCE);
  }

  /** Whether it may be done is not known yet: it stays recorded as waiting. */
  @Test
  void pollsWitnessesBeforeFailingOverASuspectedPrimary() throws InterruptedException {
    room.seen = TestCluster.healthy().fails("alpha", FailureKind.TIMED_OUT);

    assertThat(carryOut(Kind.FAILOVER, Set.of())).isEqualTo(NextEvaluation.AT_ONCE);

    assertThat(room.probed).containsExactly(List.of("beta", "gamma"));
    assertThat(room.records.log).isEmpty();
  }

  @Test
  void overridesOnlyTheNamedGuards() throws InterruptedException {
    room.seen = TestCluster.dead().automaticFailover(false).observersRequired(2);
    carryOut(Kind.FAILOVER, Set.of());
    assertThat(room.records.log).contains("refuse vetoed").doesNotContain("claim");

    carryOut(Kind.FAILOVER, Set.of("not-enough-observers"));

    assertThat(room.records.log).contains("claim", "completed");
    assertThat(room.servers.log).contains("promote gamma");
  }

  @Test
  void refusesALossyFailoverWithoutApproval() throws InterruptedException {
    room.seen = deadAndCanLoseData();

    carryOut(Kind.FAILOVER, Set.of());

    assertThat(room.records.log).containsExactly("refuse second-person");
    assertThat(room.servers.log).isEmpty();
  }

  @Test
  void executesAnApprovedFailover() throws InterruptedException {
    room.seen = deadAndCanLoseData();

    carryOut(Kind.FAILOVER, Set.of(), true);

    assertThat(room.records.log).contains("claim", "completed");
  }

  @Test
  void automaticFailoverNeedsNoApproval() throws InterruptedException {
    room.seen = deadAndCanLoseData();

    room.supervisor().evaluate();

    assertThat(room.records.log).contains("claim", "completed");
  }

  /** Scenario 10: the leader went away in the middle of a switchover. */
  @Test
  void rollsBackAnInterruptedSwitchover() throws InterruptedException {
    room.servers.down.clear();
    room.seen = TestCluster.healthy().readOnly("alpha", 1000, 1);

    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(interrupted());
    supervisor.evaluate();

    assertThat(room.servers.log).containsExactly("release alpha");
    assertThat(room.records.log).contains("abandoned").doesNotContain("publish gamma");
    assertThat(room.eventTypes()).contains("incident.restored");
  }

  @Test
  void finishesASwitchoversIntendedPromotion() throws InterruptedException {
    room.servers.down.clear();
    room.seen = TestCluster.healthy().readOnly("alpha", 1000, 1);
    room.records.progress = new FailoverProgress(room.seen.node("gamma").id(), false, Map.of());

    ClusterSupervisor supervisor = room.supervisor();
    supervisor.resume(interrupted());
    supervisor.evaluate();

    assertThat(room.servers.log).contains("promote gamma").doesNotContain("release alpha");
    assertThat(room.records.log).contains("publish gamma", "completed");
  }

  @Test
  void adoptionPublishesTheNodeAndFencesOthers() throws InterruptedException {
    room.servers.down.clear();
    room.seen = TestCluster.healthy().writes("gamma", 1100, 2);

    carryOut(Kind.ADOPT, Set.of());

    assertThat(room.records.log)
        .containsExactly("adopt", "intend to fence alpha", "carry out adoption-ordered");
    assertThat(room.servers.log).containsExactly("fence alpha");
    assertThat(room.events.getFirst().type()).isEqualTo("cluster.primary_adopted");
    assertThat(room.events.getFirst().actor()).isEqualTo(Actor.person("admin"));
  }

  /** Another one was promoted by hand meanwhile, and is silent: only a person knows who counts. */
  @Test
  void adoptionRestoresWritesOnAQuiescedNode() throws InterruptedException {
    room.servers.down.clear();
    room.seen =
        TestCluster.healthy()
            .synchronous(FencingStandbyNames.encode("ANY 1 (alpha, beta, gamma)", 7))
            .readOnly("alpha", 1000, 1)
            .streams("beta", 900)
            .writes("beta", 950, 2)
            .readOnly("alpha", 1000, 1)
            .refuses("beta");

    ClusterSupervisor supervisor = room.supervisor();
    supervisor.submit(ordered(Kind.ADOPT, "alpha", Set.of(), false));
    supervisor.evaluate();

    assertThat(room.records.log).containsExactly("adopt", "carry out adoption-ordered");
    assertThat(room.servers.log).containsExactly("lift alpha");
    assertThat(room.events.getFirst().reason())
        .contains("it is unknown which rows exist only on beta");
  }

  @Test
  void refusesToAdoptAReadOnlyNode() throws InterruptedException {
    carryOut(Kind.ADOPT, Set.of());

    assertThat(room.records.log).containsExactly("refuse target-takes-no-writes");
    assertThat(room.servers.log).isEmpty();
  }

  /**
   * First nobody can tell any more who holds a commit, then none waits: each is seen before more.
   */
  @Test
  void commitAloneAppliesTheWildcardSettingFirst() throws InterruptedException {
    room.servers.down.clear();
    room.seen = TestCluster.healthy();
    room.diagnosed = Diagnosis.Kind.COMMITS_STALLED;
    room.servers.onCall =
        called -> room.seen.synchronous(called.split("'", -1)[1]).writes("alpha", 1000);

    carryOut(Kind.COMMIT_ALONE, Set.of());

    assertThat(room.servers.log)
        .containsExactly(
            "await 'ANY 1 (*)' instead of 'ANY 1 (alpha, beta, gamma)' alpha",
            "await '' instead of 'ANY 1 (*)' alpha");
    assertThat(room.records.log).containsExactly("carry out lone-commits-ordered");
    assertThat(room.events.getLast().type()).isEqualTo("cluster.commits_alone");
    assertThat(room.events.getLast().payload())
        .containsEntry("instead_of", "ANY 1 (alpha, beta, gamma)");
  }

  @Test
  void commitAloneStopsIfTheWildcardIsNotObserved() throws InterruptedException {
    room.servers.down.clear();
    room.seen = TestCluster.healthy();
    room.diagnosed = Diagnosis.Kind.COMMITS_STALLED;

    carryOut(Kind.COMMIT_ALONE, Set.of());

    assertThat(room.servers.log)
        .containsExactly("await 'ANY 1 (*)' instead of 'ANY 1 (alpha, beta, gamma)' alpha");
    assertThat(room.records.log).isEmpty();
    assertThat(room.eventTypes()).containsExactly("cluster.commit_alone_started");
  }

  /** A person has to set it again, and nobody can read it any more. */
  @Test
  void commitAloneRecordsThePreviousSettingDespiteARetry() throws InterruptedException {
    room.servers.down.clear();
    room.seen = TestCluster.healthy();
    room.diagnosed = Diagnosis.Kind.COMMITS_STALLED;
    room.servers.onCall =
        called -> {
          if (!room.servers.failing.contains(called)) {
            room.seen.synchronous(called.split("'", -1)[1]).writes("alpha", 1000);
          }
        };
    room.servers.failing.add("await '' instead of 'ANY 1 (*)' alpha");
    ClusterSupervisor supervisor = room.supervisor();
    PendingOperation ordered = ordered(Kind.COMMIT_ALONE, "gamma", Set.of(), false);

    supervisor.submit(ordered);
    supervisor.evaluate();
    assertThat(room.records.log).isEmpty();
    room.servers.failing.clear();
    room.advance(Duration.ofSeconds(5));
    supervisor.submit(ordered);
    supervisor.evaluate();

    assertThat(room.records.log).containsExactly("carry out lone-commits-ordered");
    assertThat(room.events.stream().filter(told -> told.type().equals("cluster.commits_alone")))
        .singleElement()
        .satisfies(told ->
            assertThat(told.payload()).containsEntry("instead_of", "ANY 1 (alpha, beta, gamma)"));
  }

  private static TestCluster deadAndCanLoseData() {
    return TestCluster.dead("").maxLossBytes(1L << 30).approvalRequired();
  }

  private NextEvaluation carryOut(Kind kind, Set<String> lifts) throws InterruptedException {
    return carryOut(kind, lifts, false);
  }

  private NextEvaluation carryOut(Kind kind, Set<String> lifts, boolean approved)
      throws InterruptedException {
    ClusterSupervisor supervisor = room.supervisor();
    supervisor.submit(ordered(kind, "gamma", lifts, approved));
    return supervisor.evaluate();
  }

  private PendingOperation ordered(Kind kind, String target, Set<String> lifts, boolean approved) {
    return new PendingOperation(
        new UUID(0, 7),
        room.seen.cluster().id(),
        kind,
        room.seen.node(target).id(),
        lifts,
        Actor.person("admin"),
        "because",
        approved,
        null);
  }

  private FailoverClaim interrupted() {
    return new FailoverClaim(
        new UUID(0, 7),
        new UUID(0, 8),
        8,
        room.seen.electorate(),
        room.records.own,
        room.seen.node("gamma").id());
  }
}
