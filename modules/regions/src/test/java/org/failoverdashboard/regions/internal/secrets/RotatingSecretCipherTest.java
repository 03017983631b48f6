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
  private static final String OLD = Base64.getEncoder().encodeToString(new byte[32]);
  private static final String NEW =
      Base64.getEncoder().encodeToString("a key of thirty-two bytes, exact".getBytes(UTF_8));

  @Test
  void whileAKeyIsReplacedBothOpenAndTheNewOneSeals() {
    byte[] before = sealing(OLD, null).encrypt(NODE, "secret");
    RotatingSecretCipher both = sealing(NEW, OLD);

    assertThat(both.decrypt(NODE, before)).isEqualTo("secret");
    assertThat(sealing(NEW, null).decrypt(NODE, both.encrypt(NODE, "another")))
        .isEqualTo("another");
  }

  /** An instance that has not been given the new one as its own yet reads what others write. */
  @Test
  void theOtherKeyMayAlsoBeTheOneThatComesNext() {
    byte[] after = sealing(NEW, OLD).encrypt(NODE, "secret");

    assertThat(sealing(OLD, NEW).decrypt(NODE, after)).isEqualTo("secret");
  }

  @Test
  void withoutTheOneBeforeNothingOldOpens() {
    byte[] before = sealing(OLD, null).encrypt(NODE, "secret");

    assertThatThrownBy(() -> sealing(NEW, null).decrypt(NODE, before))
        .isInstanceOf(MissingSecretException.class);
    assertThatThrownBy(() -> sealing(NEW, " ").decrypt(NODE, before))
        .isInstanceOf(MissingSecretException.class);
  }

  private static RotatingSecretCipher sealing(String key, @Nullable String previous) {
    return new RotatingSecretCipher(
        Optional.of(key), Optional.ofNullable(previous), new SecureRandom());
  }
}
