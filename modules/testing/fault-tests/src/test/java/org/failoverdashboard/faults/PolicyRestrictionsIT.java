package org.failoverdashboard.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.lab.LabNode;
import org.failoverdashboard.monitoring.api.observations.Diagnosis.Kind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Scenarios 17 and 22: the policy, a pause or maintenance blocks an action, and the reason is
 * reported.
 */
@Timeout(240)
@Tag("failover")
@Tag("fault")
class PolicyRestrictionsIT extends DedicatedLab {
  @Test
  @Tag("core")
  void scenario17_secondFailureWithinCooldownRequiresOperator() {
    LabNode first = lab.primary();
    first.server().killHost();
    LabNode second = lab.awaitFailoverFrom(first);
    lab.awaitWrite();
    lab.policy(Policies.withShortDelays("cool_down_ms", 600_000));
    lab.cluster.rejoin(first.name(), second.name());
    lab.awaitHealthy();

    second.server().killHost();

    assertBlocked(lab, "cool-down", "the last failover ended");
    lab.assertNoFailoverFor(Duration.ofSeconds(2));
  }

  @Test
  @Tag("core")
  void scenario22_takesNoActionOnPausedCluster() {
    lab.setClusterPaused(true);

    lab.primary().server().killHost();

    assertBlocked(lab, "paused", "paused by an operator");
    lab.assertNoFailoverFor(Duration.ofSeconds(2));
    assertThat(lab.instances())
        .allSatisfy(inProcessInstance -> assertThat(inProcessInstance.view().paused()).isTrue());
  }

  @Test
  void scenario22_leavesStandbyInMaintenanceUntouched() {
    LabNode oldPrimary = lab.primary();
    LabNode maintenanceStandby = lab.standbys().getFirst();
    LabNode other = lab.standbys().getLast();
    lab.updateNode(maintenanceStandby, "maintenance", true);
    // With both standbys read nothing is lost; of one alone the policy has to allow the rest.
    lab.policy(Policies.withShortDelays("max_loss_bytes", 1_000_000));
    String upstream =
        FaultLab.queryText(maintenanceStandby, "select current_setting('primary_conninfo')");

    oldPrimary.server().killHost();

    assertThat(lab.awaitFailoverFrom(oldPrimary)).isEqualTo(other);
    assertThat(FaultLab.queryText(maintenanceStandby, "select current_setting('primary_conninfo')"))
        .isEqualTo(upstream);
    lab.allowDataLoss();
  }

  private static void assertBlocked(FaultLab lab, String guard, String reason) {
    lab.awaitEvent("incident.blocked");
    // What standbys say of it may make it doubtful again for a moment.
    lab.await("it is dead", () -> lab.leader().diagnosisKind() == Kind.PRIMARY_DEAD);
    assertThat(lab.emittedEvents("incident.blocked"))
        .anySatisfy(emittedEvent -> {
          assertThat(emittedEvent.actor()).isEqualTo("vetoed");
          assertThat(emittedEvent.reason()).contains(reason);
          assertThat(emittedEvent.payload()).contains(guard);
        });
  }
}
