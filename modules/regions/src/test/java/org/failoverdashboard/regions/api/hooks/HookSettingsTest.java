package org.failoverdashboard.regions.api.hooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HookSettingsTest {

  @Test
  void substitutedValuesAreNotSplitIntoSeveralArguments() {
    HookSettings settings =
        new HookSettings(
            Map.of("FAILOVER_FENCE_COMMAND", " /bin/off  --name='a {node}' \"\" $HOME; "));

    assertThat(settings.arguments(Hook.FENCE, "orders", Map.of("node", "$1 '{term}", "term", "2")))
        .containsExactly("/bin/off", "--name=a $1 '{term}", "", "$HOME;");
  }

  @Test
  void clusterSettingsOverrideInstallationWideSettings() {
    HookSettings settings =
        new HookSettings(
            Map.of(
                "FAILOVER_FENCE_COMMAND",
                "/all",
                "FAILOVER_FENCE_TEST_COMMAND",
                "/all status",
                "FAILOVER_FENCE_COMMAND_FOR_PAY_FOR_EU",
                "/own",
                "FAILOVER_FENCE_TIMEOUT_FOR_PAY_FOR_EU",
                "PT2M",
                "FAILOVER_FENCE_COMMAND_FOR_TEST",
                "none"));

    assertThat(settings.arguments(Hook.FENCE, "orders", Map.of())).containsExactly("/all");
    assertThat(settings.arguments(Hook.FENCE, "pay-for-eu", Map.of())).containsExactly("/own");
    assertThat(settings.has(Hook.FENCE, "test")).isFalse();
    assertThat(settings.has(Hook.FENCE_TEST, "orders")).isTrue();
    assertThat(settings.has(Hook.FENCE_TEST, "pay-for-eu")).isFalse();
    assertThat(settings.timeout(Hook.FENCE, "pay-for-eu")).hasMinutes(2);
    assertThat(settings.timeout(Hook.AFTER_FAILURE, "pay-for-eu")).hasSeconds(30);
    assertThat(settings.unused(List.of("pay-for-eu")))
        .containsExactly("FAILOVER_FENCE_COMMAND_FOR_TEST");
  }

  @ParameterizedTest
  @CsvSource({
    "FAILOVER_FENCE_COMMAND_FOR_A, off {node}, absolute path",
    "FAILOVER_FENCE_COMMAND_FOR_A, /bin/{node}, without placeholders",
    "FAILOVER_FENCE_COMMAND_FOR_A, /bin/true {new_primary}, unknown placeholder {new_primary}",
    "FAILOVER_AFTER_FAILURE_COMMAND, /bin/true \"a, unclosed quote",
    "FAILOVER_AFTER_FAILURE_COMMAND, /bin, not an executable file",
    "FAILOVER_FENCE_TEST_COMMAND_FOR_A, /bin/true  {node}, would fence healthy nodes",
    "FAILOVER_ROUTE_COMMAND, /bin/true {term} {new_primary_host} {incident}, placeholder {incident}",
    "FAILOVER_FENCE_TIMEOUT, 30, PT1S to PT10M",
    "FAILOVER_HOOK_TIMEOUT, PT0S, PT1S to PT10M"
  })
  void rejectsInvalidSettings(String name, String value, String message) {
    Map<String, String> settings =
        Map.of("FAILOVER_FENCE_COMMAND", "/bin/true {node}", name, value);

    assertThatThrownBy(() -> new HookSettings(settings).requireExecutables())
        .hasMessageStartingWith(name)
        .hasMessageContaining(message);
  }

  @Test
  void restartCommandHasOwnTimeoutAndDoesNotAffectFailovers() {
    HookSettings settings =
        new HookSettings(
            Map.of(
                "FAILOVER_RESTART_COMMAND",
                "/restart {node}",
                "FAILOVER_RESTART_TIMEOUT_FOR_BIG",
                "PT1H"));

    assertThat(settings.has(Hook.RESTART, "orders")).isTrue();
    assertThat(settings.isEmpty()).isTrue();
    assertThat(settings.timeout(Hook.RESTART, "orders")).hasMinutes(10);
    assertThat(settings.timeout(Hook.RESTART, "big")).hasHours(1);
  }
}
