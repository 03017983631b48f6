package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.failoverdashboard.common.postgres.Lsn;
import org.failoverdashboard.core.TestCluster;
import org.failoverdashboard.core.domain.SwitchoverRules;
import org.failoverdashboard.core.readiness.ServerInspection.Kind;
import org.failoverdashboard.regions.api.policy.Policy;
import org.failoverdashboard.regions.api.policy.PolicyField;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalRetentionRulesTest {
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "1000,    ,     , alter system set wal_keep_size = '1000B'",
        "1000,   0, 500B, alter system set wal_keep_size = '1000B'",
        "1000,    , 1000B,",
        "1000, 1MB,     ,",
        "1000,    ,    0,",
        "1000, 8GB, 1000B, alter system reset wal_keep_size",
        "   0,    , 1000B, alter system reset wal_keep_size",
        "1000,    , 1000TB, alter system set wal_keep_size = '1000B'",
        "   0,    , 1000TB, alter system reset wal_keep_size",
        "   0,    ,  1GB,"
      })
  void appliesRetentionPolicyUnlessUserSetTheValue(
      long policyBytes,
      @Nullable String configFileValue,
      @Nullable String alterSystemValue,
      @Nullable String statement) {
    Answers servers = new Answers(TestCluster.healthy());
    if (configFileValue != null) {
      servers.addFact("alpha", Kind.WAL_KEEP_ENTRY, configFileValue, "", "");
    }
    if (alterSystemValue != null) {
      servers.addFact("alpha", Kind.WAL_KEEP_ENTRY, alterSystemValue, "auto", "");
    }

    assertThat(WalRetentionRules.change(policyBytes, servers.ownership().servers().getFirst()))
        .isEqualTo(Optional.ofNullable(statement));
  }

  @ParameterizedTest
  @CsvSource({
    "1000,      ,    5, 1000",
    "1000,      ,    6, 2000",
    "1000,      ,   30, 8000",
    "1000,      ,   90, 10000",
    "1000, 8000B,  101, 1000",
    "1000, 8000B,    3, 8000",
    "1000, 8000B,    2, 1000",
    "1000, 1000TB,   3, 1000",
    "1000,   1GB,   30, 1000",
    "   0,      ,   30, 0"
  })
  void retainsUnarchivedWalUpToTheSlotLimit(
      long policyBytes, @Nullable String alterSystemValue, long backlogSegments, long bytes) {
    Answers servers = new Answers(TestCluster.healthy()).set("alpha", "wal_segment_size", "100");
    if (alterSystemValue != null) {
      servers.addFact("alpha", Kind.WAL_KEEP_ENTRY, alterSystemValue, "auto", "");
    }
    Policy policy =
        Policy.DEFAULT
            .with(PolicyField.WAL_RETENTION_BYTES, policyBytes)
            .with(PolicyField.SLOT_LIMIT_BYTES, 10_000L);

    assertThat(
            WalRetentionRules.desiredBytes(
                policy,
                servers.ownership().servers().getFirst(),
                new Lsn(20_050),
                List.of(200L, 200 - backlogSegments)))
        .isEqualTo(bytes);
  }

  /** Alpha was promoted at 1000, and beta keeps up. A segment has 100 bytes. */
  @ParameterizedTest
  @CsvSource({
    // gamma's position and timeline, raised value, oldest WAL, segments
    " 750, 1,      ,   0, [7]",
    "1200, 1,      ,   0, [10]",
    " 750, 1,      , 800, []",
    "1200, 2,      ,   0, []",
    "1200, 2, 9000000000B, 0, '[50, 12]'"
  })
  void retainsWalForNodesThatMissedAPromotion(
      long position,
      int timeline,
      @Nullable String raisedValue,
      String oldestWal,
      String segments) {
    TestCluster cluster =
        TestCluster.healthy()
            .writes("alpha", 5000, 2)
            .withHistory("alpha", 2, "1\t0/3E8\t")
            .streams("beta", 5000, 2, "alpha")
            .receivesNothing("gamma", position, timeline)
            .refuses("gamma");
    Answers servers =
        new Answers(cluster)
            .set("alpha", "wal_segment_size", "100")
            .addFact("alpha", Kind.OLDEST_WAL, oldestWal, "", "");
    if (raisedValue != null) {
      servers.addFact("alpha", Kind.WAL_KEEP_ENTRY, raisedValue, "auto", "");
    }

    assertThat(
            WalRetentionRules.segmentsForReturn(
                cluster.observations(), servers.ownership().servers().getFirst()))
        .hasToString(segments);
  }

  @Test
  void switchoverPlanStatesSizeOfRequiredBaseBackup() {
    Answers servers =
        new Answers(TestCluster.healthy())
            .withoutRejoinCommand()
            .set("alpha", "data_checksums", "off")
            .addFact("alpha", Kind.DATA_SIZE, "3000000000", "", "");

    assertThat(servers.readiness().rewindMayFail(servers.cluster.node("beta"))).isTrue();
    assertThat(SwitchoverRules.decide(servers.snapshot(), null, servers.readiness()).reason())
        .containsPattern("a full copy \\(.* GB\\) after a failover or switchover");
  }
}
