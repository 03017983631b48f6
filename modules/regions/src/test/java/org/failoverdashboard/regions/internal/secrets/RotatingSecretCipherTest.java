package org.failoverdashboard.regions.internal.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import org.failoverdashboard.common.secrets.MissingSecretException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RotatingSecretCipherTest {
  private static final UUID NODE = new UUID(1, 1);
  private static final String OLD_KEY = Base64.getEncoder().encodeToString(new byte[32]);
  private static final String NEW_KEY =
      Base64.getEncoder().encodeToString("a key of thirty-two bytes, exact".getBytes(UTF_8));

  @Test
  void decryptsWithBothKeysAndEncryptsWithNewKey() {
    byte[] before = cipher(OLD_KEY, null).encrypt(NODE, "secret");
    RotatingSecretCipher rotatingCipher = cipher(NEW_KEY, OLD_KEY);

    assertThat(rotatingCipher.decrypt(NODE, before)).isEqualTo("secret");
    assertThat(cipher(NEW_KEY, null).decrypt(NODE, rotatingCipher.encrypt(NODE, "another")))
        .isEqualTo("another");
  }

  /** An instance that has not been given the new one as its own yet reads what others write. */
  @Test
  void decryptsSecretWhenNewKeyIsConfiguredAsPreviousKey() {
    byte[] after = cipher(NEW_KEY, OLD_KEY).encrypt(NODE, "secret");

    assertThat(cipher(OLD_KEY, NEW_KEY).decrypt(NODE, after)).isEqualTo("secret");
  }

  @Test
  void cannotDecryptOldSecretWithoutPreviousKey() {
    byte[] before = cipher(OLD_KEY, null).encrypt(NODE, "secret");

    assertThatThrownBy(() -> cipher(NEW_KEY, null).decrypt(NODE, before))
        .isInstanceOf(MissingSecretException.class);
    assertThatThrownBy(() -> cipher(NEW_KEY, " ").decrypt(NODE, before))
        .isInstanceOf(MissingSecretException.class);
  }

  private static RotatingSecretCipher cipher(String key, @Nullable String previous) {
    return new RotatingSecretCipher(
        Optional.of(key), Optional.ofNullable(previous), new SecureRandom());
  }
}
