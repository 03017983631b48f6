package org.failoverdashboard.access.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.failoverdashboard.access.domain.PasswordHashCost;
import org.failoverdashboard.access.domain.UserAccount;
import org.junit.jupiter.api.Test;

class ConfiguredAdminTest {
  private static final long MAX_EXACT_JSON_INTEGER = 1L << 53;

  private final PasswordHasher hasher = new PasswordHasher(new PasswordHashCost(1_000));
  private final byte[] secret = new byte[32];

  @Test
  void identicallyConfiguredInstancesAcceptEachOthersTokens() {
    UserAccount account = ConfiguredAdmin.createAccount("one password", secret, hasher);

    assertThat(ConfiguredAdmin.createAccount("one password", secret.clone(), hasher).stamp())
        .isEqualTo(account.stamp())
        .isBetween(0L, MAX_EXACT_JSON_INTEGER);
    assertThat(hasher.matches("one password", account.hash())).isTrue();
    assertThat(account.configured()).isTrue();
  }

  @Test
  void changedPasswordOrSecretInvalidatesAllTokens() {
    byte[] other = {1};

    assertThat(ConfiguredAdmin.createAccount("one password", secret, hasher).stamp())
        .isNotEqualTo(ConfiguredAdmin.createAccount("two password", secret, hasher).stamp())
        .isNotEqualTo(ConfiguredAdmin.createAccount("one password", other, hasher).stamp());
  }
}
