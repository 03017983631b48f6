package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.api.ProposedFailover;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.domain.FailoverProposals;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.NoStandbyAction;
import org.failoverdashboard.regions.api.policy.SynchronousGoal;
import org.failoverdashboard.simulation.instance.SimulatedInstance;
import org.failoverdashboard.simulation.postgres.SynchronousNames;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.failoverdashboard.simulation.world.FinalState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A primary and a standby at home, and standbys that need approval in a second site. */
final class TwoSitesScenariosTest {
  private static final ClusterSpec THREE_NODES =
      ClusterSpec.of("orders", 3, Stage.ANY_1, Stage.policy(1, 0));
  private static final ClusterSpec TWO_SITES = THREE_NODES.overSites("home", "home", "away");

  private static ClusterSpec managed(SynchronousGoal goal, String... domains) {
    return ClusterSpec.of("orders", domains.length, SynchronousNames.NONE, Stage.policy(1, 0))
        .overSites(domains)
        .managed(goal, NoStandbyAction.CONTINUE);
  }

  /** Acknowledged rows then exist only in the second site. */
  private static void killPrimaryWithDistantStandbyAhead(Stage stage) {
    stage.injectFault(2, "cut:", () -> stage.simulationRun.cut("orders-1", "orders-2", true));
    stage.runMillis(600);
    assertThat(stage.server(3).position()).isGreaterThan(stage.server(2).position());
    stage.injectFault(1, "killed:", stage.server(1)::kill);
  }

  private static void loseHome(Stage stage) {
    List.of(1, 2).forEach(it -> stage.injectFault(it, "powered off:", stage.server(it)::powerOff));
  }

  private static Optional<ProposedFailover> proposal(Stage stage) {
    SimulatedInstance leader = stage.leader().instance();
    return FailoverProposals.of(
            leader.snapshots().cachedSnapshot(leader.sees(stage.spec.cluster().id()).orElseThrow()),
            Readiness.NO_FINDINGS)
        .map(FailoverProposals.Proposal::failover);
  }

  private static void approve(Stage stage) {
    ProposedFailover proposal = proposal(stage).orElseThrow();
    stage.simulationRun.failOver(
        stage.spec,
        proposal.target(),
        proposal.risks().stream().map(OperationBlocker::override).collect(Collectors.toSet()));
    stage.run(8);
    assertThat(stage.primary()).isEqualTo(proposal.target());
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE", "DOMAIN"})
  void localStandbyCatchesUpAndLosesNothing(SynchronousGoal goal) {
    try (Stage stage = Stage.create(managed(goal, "home", "home", "away"), 1)) {
      killPrimaryWithDistantStandbyAhead(stage);
      stage.run(2);
      assertThat(stage.primary()).isEqualTo("orders-2");
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.simulationRun.trace().toString())
          .containsOnlyOnce("is recorded as lossless");
      assertThat(stage.server(3).receiver().streamsFrom(stage.server(2))).isTrue();
    }
  }

  @Test
  void manualNodeInTheSameDomainIsOnlyASource() {
    try (Stage stage = Stage.create(THREE_NODES.with("orders-3", false, Promotion.MANUAL), 1)) {
      killPrimaryWithDistantStandbyAhead(stage);
      stage.run(2);
      assertThat(stage.primary()).isEqualTo("orders-2");
    }
  }

  @Test
  void failedCatchUpAsksForApprovalAndIsNotRepeatedAtOnce() {
    try (Stage stage = Stage.create(TWO_SITES, 1)) {
      stage.injectFault(3, "cut:", () -> stage.simulationRun.cut("orders-2", "orders-3", true));
      killPrimaryWithDistantStandbyAhead(stage);
      stage.run(40);
      assertThat(stage.primary()).isEqualTo("orders-1");
      assertThat(stage.term()).isEqualTo(2);
      assertThat(stage.blockedBy()).containsOnly(ProposedFailover.RULE);
      assertThat(proposal(stage).orElseThrow().risks()).isEmpty();
      stage.simulationRun.heal("orders-2", "orders-3");
      approve(stage);
    }
  }

  @Test
  void failedCatchUpIsRetriedAfterAMinute() {
    try (Stage stage = Stage.create(TWO_SITES, 1)) {
      stage.injectFault(3, "cut:", () -> stage.simulationRun.cut("orders-2", "orders-3", true));
      killPrimaryWithDistantStandbyAhead(stage);
      stage.run(20);
      stage.simulationRun.heal("orders-2", "orders-3");
      stage.run(55);
      assertThat(stage.primary()).isEqualTo("orders-2");
    }
  }

  @Test
  void lostSiteWaitsForApprovalAndThenFailsOverWithinTheSecondSite() {
    try (Stage stage =
        Stage.create(managed(SynchronousGoal.NODE, "home", "home", "away", "away"), 1)) {
      loseHome(stage);
      stage.run(90);
      stage.assertNoFailover();
      assertThat(stage.blockedBy()).contains(ProposedFailover.RULE);
      assertThat(stage.server(3).settings().upstream()).isEqualTo("orders-1");
      assertThat(proposal(stage).orElseThrow().risks())
          .map(OperationBlocker::override)
          .containsExactly("loss-not-allowed", "silent-without-quorum");
      approve(stage);
      String approved = stage.primary();
      stage.run(65);
      stage.simulationRun.fault(approved, "killed:", stage.simulationRun.server(approved)::kill);
      stage.run(5);
      assertThat(Set.of(approved, stage.primary()))
          .containsExactlyInAnyOrder("orders-3", "orders-4");
    }
  }

  @Test
  void siteThatReturnsBeforeTheApprovalKeepsItsPrimary() {
    try (Stage stage = Stage.create(TWO_SITES, 1)) {
      stage.killAndRestart(1, 20);
      stage.killAndRestart(2, 22);
      stage.run(40);
      stage.assertNoFailover();
      assertThat(proposal(stage)).isEmpty();
      assertThat(FinalState.of(stage.simulationRun)).isEqualTo(FinalState.HEALTHY);
    }
  }

  @Test
  void switchoverLeavesTheSiteOnlyForANamedTarget() {
    try (Stage stage = Stage.create(THREE_NODES.overSites("home", "away", "away"), 1)) {
      stage.simulationRun.switchOver(stage.spec, null);
      stage.run(5);
      stage.assertNoFailover();
      stage.simulationRun.switchOver(stage.spec, "orders-3");
      stage.run(5);
      assertThat(stage.primary()).isEqualTo("orders-3");
    }
  }

  @Test
  void switchoverWhosePrimaryDiesDoesNotBlockTheApproval() {
    try (Stage stage = Stage.create(THREE_NODES.overSites("home", "away", "away"), 1)) {
      stage.simulationRun.switchOver(stage.spec, "orders-3");
      stage.runUntil("the switchover is claimed", () -> stage.term() == 2);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(20);
      assertThat(stage.isFailingOver()).isFalse();
      approve(stage);
    }
  }
}
