package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Finding;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.core.slots.LogicalSlot;
import org.failoverdashboard.core.slots.LogicalSlotState;
import org.junit.jupiter.api.Test;

class SynchronizedSlotChecksTest {
  private static final String BLOCKED = "logical-consumers-blocked";

  private final Answers servers = new Answers(TestCluster.healthy());

  static Answers withConsumer(Answers servers, String listed) {
    LogicalSlot slot =
        new LogicalSlot(
            "cdc", "shop", "pgoutput", new Lsn(1), 0, Set.of(LogicalSlot.Flag.FAILOVER));
    return servers
        .ignoringLogicalSlots()
        .set("alpha", "synchronized_standby_slots", listed)
        .logicalSlots("alpha", new LogicalSlotState(Set.of(), 1, List.of(slot)));
  }

  @Test
  void namesEachBlockingSlotAndKeepsTheOthers() {
    withConsumer(servers, "Beta, \"idle\",gone, lost")
        .says("alpha", Kind.SLOT, "beta", "", "used")
        .says("alpha", Kind.SLOT, "idle", "", "")
        .says("alpha", Kind.SLOT, "lost", "", "used")
        .says("alpha", Kind.LOST_SLOT, "lost", "wal_removed", "");

    Finding finding = servers.found(BLOCKED).getFirst();

    assertThat(finding.consequence())
        .endsWith("idle (inactive), gone (missing), lost (invalidated).");
    assertThat(finding.statement())
        .isEqualTo(
            "ALTER SYSTEM SET synchronized_standby_slots = 'beta';\nSELECT pg_reload_conf();");
  }

  @Test
  void ignoresTheListWithoutAFailoverSlot() {
    assertThat(servers.set("alpha", "synchronized_standby_slots", "gone").found(BLOCKED)).isEmpty();
  }

  @Test
  void ownSlotBlocksOnlyIfItCannotBeAdvanced() {
    withConsumer(servers, "alpha")
        .set("alpha", "primary_slot_name", "alpha")
        .says("alpha", Kind.SLOT, "alpha", "", "")
        .says("alpha", Kind.SLOT_RETENTION, "alpha", "1", "");

    assertThat(servers.found(BLOCKED)).isEmpty();
    assertThat(servers.lacks("keep-slots").found(BLOCKED)).hasSize(1);
  }

  @Test
  void warnsOfAStandbyThatWouldWaitForTheFailedPrimary() {
    servers
        .set("alpha", "primary_slot_name", "alpha")
        .set("beta", "synchronized_standby_slots", "alpha, gamma")
        .says("beta", Kind.SLOT, "alpha", "", "")
        .says("beta", Kind.SLOT, "gamma", "", "");

    assertThat(servers.found("subscribers-would-wait").getFirst().statement())
        .contains("= 'gamma';");
  }
}
