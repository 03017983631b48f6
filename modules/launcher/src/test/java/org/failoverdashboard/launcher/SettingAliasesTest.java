package org.failoverdashboard.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class SettingAliasesTest {
  @Test
  void everyAliasResolvesToAKnownSetting() {
    assertThat(SettingAliases.standardNames())
        .isNotEmpty()
        .allSatisfy(name -> {
          Map<String, String> resolved = SettingAliases.resolve(Map.of(name, "7"));

          assertThat(resolved).hasSize(1).doesNotContainKey(name).containsValue("7");
          assertThat(SettingsLoader.ignoredSettingWarnings(resolved)).isEmpty();
        });
  }

  @Test
  void blankAliasKeepsTheValueOfTheOriginalName() {
    assertThat(SettingAliases.resolve(Map.of("FAILOVER_INSTANCE", "", "FAILOVER_OBSERVER", "a")))
        .isEqualTo(Map.of("FAILOVER_OBSERVER", "a"));
  }

  @Test
  void rejectsConflictingValuesForAliasAndOriginalName() {
    assertThatThrownBy(() ->
            SettingAliases.resolve(Map.of("FAILOVER_INSTANCE", "a", "FAILOVER_OBSERVER", "b")))
        .hasMessageContainingAll("FAILOVER_INSTANCE", "FAILOVER_OBSERVER", "different values");
  }
}
