package org.failoverdashboard.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.failoverdashboard.simulation.Stage.ANY_1;
import static org.failoverdashboard.simulation.Stage.ASYNCHRONOUS;
import static org.failoverdashboard.simulation.Stage.policy;

import org.failoverdashboard.monitoring.api.observations.FailureKind;
import org.failoverdashboard.regions.api.inventory.Promotion;
import org.failoverdashboard.regions.api.policy.FailureResponse;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.failoverdashboard.simulation.world.ClusterSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scenarios 8, 9, 14, 15, 16 and 22: a failover would be unsafe, so an operator is alerted. */
final class RefusalScenariosTest {
  @Test
  void scenario8DoesNotPromoteStaleStandby() {
    try (Stage stage = Stage.create(ASYNCHRONOUS, 1, policy(1, 256))) {
      stage.injectFault(3, "killed:", stage.server(3)::kill);
      stage.injectFault(
          2, "cut from the primary:", () -> stage.simulationRun.cut("orders-1", "orders-2", true));
      stage.run(70);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      stage.assertNoFailover();
    }
  }

  @Test
  void scenario9DivergedTimelinesRequireOperator() {
    try (Stage stage = Stage.create(ASYNCHRONOUS, 1)) {
      stage.simulationRun.promoteByHand("orders-2");
      stage.run(10);
      stage.assertNoFailover();
      assertThat(stage.blockedBy()).contains("competing-primaries");
      assertThat(stage.server(1).takesWrites()).isTrue();
      assertThat(stage.server(2).takesWrites()).isTrue();
    }
  }

  @Test
  void scenario9DivergedStandbyBlocksFailover() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.simulationRun.pauseCluster(stage.spec, true);
      stage.run(6);
      stage.simulationRun.forkByHand("orders-2");
      stage.run(5);
      stage.simulationRun.pauseCluster(stage.spec, false);
      stage.run(6);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      stage.assertNoFailover();
      assertThat(stage.blockedBy()).contains("competing-histories");
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureKind.class,
      names = {"TOO_MANY_CONNECTIONS", "AUTHENTICATION"})
  void scenario14KeepsPrimaryThatRejectsConnections(FailureKind kind) {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.injectFault(1, "rejects:", () -> stage.server(1).rejectAll(kind));
      stage.run(20);
      assertThat(stage.diagnosis()).isEqualTo("PRIMARY_REJECTING");
      assertThat(stage.term()).isEqualTo(1);
    }
  }

  @Test
  void scenario14KeepsPrimaryInCrashRecovery() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.killAndRestart(1, 20);
      stage.run(15);
      assertThat(stage.diagnosis()).isEqualTo("PRIMARY_REJECTING");
      assertThat(stage.term()).isEqualTo(1);
    }
  }

  @Test
  void scenario15KeepsWriteStalledPrimaryUnlessPolicyAllowsFailover() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.injectFault(1, "disk wedged:", () -> stage.server(1).wedge(true));
      stage.run(30);
      stage.assertNoFailover();
    }
  }

  /** Its standbys hold the same tables, on disks that may be as full. */
  @Test
  void scenario15KeepsPrimaryWithFullDiskRegardlessOfPolicy() {
    Policy lenientPolicy =
        policy(1, 0).with(PolicyField.ON_WRITES_STALLED, FailureResponse.FAIL_OVER);
    try (Stage stage = Stage.create(ANY_1, 1, lenientPolicy)) {
      stage.injectFault(1, "disk full:", stage.server(1)::fill);
      stage.run(90);
      assertThat(stage.diagnosis()).isEqualTo("WRITES_STALLED");
      assertThat(stage.term()).isEqualTo(1);

      stage.injectFault(1, "disk wedged:", () -> stage.server(1).wedge(true));
      stage.run(30);
      assertThat(stage.term()).isEqualTo(2);
    }
  }

  @Test
  void scenario16BlocksFailoversWhenThirdOfFleetIsUnreachable() {
    try (Stage stage = Stage.create(Stage.fleet(6), 1)) {
      stage.powerOffPrimaries(3);
      stage.run(20);
      assertThat(stage.term()).isEqualTo(1);
      assertThat(stage.blockedBy()).contains("vetoed");
    }
  }

  @Test
  void scenario22TakesNoActionOnPausedCluster() {
    try (Stage stage = Stage.create(ANY_1, 1)) {
      stage.simulationRun.pauseCluster(stage.spec, true);
      stage.run(6);
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      assertThat(stage.term()).isEqualTo(1);
      assertThat(stage.blockedBy()).contains("vetoed");
    }
  }

  @Test
  void scenario22NeitherDetachesNorPromotesNodeInMaintenance() {
    ClusterSpec spec =
        ClusterSpec.of("orders", 3, ANY_1, policy(1, 0)).with("orders-2", true, Promotion.ALLOWED);
    try (Stage stage = Stage.create(spec, 1)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      assertThat(stage.primary()).isNotEqualTo("orders-2");
      assertThat(stage.server(2).settings().upstream()).isEqualTo("orders-1");
    }
  }

  @Test
  void scenario22SkipsNodeMarkedNeverPromote() {
    ClusterSpec spec =
        ClusterSpec.of("orders", 3, ANY_1, policy(1, 0)).with("orders-2", false, Promotion.NEVER);
    try (Stage stage = Stage.create(spec, 1)) {
      stage.injectFault(1, "killed:", stage.server(1)::kill);
      stage.run(10);
      assertThat(stage.primary()).isIn("orders-1", "orders-3");
      assertThat(stage.server(2).standby()).isTrue();
    }
  }
}
