package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.StandbyRetention;
import org.failoverdashboard.core.api.StandbyRetention.Loss;
import org.failoverdashboard.core.api.StandbyRetention.SizeLimit;
import org.failoverdashboard.core.api.StandbyRetention.WalSource;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Beta has stopped at position 1000. */
class StandbyRetentionRulesTest {
  private static final long MB = 1 << 20;

  private final Answers servers =
      new Answers(TestCluster.healthy())
          .removeFacts("alpha", Kind.SENDER)
          .set("alpha", "wal_segment_size", "16777216")
          .set("alpha", "max_slot_wal_keep_size", "-1")
          .set("alpha", "wal_keep_size", "32");
  private Map<NodeId, String> storedSlotNames = Map.of();
  private Readiness previous = Readiness.NO_FINDINGS;

  @ParameterizedTest
  @CsvSource({
    "-1, slot_limit_bytes, 16384",
    "99999, slot_limit_bytes, 16384",
    "100, max_slot_wal_keep_size, 111",
    "0, wal_keep_size, 47"
  })
  void usesWalRetentionLimitThatIsReachedFirst(String setting, String name, long megabytes) {
    withSlot().set("alpha", "max_slot_wal_keep_size", setting);

    assertThat(evaluateRetention().limit()).isEqualTo(new SizeLimit(name, megabytes * MB));
  }

  @Test
  void policyRetentionLimitDoesNotApplyToActiveSlot() {
    withSlot().addFact("alpha", Kind.SLOT, "beta", "", "used");

    assertThat(evaluateRetention().streaming()).isTrue();
    assertThat(evaluateRetention().limit()).isNull();
  }

  @Test
  void slotIdleTimeoutCountsFromLastUse() {
    withSlot().set("alpha", "idle_replication_slot_timeout", "600");

    assertThat(evaluateRetention().expiresAt()).isEqualTo(Instant.EPOCH.plusSeconds(500));
  }

  @Test
  void reportsAMissingOrInvalidatedSlotFromItsStoredName() {
    servers.refusesConnection("beta", "08001");
    storedSlotNames = Map.of(servers.cluster.node("beta").id(), "beta");
    assertThat(evaluateRetention().loss()).isEqualTo(Loss.SLOT);

    withSlot();
    assertThat(evaluateRetention().loss()).isNull();

    servers.addFact("alpha", Kind.LOST_SLOT, "beta", "idle_timeout", "");
    assertThat(evaluateRetention().loss()).isEqualTo(Loss.SLOT);
  }

  @Test
  void remembersTheSlotAndUpstreamOfACascadingStandby() {
    withSlot().addFact("gamma", Kind.SLOT, "beta", "", "used");
    evaluateRetention();
    servers.refusesConnection("beta", "08001").removeFacts("gamma", Kind.SLOT);

    assertThat(evaluateRetention().source()).isEqualTo(new WalSource("gamma", "beta", false));
  }

  @Test
  void recreatedSlotDoesNotProtectOlderWal() {
    servers
        .set("beta", "primary_slot_name", "beta")
        .addFact("alpha", Kind.SLOT_RETENTION, "beta", "99000000", "");

    assertThat(evaluateRetention().limit())
        .isEqualTo(new SizeLimit("wal_keep_size", 48 * MB - 1000));
  }

  @Test
  void standbyWithoutASlotLosesRemovedWalUnlessItHasAnArchive() {
    servers.addFact("alpha", Kind.OLDEST_WAL, "16777216", "", "");
    assertThat(evaluateRetention().loss()).isEqualTo(Loss.WAL);

    servers.set("beta", "restore_command", "true");
    assertThat(evaluateRetention().loss()).isNull();
  }

  private Answers withSlot() {
    return servers
        .set("beta", "primary_slot_name", "beta")
        .addFact("alpha", Kind.SLOT_RETENTION, "beta", Long.toString(MB), "100");
  }

  private StandbyRetention evaluateRetention() {
    Readiness current = servers.readiness();
    previous =
        current.withRetention(
            new StandbyRetentionRules(
                    servers.snapshot().observations(),
                    servers.ownership().servers(),
                    storedSlotNames,
                    previous,
                    current)
                .evaluate());
    return previous.retention().getFirst();
  }
}
