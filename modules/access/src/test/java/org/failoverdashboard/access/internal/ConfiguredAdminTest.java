package org.failoverdashboard.access.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.access.domain.PasswordHashCost;
import org.failoverdashboard.access.domain.UserAccount;
import org.junit.jupiter.api.Test;

class ConfiguredAdminTest {
  private static final long EXACT_IN_JSON = 1L << 53;

  private final PasswordHasher hasher = new PasswordHasher(new PasswordHashCost(1_000));
  private final byte[] secret = new byte[32];

  @Test
  void instancesThatAreConfiguredAlikeTakeEachOthersTokens() {
    UserAccount here = ConfiguredAdmin.of("one password", secret, hasher);

    assertThat(ConfiguredAdmin.of("one password", secret.clone(), hasher).stamp())
        .isEqualTo(here.stamp())
        .isBetween(0L, EXACT_IN_JSON);
    assertThat(hasher.matches("one password", here.hash())).isTrue();
    assertThat(here.configured()).isTrue();
  }

  @Test
  void anotherPasswordOrAnotherSecretEndsEveryToken() {
    byte[] other = {1};

    assertThat(ConfiguredAdmin.of("one password", secret, hasher).stamp())
        .isNotEqualTo(ConfiguredAdmin.of("two password", secret, hasher).stamp())
        .isNotEqualTo(ConfiguredAdmin.of("one password", other, hasher).stamp());
  }
}
