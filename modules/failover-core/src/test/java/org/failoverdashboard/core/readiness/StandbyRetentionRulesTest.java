package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.api.Readiness;
import org.failoverdashboard.core.api.StandbyRetention;
import org.failoverdashboard.core.api.StandbyRetention.Loss;
import org.failoverdashboard.core.api.StandbyRetention.SizeLimit;
import org.failoverdashboard.core.api.StandbyRetention.WalSource;
import org.failoverdashboard.core.api.WalCoverage;
import org.failoverdashboard.core.api.WalCoverage.CoveredOutage;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.inventory.NodeId;
import org.failoverdashboard.regions.api.policy.Policy;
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | alpha | max_slot_wal_keep_size        | -1   | 1 | for about 32 s (32.0 MB, wal_keep_size)
          false | alpha | max_slot_wal_keep_size        | -1   | 0 | for 32.0 MB of WAL (wal_keep_size)
          false | alpha | wal_keep_size                 | 0    | 1 | only until the next checkpoint (wal_keep_size is 0)
          false | beta  | restore_command               | true | 1 | while the archive keeps the WAL
          true  | alpha | max_slot_wal_keep_size        | -1   | 8 | for about 34 min (16.0 GB, slot_limit_bytes)
          true  | alpha | max_slot_wal_keep_size        | 600  | 1 | for about 10 min (600.0 MB, max_slot_wal_keep_size)
          true  | alpha | max_slot_wal_keep_size        | 0    | 1 | for about 32 s (32.0 MB, wal_keep_size)
          true  | alpha | idle_replication_slot_timeout | 300  | 1 | for about 5 min (idle_replication_slot_timeout)
          """)
  void saysInAdvanceHowLongAStandbyCanBeAbsent(
      boolean slot,
      String node,
      String setting,
      String value,
      long megabytesPerSecond,
      String expected) {
    if (slot) {
      withSlot().addFact("alpha", Kind.SLOT, "beta", "", "used");
    }
    servers.set(node, setting, value);

    assertThat(coverage(CoveredOutage.STANDBY_ABSENT, megabytesPerSecond).getFirst().summary())
        .isEqualTo("beta can be absent " + expected + ".");
  }

  @Test
  void returnAfterAFailoverDependsOnThePromotedStandby() {
    servers.set("beta", "wal_keep_size", "2048").set("gamma", "wal_keep_size", "960");
    servers.addFact("gamma", Kind.WAL_KEEP_ENTRY, "960MB", "", "");

    assertThat(coverage(CoveredOutage.RETURN_AFTER_FAILOVER, 8))
        .extracting(WalCoverage::node, WalCoverage::durationMs, WalCoverage::maxBytes)
        .containsExactly(tuple("beta", 256_000L, 16_384 * MB), tuple("gamma", 120_000L, null));

    servers.cluster.neverPromote("gamma");
    assertThat(coverage(CoveredOutage.RETURN_AFTER_FAILOVER, 8))
        .extracting(WalCoverage::summary)
        .containsExactly(
            "After a failover to beta, the other nodes can be absent for about 4 min (2.0 GB, wal_keep_size), or for about 34 min (16.0 GB, slot_limit_bytes) if its disk has room.");
  }

  private List<WalCoverage> coverage(CoveredOutage outage, long megabytesPerSecond) {
    evaluateRetention();
    return new WalCoverageRules(
            Policy.DEFAULT, servers.ownership().servers(), previous, megabytesPerSecond * MB)
        .evaluate().stream().filter(it -> it.outage() == outage).toList();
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
