package org.failoverdashboard.core.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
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
    Policy policy = Policy.DEFAULT.with(PolicyField.WAL_RETENTION_BYTES, policyBytes);

    assertThat(WalRetentionRules.change(policy, servers.ownership().servers().getFirst()))
        .isEqualTo(Optional.ofNullable(statement));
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
