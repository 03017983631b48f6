package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.failoverdashboard.common.events.Actor;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.monitoring.api.observations.Diagnosis;
import org.failoverdashboard.monitoring.api.observations.SuccessorDetector;
import org.failoverdashboard.regions.api.inventory.Suspension;
import org.junit.jupiter.api.Test;

class RestoredNodeTest {

  private static Answers withRecoveryTarget(Actor holder) {
    return new Answers(
            TestCluster.healthy()
                .maintenance("beta", new Suspension(holder, Instant.EPOCH, "test")))
        .set("beta", "recovery_target_time", "2026-12-01 08:00:00+00");
  }

  @Test
  void readinessDoesNotAdviseClearingTheTargetOfARestore() {
    assertThat(withRecoveryTarget(Suspension.RESTORE_ACTOR).findings("recovery-target")).isEmpty();
  }

  @Test
  void settingsOfARestoreAreNotCompared() {
    Answers servers = withRecoveryTarget(Suspension.RESTORE_ACTOR);

    assertThat(SettingComparator.compare(servers.cluster.cluster(), servers.ownership().servers()))
        .hasValueSatisfying(it -> assertThat(it.compared()).containsExactly("gamma"));
  }

  /** The last probe of the former primary can be older than its fence. */
  @Test
  void formerPrimaryDoesNotSucceedTheAcceptedRestore() {
    TestCluster accepted =
        TestCluster.healthy()
            .readOnly("beta", 500, 2)
            .withPrimary("beta")
            .maintenance(
                "alpha", new Suspension(Suspension.AWAITING_REBUILD_ACTOR, Instant.EPOCH, "test"));

    assertThat(
            SuccessorDetector.of(
                accepted.observations(), Diagnosis.Kind.NO_PRIMARY, TestCluster.NOW))
        .isEmpty();
  }

  @Test
  void otherMaintenanceDoesNotHideARecoveryTarget() {
    assertThat(withRecoveryTarget(Actor.rule("maintenance-job")).findings("recovery-target"))
        .hasSize(1);
  }
}
