package org.failoverdashboard.failover.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.failoverdashboard.failover.api.MaintenanceJob.JobStep;
import org.failoverdashboard.failover.api.MaintenanceJob.StepAction;
import org.failoverdashboard.failover.domain.RestartOrder.Limit;
import org.junit.jupiter.api.Test;

class RestartOrderTest {
  private static final List<String> STANDBYS = List.of("b", "c");
  private static final List<JobStep> ROLLING_STEPS =
      RestartOrder.withSwitchover(STANDBYS, "a", "b");

  @Test
  void raisingParameterLimitRestartsStandbysFirst() {
    List<Limit> raisedLimits = limitsChangedFrom100("max_connections", 200, 200, 200);

    assertThat(RestartOrder.conflict(ROLLING_STEPS, "a", raisedLimits)).isEmpty();
    assertThat(RestartOrder.inPlace(STANDBYS, "a", raisedLimits))
        .map(JobStep::node)
        .containsExactly("b", "c", "a");
  }

  @Test
  void loweringParameterLimitRequiresRestartingPrimaryFirst() {
    List<Limit> loweredLimits = limitsChangedFrom100("max_connections", 50, 50, 50);
    List<JobStep> steps = RestartOrder.inPlace(STANDBYS, "a", loweredLimits);

    assertThat(RestartOrder.conflict(ROLLING_STEPS, "a", loweredLimits).orElseThrow())
        .contains("50 on standby b", "in place");
    assertThat(steps.getFirst().action()).isEqualTo(StepAction.RESTART_PRIMARY);
    assertThat(RestartOrder.conflict(steps, "a", loweredLimits)).isEmpty();
  }

  @Test
  void formerPrimaryWithLowerLimitThanNewPrimaryIsConflict() {
    assertThat(
            RestartOrder.conflict(
                    ROLLING_STEPS, "a", limitsChangedFrom100("max_connections", 100, 200, 200))
                .orElseThrow())
        .contains("100 on standby a but 200 on primary b", "same value");
  }

  @Test
  void switchbackIsCheckedForLimitConflicts() {
    List<Limit> primaryOnlyLimits = limitsChangedFrom100("max_connections", 200, 100, 100);
    List<JobStep> steps = new ArrayList<>(ROLLING_STEPS);
    steps.add(StepAction.SWITCHOVER.on("a"));

    assertThat(RestartOrder.conflict(ROLLING_STEPS, "a", primaryOnlyLimits)).isEmpty();
    assertThat(RestartOrder.conflict(steps, "a", primaryOnlyLimits).orElseThrow())
        .contains("200 on primary a");
  }

  @Test
  void noValidOrderWhenLimitsAreRaisedAndLowered() {
    List<Limit> mixedLimits = new ArrayList<>(limitsChangedFrom100("max_connections", 50, 50, 50));
    mixedLimits.addAll(limitsChangedFrom100("max_wal_senders", 200, 200, 200));

    assertThat(
            RestartOrder.conflict(
                    RestartOrder.inPlace(STANDBYS, "a", mixedLimits), "a", mixedLimits)
                .orElseThrow())
        .contains("separate restarts");
  }

  private static List<Limit> limitsChangedFrom100(String setting, long a, long b, long c) {
    return List.of(
        new Limit("a", setting, 100, a),
        new Limit("b", setting, 100, b),
        new Limit("c", setting, 100, c));
  }
}
