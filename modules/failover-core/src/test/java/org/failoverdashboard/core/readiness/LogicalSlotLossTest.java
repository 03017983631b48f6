package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Decision;
import org.failoverdashboard.core.api.DecisionOutcome;
import org.failoverdashboard.core.api.GuardVeto;
import org.failoverdashboard.core.api.OperationBlocker;
import org.failoverdashboard.core.domain.OperationBlockers;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.junit.jupiter.api.Test;

class LogicalSlotLossTest {
  private static final String SLOT_LOSS_RULE = "logical-slot-loss";

  private static final LogicalSlotState WITH_SLOT =
      new LogicalSlotState(
          Set.of(),
          0,
          List.of(new LogicalSlot("cdc", "shop", "pgoutput", Lsn.parse("0/10"), 0, Set.of())));

  private final Answers servers = withSlot(new Answers(TestCluster.healthy().drillsAllowed()));

  static Answers withSlot(Answers servers) {
    return servers.logicalSlots("alpha", WITH_SLOT);
  }

  private Decision switchover(String... overrides) {
    return SwitchoverRules.decide(
        servers.snapshot(), null, servers.readiness(), List.of(overrides));
  }

  @Test
  void refusesSwitchoverThatLosesSlotAndOffersOverride() {
    for (Decision decision :
        List.of(
            switchover(), SwitchoverRules.drill(servers.snapshot(), null, servers.readiness()))) {
      assertThat(decision.outcome()).isEqualTo(DecisionOutcome.REFUSE);
      assertThat(decision.reason()).contains("beta would lose", "cdc (wal_level");
      assertThat(OperationBlockers.of(decision))
          .extracting(OperationBlocker::override)
          .containsExactly(SLOT_LOSS_RULE);
    }
    assertThat(servers.readiness().ready()).as("ready for a failover").isTrue();
  }

  @Test
  void overriddenSwitchoverStillNamesTheSlot() {
    Decision decision = switchover(SLOT_LOSS_RULE);

    assertThat(decision.outcome()).isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(decision.reason()).contains("cdc");
    assertThat(decision.overridden()).extracting(GuardVeto::guard).containsExactly(SLOT_LOSS_RULE);
  }

  @Test
  void switchoverPrefersStandbyThatHasLogicalSlot() {
    servers.logicalSlots("gamma", WITH_SLOT);

    assertThat(switchover(SLOT_LOSS_RULE).subject()).isEqualTo(servers.cluster.node("gamma").id());
    assertThat(
            SwitchoverRules.decide(
                    servers.snapshot(), servers.cluster.node("beta").id(), servers.readiness())
                .rule())
        .isEqualTo(SLOT_LOSS_RULE);
  }

  @Test
  void slotLossOnlyWarnsIfPolicyDoesNotPreserveSlots() {
    servers
        .ignoringLogicalSlots()
        .addFact("alpha", ServerInspection.Kind.LOGICAL_SLOT, "cdc", "shop", "");

    assertThat(switchover().outcome()).isEqualTo(DecisionOutcome.SWITCH_OVER);
    assertThat(switchover().reason()).contains("lacks the logical slots cdc");
  }
}
