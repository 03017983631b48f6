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
  private static final String BLOCKED_CHECK_ID = "logical-consumers-blocked";

  private final Answers servers = new Answers(TestCluster.healthy());

  static Answers withConsumer(Answers servers, String slotNames) {
    LogicalSlot slot =
        new LogicalSlot(
            "cdc", "shop", "pgoutput", new Lsn(1), 0, Set.of(LogicalSlot.Flag.FAILOVER));
    return servers
        .ignoringLogicalSlots()
        .set("alpha", "synchronized_standby_slots", slotNames)
        .logicalSlots("alpha", new LogicalSlotState(Set.of(), 1, List.of(slot)));
  }

  static Answers withSynchronizedSlot(Answers servers) {
    LogicalSlot slot =
        new LogicalSlot("cdc", "shop", "pgoutput", new Lsn(1), 0, Set.of(LogicalSlot.Flag.SYNCED));
    return servers
        .set("beta", "primary_slot_name", "beta")
        .logicalSlots("beta", new LogicalSlotState(Set.of(), 1, List.of(slot)));
  }

  @Test
  void managedListsOfAProtectedStandbyCauseNoFinding() {
    withSynchronizedSlot(servers)
        .set("alpha", "synchronized_standby_slots", "beta ")
        .set("beta", "synchronized_standby_slots", "failover_dashboard_promotion_check ");

    assertThat(servers.findings("logical-consumers-unprotected")).isEmpty();
    assertThat(servers.findings("subscribers-would-wait")).isEmpty();
  }

  @Test
  void suggestedListStaysManaged() {
    assertThat(withConsumer(servers, "gone ").findings(BLOCKED_CHECK_ID).getFirst().statement())
        .contains("= ' ';");
  }

  @Test
  void findingNamesBlockingSlotsAndSuggestsKeepingTheOthers() {
    withConsumer(servers, "Beta, \"idle\",gone, lost")
        .addFact("alpha", Kind.SLOT, "beta", "", "used")
        .addFact("alpha", Kind.SLOT, "idle", "", "")
        .addFact("alpha", Kind.SLOT, "lost", "", "used")
        .addFact("alpha", Kind.LOST_SLOT, "lost", "wal_removed", "");

    Finding finding = servers.findings(BLOCKED_CHECK_ID).getFirst();

    assertThat(finding.consequence())
        .endsWith("idle (inactive), gone (missing), lost (invalidated).");
    assertThat(finding.statement())
        .isEqualTo(
            "ALTER SYSTEM SET synchronized_standby_slots = 'beta';\nSELECT pg_reload_conf();");
  }

  @Test
  void ignoresSynchronizedStandbySlotsWithoutFailoverSlot() {
    assertThat(
            servers.set("alpha", "synchronized_standby_slots", "gone").findings(BLOCKED_CHECK_ID))
        .isEmpty();
  }

  @Test
  void primarysOwnSlotBlocksSubscribersOnlyIfNotAdvanceable() {
    withConsumer(servers, "alpha")
        .set("alpha", "primary_slot_name", "alpha")
        .addFact("alpha", Kind.SLOT, "alpha", "", "")
        .addFact("alpha", Kind.SLOT_RETENTION, "alpha", "1", "");

    assertThat(servers.findings(BLOCKED_CHECK_ID)).isEmpty();
    assertThat(servers.lacksPrivileges("keep-slots").findings(BLOCKED_CHECK_ID)).hasSize(1);
  }

  @Test
  void warnsOfAStandbyThatWouldWaitForTheFailedPrimary() {
    servers
        .set("alpha", "primary_slot_name", "alpha")
        .set("beta", "synchronized_standby_slots", "alpha, gamma")
        .addFact("beta", Kind.SLOT, "alpha", "", "")
        .addFact("beta", Kind.SLOT, "gamma", "", "");

    assertThat(servers.findings("subscribers-would-wait").getFirst().statement())
        .contains("= 'gamma';");
  }
}
