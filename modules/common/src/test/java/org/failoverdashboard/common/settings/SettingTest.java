package org.failoverdashboard.common.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingTest {
  @Test
  void everyDefaultIsValid() {
    for (Setting setting : Setting.values()) {
      setting
          .text(null)
          .ifPresent(text -> {
            assertThatCode(() -> setting.check(text)).doesNotThrowAnyException();
            assertThat(setting.parse(Object.class, null)).isInstanceOf(setting.type().javaType());
          });
    }
  }

  @Test
  void missingOrBlankValueMeansTheDefault() {
    assertThat(Setting.PASSWORD_ITERATIONS.parse(Integer.class, null)).isEqualTo(210_000);
    assertThat(Setting.SESSION_IDLE.parse(Duration.class, "  ")).hasHours(2);
    assertThat(Setting.TEMPORARY_PASSWORD_LIFETIME.parse(Duration.class, "")).hasDays(7);
    assertThat(Setting.REPLICA_HOST.text("")).isEmpty();
  }

  @Test
  void rejection() {
    assertThat(Setting.ADMIN_PASSWORD.text(null)).isEmpty();
    assertThatThrownBy(() -> Setting.INSTANCE.parse(String.class, null))
        .hasMessageStartingWith("FAILOVER_INSTANCE is not set");
  }

  @Test
  void rangeLimitsAreInclusiveAndOnlyTextValuesKeepSpaces() {
    assertThat(Setting.PASSWORD_ITERATIONS.parse(Integer.class, " 1000 ")).isEqualTo(1_000);
    assertThat(Setting.SESSION_IDLE.parse(Duration.class, " PT15M ")).hasMinutes(15);
    assertThat(Setting.SESSION_IDLE.parse(Duration.class, "PT12H")).hasHours(12);
    assertThat(Setting.ADMIN_PASSWORD.parse(String.class, " a b ")).isEqualTo(" a b ");
  }

  @ParameterizedTest
  @CsvSource({"https://one.test", "one.test:0", "one.test:65536", "one two", "'one,two'", "*"})
  void invalidAgentAddressIsRejected(String text) {
    assertThatThrownBy(() -> Setting.AGENT_ADDRESS.parse(Object.class, text))
        .hasMessageContainingAll("FAILOVER_AGENT_ADDRESS", text, "a host name or IPv4 address");
  }

  @ParameterizedTest
  @CsvSource({
    "PASSWORD_ITERATIONS, 999, from 1000 to 5000000",
    "PASSWORD_ITERATIONS, 5000001, from 1000 to 5000000",
    "PASSWORD_ITERATIONS, -1000, from 1000 to 5000000",
    "PASSWORD_ITERATIONS, '210,000', from 1000 to 5000000",
    "PASSWORD_ITERATIONS, 99999999999, from 1000 to 5000000",
    "SESSION_IDLE, PT14M59S, from PT15M to PT12H",
    "SESSION_IDLE, PT12H1S, from PT15M to PT12H",
    "SESSION_IDLE, PT-2H, from PT15M to PT12H",
    "SESSION_IDLE, 2h, from PT15M to PT12H",
    "TEMPORARY_PASSWORD_LIFETIME, PT59M, from PT1H to P90D",
    "TEMPORARY_PASSWORD_LIFETIME, P91D, from PT1H to P90D",
    "TEMPORARY_PASSWORD_LIFETIME, never, from PT1H to P90D",
    "AGENT_PORT, many, from 0 to 65535"
  })
  void errorNamesTheSettingValueRangeAndDefault(Setting setting, String text, String range) {
    assertThatThrownBy(() -> setting.parse(Object.class, text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(
            setting.variable(), '"' + text + '"', range, "to use " + setting.defaultText());
  }

  @ParameterizedTest
  @CsvSource({"LIMITS_REQUESTS_PER_SECOND, -1", "REJOIN_LIMIT, PT0S", "SIGN_IN_PASSWORDS, never"})
  void launcherLimitsDoNotApplyToTheApplication(Setting setting, String text) {
    assertThatThrownBy(() -> setting.check(text)).isInstanceOf(IllegalArgumentException.class);
    assertThatCode(() -> setting.parse(Object.class, text)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "TRUE, true",
    "yes, true",
    "On, true",
    "y, true",
    "1, true",
    "off, false",
    "0, false"
  })
  void readsBooleansLikeMicroProfileConfig(String text, boolean expected) {
    assertThat(Setting.SIGN_IN_PASSWORDS.parse(Boolean.class, text)).isEqualTo(expected);
  }

  @Test
  void readsListsLikeMicroProfileConfig() {
    assertThat(Setting.NODES_ALLOWED.parse(Object.class, "a,,b\\,c,"))
        .isEqualTo(List.of("a", "b,c"));
  }

  @Test
  void invalidSecretAppearsInNoException() {
    assertThatThrownBy(() -> Setting.SECRET_KEY.check("hunter2!"))
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }
}
